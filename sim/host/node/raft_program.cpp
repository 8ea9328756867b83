// Adapts a Raft implementation in an external program (`--node`) to AnyServer.
//
// Encodes each AnyServer callback as a JSON line, and turns the reply into protocol::Host calls.
#include <charconv>
#include <map>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/host/node/node_program.hpp"
#include "sim/systems/in_memory/registers.hpp"

namespace snowflk::host::program {
namespace {

using protocol::Entry;
using protocol::Host;
using Microseconds = std::chrono::microseconds;

// Commands are sent as "key=value", percent-encoded except for letters, digits, dots and dashes.
std::string percent_encode(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = (byte < 0x80 && std::isalnum(byte) != 0) || c == '.' || c == '-';
    text += is_plain ? std::string{c} : fmt::format("%{:02x}", byte);
  }
  return text;
}

std::string percent_decode(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '%' && at + 2 < text.size()) {
      std::from_chars(text.data() + at + 1, text.data() + at + 3, byte, 16);
      at += 2;
    }
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

std::string text_of_command(std::string_view command) {
  const auto call = sim::parse_register_call(as_bytes(command));
  return call ? percent_encode(call->key) + '=' + percent_encode(call->value.value_or("")) : "";
}

std::string parse_log_command(const Json& value) {
  const std::string_view text = expect_string(value, "a command");
  if (text.empty()) return {};
  const std::size_t equals_position = text.find('=');
  const std::string key = percent_decode(text.substr(0, equals_position));
  const std::string decoded_value = percent_decode(text.substr(equals_position + 1));
  std::vector<std::byte> command;
  if (!kv::encode_command(std::array<std::string_view, 3>{"SET", key, decoded_value}, command) ||
      text_of_command(as_text(command)) != text) {
    throw_invalid_value(value, "a command", "an unmodified proposed command, or \"\" for a no-op");
  }
  return std::string{as_text(command)};
}

// ---- Replies ------------------------------------------------------------------------------------

std::vector<Entry> parse_log_entries(const Json& list) {
  std::vector<Entry> entries;
  for (const Json& entry : expect_list(list, "entries")) {
    if (!entry.is_array() || entry.size() != 2) {
      throw_invalid_value(entry, "an entry", "[TERM, COMMAND]");
    }
    entries.push_back(
        {expect_number(entry[0], "the term of an entry"), parse_log_command(entry[1])});
  }
  return entries;
}

protocol::Role parse_raft_role(const Json& value) {
  const std::string& name = expect_string(value, "\"role\"");
  if (name == "follower") return protocol::Role::follower;
  if (name == "pre_candidate") return protocol::Role::pre_candidate;
  if (name == "candidate") return protocol::Role::candidate;
  if (name == "leader") return protocol::Role::leader;
  throw_invalid_value(value, "\"role\"", "follower, pre_candidate, candidate or leader");
}

void execute_raft_call(const Json& call, Host& host) {
  if (is_call(call, "send", "TO, NAME, BODY")) {
    const u32 to = expect_node_id(call[1], "the receiver");
    host.send(to, expect_string(call[2], "the name of a message"), sim::dump_exact_json(call[3]));
  } else if (is_call(call, "wake_at", "TIME")) {
    if (call[1].is_null()) return host.wake_at(protocol::Time::max());
    host.wake_at(Microseconds{expect_number(call[1], "a time")});
  } else if (is_call(call, "store_vote", "TERM, VOTE") ||
             is_call(call, "write_vote", "TERM, VOTE")) {
    const u64 term = expect_number(call[1], "a term");
    const u32 vote = expect_node_id(call[2], "a vote");
    if (call[0] == "store_vote") return host.store_vote(term, vote);
    static_cast<void>(host.write_vote(term, vote));
  } else if (is_call(call, "store_entries", "FIRST, ENTRIES") ||
             is_call(call, "write_entries", "FIRST, ENTRIES")) {
    const u64 first = expect_number(call[1], "an index");
    const std::vector<Entry> entries = parse_log_entries(call[2]);
    if (call[0] == "store_entries") return host.store_entries(first, entries);
    static_cast<void>(host.write_entries(first, entries));
  } else {
    throw_invalid_value(call[0], "the name of a call",
                        "send, wake_at, store_vote, store_entries, write_vote or write_entries");
  }
}

class ProgramServer final : public AnyServer {
 public:
  ProgramServer(Host& host, const protocol::Stored& stored)
      : node_(node_program_instance().value()), log_(stored.log) {
    std::string log;
    for (const auto& [term, command] : log_) {
      log += fmt::format(R"({}[{},"{}"])", log.empty() ? "" : ",", term, text_of_command(command));
    }
    const protocol::Settings& settings = host.settings();
    send_request(
        host, "start",
        fmt::format(R"(,"id":{},"nodes":{},"election_min":{},"election_max":{},"heartbeat":{},)"
                    R"("term":{},"vote":{},"log":[{}])",
                    settings.id, settings.nodes, settings.election_timeout_min / Microseconds{1},
                    settings.election_timeout_max / Microseconds{1},
                    settings.heartbeat_interval / Microseconds{1}, stored.term, stored.vote, log));
  }

