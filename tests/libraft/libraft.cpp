// Runs libraft 0.15, a Raft in C that we did not write, in the simulator. The class is libraft's
// raft_io, and behaves like libraft's own backend for libuv. It takes no snapshots.
//
// The scenarios in this folder are runs in which libraft breaks a rule.
#include <array>
#include <chrono>
#include <cstring>
#include <deque>
#include <limits>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "snowflk/protocol.hpp"
#include "tests/libraft/messages.hpp"

namespace protocol = snowflk::protocol;
using protocol::Host;
using std::chrono::milliseconds;

class Libraft {
 public:
  static constexpr auto messages = libraft::kMessages;
  static std::string describe(std::string_view name, std::string_view bytes) {
    return libraft::describe(name, bytes);
  }

  Libraft(Host& host, const protocol::Stored& stored)
      : host_(host), term_(stored.term), vote_at_start_(stored.vote) {
    for (const protocol::Entry& entry : stored.log) {
      log_at_start_.push_back(libraft::decoded<libraft::Record>(entry.command));
    }
    connect();
    const protocol::Settings& settings = host.settings();
    check(raft_init(&raft_, &io_, &fsm_, settings.id, std::to_string(settings.id).c_str()));
    // libraft randomizes its election timeout between this value and twice this value.
    raft_set_election_timeout(&raft_, whole_ms(settings.election_timeout_min));
    raft_set_heartbeat_timeout(&raft_, whole_ms(settings.heartbeat_interval));
    raft_set_snapshot_threshold(&raft_, std::numeric_limits<unsigned>::max());
    if (stored.log.empty()) bootstrap();
    check(raft_start(&raft_));
    finish_call();
  }
  Libraft(const Libraft&) = delete;
  Libraft& operator=(const Libraft&) = delete;
  ~Libraft() { raft_close(&raft_, nullptr); }

  void on_message(Host&, std::uint32_t from, std::string_view name, std::string_view bytes) {
    const std::string address = std::to_string(from);
    raft_message message = libraft::message_of(name, bytes);
    message.server_id = from;
    message.server_address = address.c_str();
    receive_(&io_, &message);
    finish_call();
  }
  void on_timeout(Host& host) {
    host.wake_at(host.now() + tick_interval_);
    tick_(&io_);
    finish_call();
  }
  void on_proposal(Host&, std::string_view command) {
    const raft_buffer buffer{.base = raft_malloc(command.size()), .len = command.size()};
    command.copy(static_cast<char*>(buffer.base), buffer.len);
    check(raft_apply(&raft_, &proposals_.emplace_back(), &buffer, 1, nullptr));
    finish_call();
  }
  void on_written(Host&, std::uint64_t number) {
    // libraft is not told when a truncation completes.
    if (appends_.empty() || appends_.front().number != number) return;
    complete_append();
    finish_call();
  }

  [[nodiscard]] protocol::Status status() const {
    const raft_log& log = raft_.log;  // It is a ring.
    protocol::Status status{.term = raft_.current_term,
                            .vote = static_cast<std::uint32_t>(raft_.voted_for),
                            .last_index = (log.back + log.size - log.front) % log.size,
                            .commit_index = raft_.commit_index};
    if (raft_.state == RAFT_LEADER) status.role = protocol::Role::leader;
    if (raft_.state == RAFT_CANDIDATE) status.role = protocol::Role::candidate;
    if (raft_.state == RAFT_FOLLOWER) {
      status.leader = static_cast<std::uint32_t>(raft_.follower_state.current_leader.id);
    }
    return status;
  }
  [[nodiscard]] protocol::Entry entry(std::uint64_t index) const {
    const raft_log& log = raft_.log;
    const raft_entry& held = log.entries[(log.front + index - 1) % log.size];
    if (held.type != RAFT_COMMAND) return {.term = held.term};
    return {.term = held.term, .command = libraft::bytes_of(held.buf)};
  }

 private:
  struct Append {
    std::uint64_t number = 0;
    raft_io_append* request = nullptr;
  };

  static Libraft& of(raft_io* io) { return *static_cast<Libraft*>(io->impl); }
  static void check(int code) {
    if (code != 0) throw std::runtime_error(std::string{"libraft: "} + raft_strerror(code));
  }
  static unsigned whole_ms(protocol::Time span) {
    return static_cast<unsigned>(std::chrono::ceil<milliseconds>(span).count());
  }
  static protocol::Entry for_disk(const libraft::Record& record) {
    return {.term = record.term, .command = snowflk::encode(record)};
  }

