#include "tools/cli/tlc/tlc_lines.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <set>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "real/os/text.hpp"
#include "sim/report/trace_file/tla.hpp"

namespace snowflk::host::cli {
namespace {

using nlohmann::json;

/// TLC's integers have 32 bits.
constexpr u64 kNumberMax = std::numeric_limits<i32>::max();

// ---- Trace format -----------------------------------------------------------------------------

enum class TlaFieldType : u8 { number, boolean, numbers };
struct Member {
  std::string_view name;
  TlaFieldType field_type = TlaFieldType::number;
};
struct MessageType {
  std::string_view name;
  std::array<Member, 5> members;  // unused slots have no name
};
constexpr MessageType kMessageTypes[] = {
    {.name = "RequestVoteRequest", .members = {{{"mterm"}, {"mlastLogTerm"}, {"mlastLogIndex"}}}},
    {.name = "RequestVoteResponse",
     .members = {{{"mterm"}, {"mvoteGranted", TlaFieldType::boolean}}}},
    {.name = "AppendEntriesRequest",
     .members = {{{"mterm"},
                  {"mprevLogIndex"},
                  {"mprevLogTerm"},
                  {"mcommitIndex"},
                  {"mentries", TlaFieldType::numbers}}}},
    {.name = "AppendEntriesResponse",
     .members = {{{"mterm"}, {"msuccess", TlaFieldType::boolean}, {"mmatchIndex"}}}}};

constexpr std::string_view kActions[] = {
    "Init",          "Restart",  "UpdateTerm",         "Timeout", "BecomeLeader",
    "ClientRequest", "StepDown", "AdvanceCommitIndex", "Send"};
/// An action that receives a message is named "Handle" plus the message type.
constexpr std::string_view kHandlerPrefix = "Handle";
constexpr std::string_view kStates[] = {"Follower", "Candidate", "Leader"};

/// `value` for an error message, shortened if it is long.
std::string json_text(const json& value) {
  constexpr std::size_t kLengthMax = 40;
  const std::string text = value.dump(-1, ' ', true, json::error_handler_t::replace);
  return text.size() > kLengthMax ? text.substr(0, kLengthMax) + "..." : text;
}

/// Rejects the current line. tlc_lines() catches the exception.
template <class... Args>
[[noreturn]] void reject_line(fmt::format_string<Args...> format, Args&&... args) {
  throw std::invalid_argument{fmt::format(format, std::forward<Args>(args)...)};
}

// ---- Values -----------------------------------------------------------------------------------

const json& required_member(const json& object, std::string_view name) {
  const auto found = object.find(name);
  if (found == object.end()) reject_line("the field {} is missing", name);
  return *found;
}

u64 checked_number(const json& value, std::string_view name, u64 max = kNumberMax) {
  if (!value.is_number_unsigned()) {
    reject_line("{}: expected a whole number, found {}", name, json_text(value));
  }
  const u64 number = value.get<u64>();
  if (number > max) reject_line("{} is {}, but the maximum is {}", name, number, max);
  return number;
}

u64 required_server_id(const json& line, std::string_view name, u64 servers) {
  const u64 id = checked_number(required_member(line, name), name, servers);
  if (id == 0) reject_line("{} is 0, but server ids start at 1", name);
  return id;
}

std::string required_string(const json& line, std::string_view name) {
  const json& value = required_member(line, name);
  if (!value.is_string()) reject_line("{}: expected a name, found {}", name, json_text(value));
  return value.get<std::string>();
}

/// Formats a JSON array of integers as a comma-separated list.
std::string tla_numbers(const json& value, std::string_view name) {
  if (!value.is_array()) reject_line("{}: expected numbers, found {}", name, json_text(value));
  std::vector<u64> numbers;
  for (const json& item : value) numbers.push_back(checked_number(item, name));
  return fmt::format("{}", fmt::join(numbers, ", "));
}

// ---- Records ----------------------------------------------------------------------------------

/// Formats a member of `object` as a TLA+ record field, with a leading comma.
std::string tla_field(const json& object, std::string_view name,
                      TlaFieldType field_type = TlaFieldType::number) {
  const json& value = required_member(object, name);
  if (field_type == TlaFieldType::number) {
    return fmt::format(", {} |-> {}", name, checked_number(value, name));
  }
  if (field_type == TlaFieldType::numbers) {
    return fmt::format(", {} |-> <<{}>>", name, tla_numbers(value, name));
  }
  if (value.is_boolean()) return fmt::format(", {} |-> {}", name, value == true ? "TRUE" : "FALSE");
  reject_line("{}: expected true or false, found {}", name, json_text(value));
}

/// The message as raft.tla has it, with its sender and receiver. Its type must be `expected`,
/// unless that is empty.
std::string tla_message(const json& line, u64 from, u64 to, std::string_view expected) {
  const json& message = required_member(line, "message");
  const auto found = message.find("mtype");
  const auto* type = std::ranges::find_if(kMessageTypes, [&](const MessageType& each) {
    return found != message.end() && *found == each.name;
  });
  if (type == std::end(kMessageTypes) || (!expected.empty() && type->name != expected)) {
    reject_line("message: expected {}, found {}", expected.empty() ? "a Raft message" : expected,
                json_text(message));
  }
  std::string text = fmt::format(", message |-> [mtype |-> \"{}\", msource |-> {}, mdest |-> {}",
                                 type->name, from, to);
  // `mlog` is a history variable that only the proof uses.
  if (type->name == "RequestVoteResponse") text += ", mlog |-> <<>>";
  for (const Member& member : type->members) {
    if (!member.name.empty()) text += tla_field(message, member.name, member.field_type);
  }
  return text + "]";
}

/// Formats the server's TLA+ variables after the action as record fields.
std::string tla_variables(const json& line, u64 servers) {
  std::string text = tla_field(line, "currentTerm");
  const u64 vote = checked_number(required_member(line, "votedFor"), "votedFor", servers);
  const std::string state = required_string(line, "state");
  if (std::ranges::find(kStates, state) == std::end(kStates)) {
    reject_line("state: expected Follower, Candidate or Leader, found {}", json_text(state));
  }
  text += fmt::format(", votedFor |-> {}, state |-> \"{}\"", vote, state);
  text += tla_field(line, "commitIndex");
  if (line.contains("votesGranted")) {
    text += ", votesGranted |-> {" + tla_numbers(line["votesGranted"], "votesGranted") + "}";
  }
  if (const auto matches = line.find("matchIndex"); matches != line.end()) {
    if (matches->size() != servers) {
      reject_line("matchIndex: expected {} numbers, found {}", servers, json_text(*matches));
    }
    text += tla_field(line, "matchIndex", TlaFieldType::numbers);
  }
  if (!line.contains("logKept") && !line.contains("logAdded")) return text;
  text += tla_field(line, "logKept");
  return text + tla_field(line, "logAdded", TlaFieldType::numbers);
}

std::string tla_record(const json& line, u64 servers) {
  const u64 self = required_server_id(line, "server", servers);
  const std::string action = required_string(line, "action");
  const bool is_handler = action.starts_with(kHandlerPrefix);
  const std::string type = is_handler ? action.substr(kHandlerPrefix.size()) : "";
  const bool is_known = is_handler
                            ? std::ranges::count(kMessageTypes, type, &MessageType::name) != 0
                            : std::ranges::count(kActions, action) != 0;
  if (!is_known) reject_line("the action {} is unknown", json_text(action));
  std::string text = fmt::format("[action |-> \"{}\", server |-> {}", action, self);
  if (action == "Send") {
    return text + tla_message(line, self, required_server_id(line, "to", servers), "") + "]";
  }
  if (is_handler || action == "UpdateTerm") {
    const u64 from = required_server_id(line, "from", servers);
    text += fmt::format(", from |-> {}", from);
    if (is_handler || line.contains("message")) {
      text += tla_message(line, from, self, type);
    } else {
      // The specification has no such message. Earlier versions did not write its term.
      const std::string_view name = line.contains("mterm") ? "mterm" : "currentTerm";
      const u64 term = checked_number(required_member(line, name), name);
      text += fmt::format(", message |-> [mterm |-> {}]", term);
    }
  }
  return text + tla_variables(line, servers) + "]";
}

// ---- All lines --------------------------------------------------------------------------------

/// Removes the first line from `trace`, and parses it.
json take_trace_line(std::string_view& trace) {
  const std::string_view text = real::take_field(trace, '\n');
  json line = json::parse(text, nullptr, false);
  if (line.is_object()) return line;
  reject_line("expected a JSON object, found {}", text.empty() ? "an empty line" : json_text(text));
}

/// Validates the first line, and returns the ids of the servers.
json servers_in_header(const json& line) {
  if (!line.contains("schema") || line["schema"] != sim::trace_file::kTlaSchema) {
    reject_line("not a TLC trace: the first line must have the schema {}",
                sim::trace_file::kTlaSchema);
  }
  const std::size_t count = line.contains("Server") ? line["Server"].size() : 0;
  json expected = json::array();
  for (u64 id = 1; id <= count; ++id) expected.push_back(id);
  if (count == 0 || count > sim::spec::kServersMax || line["Server"] != expected) {
    reject_line("Server: expected [1,2,...], up to {}", sim::spec::kServersMax);
  }
  return expected;
}

/// Adds a sent message to `sent`. Returns false if `line` receives a message that was never sent.
bool track_message(const json& line, std::set<std::string>& sent) {
  // `event` is the one that sent the message. Earlier versions did not write it, so null means any.
  const auto key = [&](const json& event, const char* from, const char* to) {
    return event.dump() + ":" + line[from].dump() + ">" + line[to].dump() + line["message"].dump();
  };
  const std::string action = line["action"];
  if (action == "Send") {
    sent.insert(key(line.value("event", json{}), "server", "to"));
    sent.insert(key(json{}, "server", "to"));
  }
  const bool is_receive_action = action.starts_with(kHandlerPrefix) || action == "UpdateTerm";
  if (!is_receive_action || !line.contains("message")) return true;
  return sent.contains(key(line.value("sent", json{}), "from", "server"));
}

/// Advances `out.last_line_number` with each accepted line. Returns the first violation, if any.
TraceLineError translate_trace(std::string_view trace, TlcLines& out) {
  const json servers = servers_in_header(take_trace_line(trace));
  out.module = "---- MODULE snowflk_lines ----\nServers == {" + tla_numbers(servers, "Server") +
               "}\nLines == <<";
  std::set<std::string> sent;
  for (out.last_line_number = 1; !trace.empty(); ++out.last_line_number) {
    const json line = take_trace_line(trace);
    if (const auto found = line.find("violation"); found != line.end()) {
      return {out.last_line_number + 1, "",
              found->is_string() ? found->get<std::string>() : "a violation"};
    }
    const std::string record = tla_record(line, servers.size());
    if (!track_message(line, sent)) {
      return {out.last_line_number + 1, "messages",
              fmt::format("server {} receives a message that server {} has not sent to it",
                          line["server"].get<u64>(), line["from"].get<u64>())};
    }
    out.module += (out.last_line_number == 1 ? "\n" : ",\n") + record;
  }
  return {};
}

}  // namespace

std::expected<TlcLines, TraceLineError> tlc_lines(std::string_view trace) {
  TlcLines lines;
  try {
    lines.violation = translate_trace(trace, lines);
  } catch (const std::invalid_argument& error) {
    return std::unexpected{TraceLineError{lines.last_line_number + 1, "", error.what()}};
  }
  lines.module += "\n>>\n====\n";
  return lines;
}

}  // namespace snowflk::host::cli