  void on_message(Host& host, u32 from, std::string_view name, std::string_view bytes) override {
    send_request(host, "message",
                 fmt::format(R"(,"from":{},"name":"{}","body":{})", from, name, bytes));
  }
  void on_timeout(Host& host) override { send_request(host, "timeout", ""); }
  void on_proposal(Host& host, std::string_view command) override {
    send_request(host, "proposal", fmt::format(R"(,"command":"{}")", text_of_command(command)));
  }
  bool on_written(Host& host, u64 number) override {
    send_request(host, "written", fmt::format(R"(,"number":{})", number));
    return true;
  }
  [[nodiscard]] protocol::Status status() const override { return status_; }
  void read_entry(u64 index, Entry& into) const override { into = log_[index - 1]; }
  [[nodiscard]] std::unique_ptr<AnyServer> copy() const override { return nullptr; }
  [[nodiscard]] std::string_view printed() const override { return node_.printed(); }
  [[nodiscard]] bool is_lost() const override { return node_.is_lost(); }
  [[nodiscard]] std::optional<protocol::Progress> progress(u32 follower) const override {
    const auto found = progress_.find(follower);
    return found == progress_.end() ? std::nullopt : std::optional{found->second};
  }

 private:
  void send_request(Host& host, std::string_view type, std::string_view members) {
    node_.send_request(
        fmt::format(R"("type":"{}","now":{},"random":{}{})", type, host.now() / Microseconds{1},
                    host.random(u64{1} << 53), members),
        [&](const Json& answer) { handle_reply(answer, host); });
  }

  void handle_reply(const Json& answer, Host& host) {
    reject_unknown_keys(
        answer, {"step", "do", "role", "term", "vote", "commit", "leader", "log", "progress"});
    read_progress(answer.value("progress", Json{}), host.settings().nodes);
    if (const auto change = answer.find("log"); change != answer.end()) apply_log_change(*change);
    status_ = {
        .role = parse_raft_role(expect_member(answer, "role")),
        .term = expect_number(expect_member(answer, "term"), "\"term\""),
        .vote = expect_node_id(expect_member(answer, "vote"), "\"vote\""),
        .last_index = log_.size(),
        .commit_index = expect_number(expect_member(answer, "commit"), "\"commit\""),
        .leader = answer.contains("leader") ? expect_node_id(answer["leader"], "\"leader\"") : 0};
    for (const Json& call : expect_list(expect_member(answer, "do"), "\"do\"")) {
      execute_raft_call(call, host);
    }
  }

  void read_progress(const Json& progress_list, u32 nodes) {
    progress_.clear();
    for (const Json& follower_progress : expect_list(progress_list, "\"progress\"")) {
      if (!follower_progress.is_array() || follower_progress.size() != 3 ||
          follower_progress[0] == 0) {
        throw_invalid_value(follower_progress, "an item of \"progress\"",
                            "[FOLLOWER, NEXT, MATCH], with ids from 1");
      }
      const u64 follower = expect_number(follower_progress[0], "a follower", nodes);
      const protocol::Progress indexes{expect_number(follower_progress[1], "a next index"),
                                       expect_number(follower_progress[2], "a match index")};
      if (!progress_.emplace(follower, indexes).second) {
        throw_invalid_value(progress_list, "\"progress\"",
                            "a list with one item for each follower");
      }
    }
  }

  void apply_log_change(const Json& change) {
    if (change.is_null()) return;
    if (!change.is_array() || change.size() != 2 || change[0] == 0) {
      throw_invalid_value(change, "\"log\"", "[FIRST, ENTRIES], with indexes that begin at 1");
    }
    log_.resize(expect_number(change[0], "the first index of \"log\"", log_.size() + 1) - 1);
    std::ranges::move(parse_log_entries(change[1]), std::back_inserter(log_));
  }

  ProgramNode node_;
  std::vector<Entry> log_;
  protocol::Status status_;
  std::map<u64, protocol::Progress> progress_;
};

}  // namespace

std::unique_ptr<AnyServer> start_raft(Host& host, const protocol::Stored& stored) {
  return std::make_unique<ProgramServer>(host, stored);
}

}  // namespace snowflk::host::program
