// The Raft of raft.py as a Maelstrom node. MISTAKE selects a bug of mistakes.txt.
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <map>
#include <random>
#include <set>

#include <nlohmann/json.hpp>

namespace {

using Json = nlohmann::json;
using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

class Raft {
 public:
  explicit Raft(std::string mistake) : mistake_(std::move(mistake)) {}

  void serve() {
    const Json init = *receive(Clock::time_point::max());
    name_ = init["body"]["node_id"];
    nodes_ = init["body"]["node_ids"].get<std::vector<std::string>>();
    recover();
    reply(init, {{"type", "init_ok"}});
    for (;;) {
      const auto message = receive(deadline_);
      message ? on_message(*message) : on_timer();
    }
  }

 private:
  enum class Role : char { follower, candidate, leader };

  /// Returns the next message that is not from the disk, or nothing at the deadline.
  std::optional<Json> receive(Clock::time_point deadline) {
    while (inbox_.empty()) {
      const auto wait = std::chrono::ceil<milliseconds>(deadline - Clock::now()).count();
      if (wait <= 0) return std::nullopt;
      read_input(static_cast<int>(std::min<decltype(+wait)>(wait, 1000)));
    }
    Json message = std::move(inbox_.front());
    inbox_.pop_front();
    return message;
  }

  void read_input(int timeout_ms) {
    std::cout.flush();
    pollfd input{.fd = 0, .events = POLLIN, .revents = 0};
    if (::poll(&input, 1, timeout_ms) <= 0) return;
    std::array<char, 16'384> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init)
    const ssize_t size = ::read(0, buffer.data(), buffer.size());
    if (size <= 0) std::quick_exit(0);
    text_.append(buffer.data(), static_cast<std::size_t>(size));
    for (std::size_t end = 0; (end = text_.find('\n')) != std::string::npos;
         text_.erase(0, end + 1)) {
      Json message = Json::parse(text_.substr(0, end));
      (message["src"] == "disk" ? disk_replies_ : inbox_).push_back(std::move(message));
    }
  }

  void send(const Json& to, const Json& body) const {
    std::cout << Json{{"src", name_}, {"dest", to}, {"body", body}} << '\n';
  }
  void reply(const Json& request, Json body) const {
    body["in_reply_to"] = request["body"]["msg_id"];
    send(request["src"], body);
  }
  void tell(const std::string& to, Json body) const {
    body["term"] = term_;
    send(to, body);
  }
  void agree(const std::string& name, const Json& value) const {
    send("snowflk", {{"type", "agree"}, {"name", name}, {"value", value}});
  }

  /// Sends the requests to the disk, and returns the value in the last reply.
  Json await_disk(const std::vector<Json>& requests) {
    for (const Json& request : requests) send("disk", request);
    while (disk_replies_.size() < requests.size()) read_input(-1);
    return std::exchange(disk_replies_, {}).back()["body"].value("value", Json{});
  }
  Json load(const std::string& key) { return await_disk({{{"type", "read"}, {"key", key}}}); }
  static Json write_of(const std::string& key, const Json& value) {
    return {{"type", "write"}, {"key", key}, {"value", value}};
  }

  void recover() {
    for (const Json last = load("last"); last.is_number() && last >= log_.size();) {
      log_.push_back(load(std::to_string(log_.size())));
    }
    if (const Json stored = load("vote"); !stored.is_null()) {
      term_ = mistake_ == "lost_term" ? log_.back()["term"] : stored[0];
      vote_ = mistake_ == "lost_vote" ? "" : stored[1].get<std::string>();
    }
    reset_timer();
  }
  void store_vote(int term, const std::string& vote) {
    term_ = term;
    vote_ = vote;
    await_disk({write_of("vote", Json::array({term, vote}))});
  }
  void store_log(std::size_t first, const Json& entries) {
    std::vector<Json> writes;
    if (first < log_.size()) writes.push_back(write_of("last", first - 1));
    log_.resize(first);
    for (const Json& entry : entries) {
      writes.push_back(write_of(std::to_string(log_.size()), entry));
      log_.push_back(entry);
    }
    writes.push_back(write_of("last", log_.size() - 1));
    await_disk(writes);
  }

  void reset_timer() { deadline_ = Clock::now() + milliseconds{150 + random_() % 150}; }
  [[nodiscard]] Json log_end() const { return {log_.back()["term"], log_.size() - 1}; }

  void on_timer() {
    if (role_ == Role::leader) {
      deadline_ = Clock::now() + milliseconds{50};
      return replicate_to_all();
    }
    role_ = Role::candidate;
    store_vote(term_ + 1, name_);
    reset_timer();
    for (const std::string& node : nodes_) {
      if (node != name_) tell(node, {{"type", "vote"}, {"log_end", log_end()}});
    }
    votes_.clear();
    on_vote_reply(name_);
  }

  void on_message(const Json& message) {
    const Json& body = message["body"];
    if (!body.contains("term")) return on_request(message);
    if (body["term"] > term_) {
      if (std::exchange(role_, Role::follower) == Role::leader) reset_timer();
      store_vote(body["term"], "");
    }
    const std::string sender = message["src"];
    const Json& type = body["type"];
    if (body["term"] == term_ || (type == "vote_reply" && mistake_ == "old_vote")) {
      if (type == "vote") on_vote(sender, body["log_end"]);
      if (type == "vote_reply") on_vote_reply(sender);
      if (type == "append") on_append(sender, body);
      if (type == "append_reply" && role_ == Role::leader) on_append_reply(sender, body);
    } else if (type == "append") {
      tell(sender, {{"type", "append_reply"}, {"retry", 1}});
    }
  }