  void connect() {
    fsm_.version = 1;
    fsm_.apply = [](raft_fsm*, const raft_buffer*, void** result) {
      *result = nullptr;
      return 0;
    };
    io_.version = 1;
    io_.impl = this;
    io_.init = [](raft_io*, raft_id, const char*) { return 0; };
    io_.load = [](raft_io* io, auto... rest) { return of(io).load(rest...); };
    io_.start = [](raft_io* io, auto... rest) { return of(io).start(rest...); };
    io_.close = [](raft_io* io, raft_io_close_cb done) { of(io).close(done); };
    io_.set_term = [](raft_io* io, raft_term term) { return of(io).store_vote(term, 0); };
    io_.set_vote = [](raft_io* io, raft_id id) { return of(io).store_vote(of(io).term_, id); };
    io_.send = [](raft_io* io, auto... rest) { return of(io).send(rest...); };
    io_.append = [](raft_io* io, auto... rest) { return of(io).append(rest...); };
    io_.truncate = [](raft_io* io, raft_index first) { return of(io).truncate(first); };
    io_.time = [](raft_io* io) {
      return static_cast<raft_time>(std::chrono::floor<milliseconds>(of(io).host_.now()).count());
    };
    io_.random = [](raft_io* io, int min, int max) {
      return min + static_cast<int>(of(io).host_.random(static_cast<std::uint64_t>(max - min)));
    };
  }

  /// Each server begins in term 1, with the list of servers as its first entry.
  void bootstrap() {
    raft_configuration servers{};
    raft_configuration_init(&servers);
    std::size_t used = 9;  // The encoding begins with a version and a count.
    for (raft_id id = 1; id <= host_.settings().nodes; ++id) {
      const std::string address = std::to_string(id);
      check(raft_configuration_add(&servers, id, address.c_str(), RAFT_VOTER));
      used += sizeof id + address.size() + 2;  // A zero and the role follow the address.
    }
    raft_buffer buffer{};
    check(raft_configuration_encode(&servers, &buffer));
    // libraft does not initialize its padding, which would make two runs of a seed differ.
    std::memset(static_cast<char*>(buffer.base) + used, 0, buffer.len - used);
    log_at_start_.push_back({.term = 1, .type = RAFT_CHANGE, .bytes = libraft::bytes_of(buffer)});
    raft_free(buffer.base);
    raft_configuration_close(&servers);
    store_vote(1, 0);
    host_.store_entries(1, std::array{for_disk(log_at_start_.front())});
  }

  /// A send may complete only after libraft has returned.
  void finish_call() {
    complete_sends();
    if (raft_.state == RAFT_UNAVAILABLE) throw std::runtime_error("libraft has shut itself down.");
  }
  void complete_sends() {
    for (raft_io_send* request : std::exchange(sends_, {})) request->cb(request, 0);
  }
  void complete_append() {
    raft_io_append* request = appends_.front().request;
    appends_.pop_front();
    request->cb(request, 0);
  }

  // ---- What libraft calls ---------------------------------------------------------------------

  int load(raft_term* term, raft_id* vote, raft_snapshot** snapshot, raft_index* first,
           raft_entry** entries, std::size_t* count) {
    *term = term_;
    *vote = vote_at_start_;
    *snapshot = nullptr;
    *first = 1;
    *entries = libraft::entries_of(log_at_start_);
    *count = log_at_start_.size();
    next_index_ = *count + 1;
    return 0;
  }
  int start(unsigned interval_ms, raft_io_tick_cb tick, raft_io_recv_cb receive) {
    tick_interval_ = milliseconds{interval_ms};
    tick_ = tick;
    receive_ = receive;
    host_.wake_at(host_.now() + tick_interval_);
    return 0;
  }
  /// libraft has stopped by now, so a request that completes only frees its memory. A cancelled
  /// append would also cut the log at its index, even if the log no longer reaches that far.
  void close(raft_io_close_cb done) {
    complete_sends();
    while (!appends_.empty()) complete_append();
    done(&io_);
  }
  int store_vote(raft_term term, raft_id vote) {
    term_ = term;
    host_.store_vote(term, static_cast<std::uint32_t>(vote));
    return 0;
  }
  int send(raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
    request->cb = done;
    sends_.push_back(request);
    host_.send(static_cast<std::uint32_t>(message->server_id), libraft::name_of(*message),
               libraft::bytes_of(*message));
    return 0;
  }
  int append(raft_io_append* request, const raft_entry* entries, unsigned count,
             raft_io_append_cb done) {
    std::vector<protocol::Entry> written;
    for (const raft_entry& entry : std::span{entries, count}) {
      written.push_back(for_disk(libraft::record_of(entry)));
    }
    request->cb = done;
    appends_.push_back({.number = host_.write_entries(next_index_, written), .request = request});
    next_index_ += count;
    return 0;
  }
  /// Earlier appends still succeed. Then the log is cut, and only then do later appends begin.
  int truncate(raft_index first) {
    host_.write_entries(first, {});
    next_index_ = first;
    return 0;
  }

  Host& host_;
  raft_term term_;
  raft_id vote_at_start_;
  std::vector<libraft::Record> log_at_start_;
  raft_index next_index_ = 1;  // The next append begins here.
  protocol::Time tick_interval_{};
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  std::vector<raft_io_send*> sends_;
  std::deque<Append> appends_;
  std::deque<struct raft_apply> proposals_;  // libraft keeps pointers to these.
  raft_io io_{};
  raft_fsm fsm_{};
  raft raft_{};
};

int main(int argc, char** argv) { return snowflk::main<Libraft>(argc, argv); }
