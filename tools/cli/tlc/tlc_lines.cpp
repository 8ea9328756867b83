#include "tools/cli/tlc/tlc_lines.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/trace_file/tla.hpp"

namespace snowflk::tools {
namespace {

using nlohmann::json;

/// TLC's integers have 32 bits.
constexpr u64 kNumberMax = std::numeric_limits<i32>::max();

// ---- The form of a trace ----------------------------------------------------------------------

enum class Form : u8 { number, truth, numbers };
struct Member {
  std::string_view name;
  Form form = Form::number;
};
struct MessageType {
  std::string_view name;
  std::array<Member, 5> members;  // those without a name do not count
};
constexpr MessageType kMessageTypes[] = {
    {.name = "RequestVoteRequest", .members = {{{"mterm"}, {"mlastLogTerm"}, {"mlastLogIndex"}}}},
    {.name = "RequestVoteResponse", .members = {{{"mterm"}, {"mvoteGranted", Form::truth}}}},
    {.name = "AppendEntriesRequest",
     .members = {{{"mterm"},
                  {"mprevLogIndex"},
                  {"mprevLogTerm"},
                  {"mcommitIndex"},
                  {"mentries", Form::numbers}}}},
    {.name = "AppendEntriesResponse",
     .members = {{{"mterm"}, {"msuccess", Form::truth}, {"mmatchIndex"}}}}};

constexpr std::string_view kActions[] = {
    "Init",          "Restart",  "UpdateTerm",         "Timeout", "BecomeLeader",
    "ClientRequest", "StepDown", "AdvanceCommitIndex", "Send"};
/// HandleRequestVoteRequest takes a RequestVoteRequest, and so on.
constexpr std::string_view kHandle = "Handle";
constexpr std::string_view kStates[] = {"Follower", "Candidate", "Leader"};

/// `text` for a message, without what could fill a screen.
std::string shortened(std::string text) {
  constexpr std::size_t kLengthMax = 40;
  if (text.size() > kLengthMax) text.replace(kLengthMax, std::string::npos, "...");
  return text;
}
std::string json_text(const json& value) {
  return shortened(value.dump(-1, ' ', true, json::error_handler_t::replace));
}

// ---- One line ---------------------------------------------------------------------------------

/// Writes the line as a record. The first thing that is wrong ends that.
class Record {
 public:
  Record(const json& line, u64 servers, std::string& out)
      : line_(line), servers_(servers), out_(&out) {}

  void write();
  [[nodiscard]] const std::string& wrong() const { return wrong_; }

 private:
  void object(std::string what) {
    if (wrong_.empty()) wrong_ = std::move(what);
  }
  void write(std::string_view text) { out_->append(text); }
  void name(std::string_view name) { fmt::format_to(std::back_inserter(*out_), ", {} |-> ", name); }

  /// The member of `in`; null, after an objection, if there is none.
  const json& find(const json& in, std::string_view name);
  u64 number(const json& value, std::string_view name, u64 max = kNumberMax);
  u64 server(std::string_view name);
  std::string word(std::string_view name);
  void numbers(const json& value, std::string_view name, std::string_view open,
               std::string_view close);
  void copy(const json& in, const Member& member);
  void message(u64 from, u64 to, std::string_view expected);
  void variables();