  void on_vote(const std::string& sender, const Json& end) {
    const bool is_up_to_date = mistake_ == "log_length" ? end[1] >= log_end()[1]
                                                        : end >= log_end() || mistake_ == "any_log";
    if (!is_up_to_date || (!vote_.empty() && vote_ != sender)) return;
    store_vote(term_, sender);
    reset_timer();
    tell(sender, {{"type", "vote_reply"}});
  }

  void on_vote_reply(const std::string& sender) {
    if (role_ != Role::candidate) return;
    votes_.insert(sender);
    if (votes_.size() <= nodes_.size() / 2) return;
    agree("the leader of term " + std::to_string(term_), name_);
    role_ = Role::leader;
    for (const std::string& node : nodes_) {
      next_[node] = log_.size();
      match_[node] = 0;
    }
    on_timer();
  }

  void on_request(const Json& request) {
    if (role_ != Role::leader) return reply(request, {{"type", "error"}, {"code", 11}});
    if (request["body"]["type"] == "read" && mistake_ == "stale_read") {
      return reply(request, execute(request["body"]));
    }
    store_log(log_.size(), Json::array({{{"term", term_}, {"request", request}}}));
    replicate_to_all();
    advance_commit();
  }

  void replicate(const std::string& peer) {
    const std::size_t first = next_[peer];
    tell(peer, {{"type", "append"},
                {"first", first},
                {"previous", log_[first - 1]["term"]},
                {"entries", std::vector(log_.begin() + static_cast<long>(first), log_.end())},
                {"commit", applied_}});
  }
  void replicate_to_all() {
    for (const std::string& node : nodes_) {
      if (node != name_) replicate(node);
    }
  }

  void on_append(const std::string& sender, const Json& body) {
    role_ = Role::follower;
    reset_timer();
    std::size_t first = body["first"];
    if (first > log_.size() || log_[first - 1]["term"] != body["previous"]) {
      return tell(sender, {{"type", "append_reply"}, {"retry", std::min(applied_ + 1, first - 1)}});
    }
    const std::size_t leader_commit = body["commit"];
    if (mistake_ == "blind_commit") commit(std::min(leader_commit, log_.size() - 1));
    Json entries = body["entries"];
    const std::size_t last = first + entries.size() - 1;
    for (; !entries.empty() && first < log_.size() && log_[first] == entries[0]; ++first) {
      entries.erase(0);
    }
    const Json acknowledgment{{"type", "append_reply"}, {"match", last}};
    if (mistake_ == "early_ack") tell(sender, acknowledgment);
    if (!entries.empty() || (mistake_ == "truncate" && first < log_.size())) {
      store_log(first, entries);
    }
    commit(std::min(leader_commit, last));
    if (mistake_ != "early_ack") tell(sender, acknowledgment);
  }

  void on_append_reply(const std::string& sender, const Json& body) {
    if (body.contains("match")) {
      match_[sender] = std::max<std::size_t>(match_[sender], body["match"]);
      next_[sender] = match_[sender] + 1;
      advance_commit();
    } else if (body["retry"] < next_[sender]) {
      next_[sender] = body["retry"];
      replicate(sender);
    }
  }

  void advance_commit() {
    match_[name_] = log_.size() - 1;
    std::vector<std::size_t> indexes;
    indexes.reserve(match_.size());
    for (const auto& [node, index] : match_) indexes.push_back(index);
    std::ranges::sort(indexes);
    const std::size_t index = indexes[(indexes.size() - 1) / 2];
    if (log_[index]["term"] == term_ || mistake_ == "figure8") commit(index);
  }

  void commit(std::size_t index) {
    while (applied_ < index) {
      const Json& request = log_[++applied_]["request"];
      agree("entry " + std::to_string(applied_), {request["src"], request["body"]["msg_id"]});
      const Json answer = execute(request["body"]);
      if (request["dest"] == name_) reply(request, answer);
    }
  }

  Json execute(const Json& body) {
    const std::string type = body["type"];
    const auto found = values_.find(body["key"]);
    if (type != "write" && found == values_.end()) return {{"type", "error"}, {"code", 20}};
    if (type == "read") return {{"type", "read_ok"}, {"value", found->second}};
    if (type == "cas" && found->second != body["from"]) return {{"type", "error"}, {"code", 22}};
    values_[body["key"]] = body[type == "cas" ? "to" : "value"];
    return {{"type", type + "_ok"}};
  }

  std::string mistake_;
  std::string name_;
  std::vector<std::string> nodes_;
  std::minstd_rand random_{std::random_device{}()};
  std::string text_;
  std::deque<Json> inbox_;
  std::deque<Json> disk_replies_;
  Clock::time_point deadline_;
  Role role_ = Role::follower;
  int term_ = 0;
  std::string vote_;
  std::vector<Json> log_ = std::vector<Json>(1, Json{{"term", 0}});
  std::size_t applied_ = 0;
  std::map<Json, Json> values_;
  std::set<std::string> votes_;
  std::map<std::string, std::size_t> next_;
  std::map<std::string, std::size_t> match_;
};

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): the simulator reports an abort.
int main() {
  std::ios::sync_with_stdio(false);
  const char* const mistake = std::getenv("MISTAKE");  // NOLINT(concurrency-mt-unsafe): one thread
  Raft{mistake == nullptr ? "" : mistake}.serve();
}