  const json& line_;
  u64 servers_;
  std::string* out_;
  std::string wrong_;
};

const json& Record::find(const json& in, std::string_view name) {
  static const json kNone;
  const auto found = in.find(name);
  if (found != in.end()) return *found;
  object(fmt::format("it has no {}", name));
  return kNone;
}

u64 Record::number(const json& value, std::string_view name, u64 max) {
  if (!wrong_.empty()) return 0;
  if (!value.is_number_unsigned()) {
    object(fmt::format("{}: expected a whole number, found {}", name, json_text(value)));
    return 0;
  }
  const u64 number = value.get<u64>();
  if (number > max) {
    object(fmt::format("{} is {}, but the highest is {}", name, number, max));
  }
  return number;
}

u64 Record::server(std::string_view name) {
  const u64 id = number(find(line_, name), name, servers_);
  if (id == 0) object(fmt::format("{} is 0, but the lowest is 1", name));
  return id;
}

std::string Record::word(std::string_view name) {
  const json& value = find(line_, name);
  if (value.is_string()) return value.get<std::string>();
  object(fmt::format("{}: expected a name, found {}", name, json_text(value)));
  return {};
}

void Record::numbers(const json& value, std::string_view name, std::string_view open,
                     std::string_view close) {
  if (!value.is_array()) {
    return object(fmt::format("{}: expected numbers, found {}", name, json_text(value)));
  }
  write(open);
  for (std::size_t i = 0; i < value.size(); ++i) {
    if (i > 0) write(", ");
    write(std::to_string(number(value[i], name)));
  }
  write(close);
}

void Record::copy(const json& in, const Member& member) {
  const json& value = find(in, member.name);
  if (!wrong_.empty()) return;
  name(member.name);
  switch (member.form) {
    case Form::number: return write(std::to_string(number(value, member.name)));
    case Form::numbers: return numbers(value, member.name, "<<", ">>");
    case Form::truth:
      if (value.is_boolean()) return write(value.get<bool>() ? "TRUE" : "FALSE");
      object(fmt::format("{}: expected true or false, found {}", member.name, json_text(value)));
  }
}

/// The message as raft.tla has it, with its sender and receiver. `expected`: its type, if that must
/// be a certain one.
void Record::message(u64 from, u64 to, std::string_view expected) {
  const json& message = find(line_, "message");
  if (!wrong_.empty()) return;
  const auto found = message.find("mtype");
  const auto* type = std::ranges::find_if(kMessageTypes, [&](const MessageType& each) {
    return found != message.end() && *found == each.name;
  });
  if (type == std::end(kMessageTypes) || (!expected.empty() && type->name != expected)) {
    return object(fmt::format("message: expected {}, found {}",
                              expected.empty() ? "one of Raft's" : expected, json_text(message)));
  }
  name("message");
  write(fmt::format("[mtype |-> \"{}\", msource |-> {}, mdest |-> {}", type->name, from, to));
  // The log of the voter, which only a proof needs.
  if (type->name == "RequestVoteResponse") write(", mlog |-> <<>>");
  for (const Member& member : type->members) {
    if (!member.name.empty()) copy(message, member);
  }
  write("]");
}

/// The variables after the action.
void Record::variables() {
  copy(line_, {"currentTerm"});
  name("votedFor");
  write(std::to_string(number(find(line_, "votedFor"), "votedFor", servers_)));
  const std::string state = word("state");
  if (std::ranges::find(kStates, state) == std::end(kStates)) {
    return object(
        fmt::format("state: expected Follower, Candidate or Leader, found {}", json_text(state)));
  }
  name("state");
  write('"' + state + '"');
  copy(line_, {"commitIndex"});
  if (line_.contains("votesGranted")) {
    name("votesGranted");
    numbers(line_["votesGranted"], "votesGranted", "{", "}");
  }
  if (line_.contains("matchIndex")) {
    if (line_["matchIndex"].size() != servers_) {
      return object(fmt::format("matchIndex: expected {} numbers, found {}", servers_,
                                json_text(line_["matchIndex"])));
    }
    copy(line_, {"matchIndex", Form::numbers});
  }
  if (!line_.contains("logKept") && !line_.contains("logAdded")) return;
  copy(line_, {"logKept"});
  copy(line_, {"logAdded", Form::numbers});
}

void Record::write() {
  const u64 self = server("server");
  const std::string action = word("action");
  if (!wrong_.empty()) return;
  const bool handles = action.starts_with(kHandle);
  const std::string type = handles ? action.substr(kHandle.size()) : "";
  const bool is_known = handles ? std::ranges::find(kMessageTypes, type, &MessageType::name) !=
                                      std::end(kMessageTypes)
                                : std::ranges::find(kActions, action) != std::end(kActions);
  if (!is_known) return object(fmt::format("the action {} is unknown", json_text(action)));
  write(fmt::format("[action |-> \"{}\", server |-> {}", action, self));

  if (action == "Send") {
    message(self, server("to"), "");
    return write("]");
  }
  if (handles || action == "UpdateTerm") {
    const u64 from = server("from");
    name("from");
    write(std::to_string(from));
    if (handles || line_.contains("message")) {
      message(from, self, type);
    } else {
      // The specification has no such message. Earlier versions did not write its term.
      const std::string_view term = line_.contains("mterm") ? "mterm" : "currentTerm";
      name("message");
      write(fmt::format("[mterm |-> {}]", number(find(line_, term), term)));
    }
  }
  variables();
  write("]");
}

// ---- All lines --------------------------------------------------------------------------------

class Translation {
 public:
  std::expected<TlcLines, WrongLine> translate(std::string_view trace);

 private:
  bool header(const json& line);
  /// Returns false if the trace need not be read further.
  bool line(const json& line);
  /// Whether the message that the line takes, if any, has a Send before it.
  [[nodiscard]] bool was_sent(const json& line) const;
  /// What identifies a message. `event` is that in which it was sent; null: any.
  static std::string key(const json& event, const json& from, const json& to, const json& message) {
    return event.dump() + ":" + from.dump() + ">" + to.dump() + message.dump();
  }

  u64 servers_ = 0;
  std::set<std::string> sent_;
  std::string wrong_;
  TlcLines out_;
};

bool Translation::header(const json& line) {
  const auto schema = line.find("schema");
  if (schema == line.end() || *schema != sim::trace_file::kTlaSchema) {
    wrong_ = fmt::format("it is no trace for TLC, whose first line has the schema {}",
                         sim::trace_file::kTlaSchema);
    return false;
  }
  json expected = json::array();
  const auto servers = line.find("Server");
  if (servers != line.end()) {
    for (u64 id = 1; id <= servers->size(); ++id) expected.push_back(id);
  }
  if (expected.empty() || expected.size() > sim::spec::kServersMax || *servers != expected) {
    wrong_ = fmt::format("Server: expected [1,2,...], up to {}", sim::spec::kServersMax);
    return false;
  }
  servers_ = expected.size();
  out_.module = "---- MODULE snowflk_lines ----\nServers == {1";
  for (u64 id = 2; id <= servers_; ++id) out_.module += ", " + std::to_string(id);
  out_.module += "}\nLines == <<";
  return true;
}

bool Translation::was_sent(const json& line) const {
  const std::string action = line["action"];
  const bool receives = action.starts_with(kHandle) || action == "UpdateTerm";
  if (!receives || !line.contains("message")) return true;
  // Earlier versions did not write the event in which a message was sent.
  const json event = line.value("sent", json{});
  return sent_.contains(key(event, line["from"], line["server"], line["message"]));
}

bool Translation::line(const json& line) {
  if (const auto violation = line.find("violation"); violation != line.end()) {
    out_.after.sentence = violation->is_string() ? violation->get<std::string>() : "a violation";
    return false;
  }
  std::string text;
  Record record{line, servers_, text};
  record.write();
  wrong_ = record.wrong();
  if (!wrong_.empty()) return false;
  if (line["action"] == "Send") {
    for (const json& event : {line.value("event", json{}), json{}}) {
      sent_.insert(key(event, line["server"], line["to"], line["message"]));
    }
  } else if (!was_sent(line)) {
    out_.after.variable = "messages";
    out_.after.sentence =
        fmt::format("server {} receives a message that server {} has not sent to it",
                    line["server"].get<u64>(), line["from"].get<u64>());
    return false;
  }
  out_.module += out_.module.ends_with('<') ? "\n" : ",\n";
  out_.module += text;
  return true;
}

std::expected<TlcLines, WrongLine> Translation::translate(std::string_view trace) {
  u64 number = 0;
  bool goes_on = true;
  while (goes_on && (!trace.empty() || number == 0)) {
    number += 1;
    const std::string_view text = trace.substr(0, trace.find('\n'));
    trace.remove_prefix(std::min(trace.size(), text.size() + 1));
    const json parsed = json::parse(text, nullptr, false);
    if (!parsed.is_object()) {
      wrong_ = fmt::format("expected a JSON object, found {}",
                           text.empty() ? "an empty line" : json_text(std::string{text}));
    } else {
      goes_on = number == 1 ? header(parsed) : line(parsed);
    }
    if (!wrong_.empty()) {
      return std::unexpected(WrongLine{.line = number, .variable = {}, .sentence = wrong_});
    }
    if (goes_on) out_.last = number;
  }
  if (!goes_on) out_.after.line = number;
  out_.module += "\n>>\n====\n";
  return std::move(out_);
}

}  // namespace

std::expected<TlcLines, WrongLine> tlc_lines(std::string_view trace) {
  return Translation{}.translate(trace);
}

}  // namespace snowflk::tools
