// Writes histories as text, in the formats that sim/history/history_text.hpp names.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "sim/base/text/json_bytes.hpp"
#include "sim/history/history_text.hpp"
#include "sim/history/linearizability.hpp"
#include "sim/history/model.hpp"

namespace snowflk::sim {
namespace {

/// Removes the first line from `resp` and returns it without its line end.
std::string_view take_line(std::string_view& resp) {
  const std::size_t end = resp.find("\r\n");
  SNOWFLK_ASSERT(end != std::string_view::npos);
  const std::string_view line = resp.substr(0, end);
  resp.remove_prefix(end + 2);
  return line;
}

/// Writes the reply at the front of `resp`, which must not be an array.
void put_single(std::string_view& resp, std::string& out) {
  const std::string_view head = take_line(resp);
  const char sign = head[0];
  const std::string_view line = head.substr(1);
  if (sign == '+' || sign == '-') {
    out += sign == '+' ? "{\"status\":" : "{\"error\":";
    put_json(line, out);
    out += '}';
    return;
  }
  const std::optional<i64> number = parse_integer(line);
  SNOWFLK_ASSERT(number);
  if (sign == ':') {
    out += line;
  } else if (*number < 0) {
    out += "null";
  } else {
    SNOWFLK_ASSERT(sign == '$');
    const u64 size = static_cast<u64>(*number);
    SNOWFLK_ASSERT(resp.size() >= size + 2);
    put_json(resp.substr(0, size), out);
    resp.remove_prefix(size + 2);
  }
}

/// Writes one RESP2 reply as docs/test/HISTORIES.md describes it. REQUIRES: it is well-formed.
void put_reply(std::string_view& resp, std::string& out) {
  if (!resp.starts_with('*') || resp.starts_with("*-")) return put_single(resp, out);
  const std::optional<i64> count = parse_integer(take_line(resp).substr(1));
  SNOWFLK_ASSERT(count);
  out += '[';
  for (i64 at = 0; at < *count; ++at) {
    if (at > 0) out += ',';
    put_reply(resp, out);
  }
  out += ']';
}

/// One event of a history: an operation, and whether this is its invocation or its return.
struct HistoryFileEvent {
  const Operation* operation = nullptr;
  bool is_return = false;
  u64 event = 0;
  std::size_t place = 0;  // position in the list before sorting: the last tie-break
};

/// All events in their order. An operation of unknown outcome ends just before the next operation
/// of its process, or last if there is none.
std::vector<HistoryFileEvent> ordered_events(const History& history) {
  std::vector<HistoryFileEvent> steps;
  for (const Operation& operation : history.operations()) {
    steps.push_back({&operation, false, operation.invoked_event, steps.size()});
    if (operation.outcome == Outcome::pending) continue;
    const bool unknown = operation.outcome == Outcome::unknown;
    const u64 event = unknown ? kNoEvent : operation.returned_event;
    steps.push_back({&operation, true, event, steps.size()});
  }
  // A process starts another operation only after the one before has ended.
  std::map<u64, std::size_t> open;
  for (std::size_t at = 0; at < steps.size(); ++at) {
    if (steps[at].is_return) {
      if (steps[at].event == kNoEvent) open[steps[at].operation->process] = at;
      continue;
    }
    const auto waiting = open.find(steps[at].operation->process);
    if (waiting == open.end()) continue;
    steps[waiting->second].event = steps[at].event;
    open.erase(waiting);
  }
  std::ranges::sort(steps, [](const HistoryFileEvent& a, const HistoryFileEvent& b) {
    if (a.event != b.event) return a.event < b.event;
    if (a.is_return != b.is_return) return a.is_return;
    return a.place < b.place;
  });
  return steps;
}

std::string_view type_of(const HistoryFileEvent& step) {
  if (!step.is_return) return "invoke";
  if (step.operation->outcome == Outcome::ok) return "ok";
  return step.operation->outcome == Outcome::failed ? "fail" : "info";
}

i64 time_of(const HistoryFileEvent& step) {
  return (step.is_return ? step.operation->returned_at : step.operation->invoked_at).value;
}

void put_ndjson(const History& history, const HistoryFileEvent& step, std::string& out) {
  const Operation& operation = *step.operation;
  out += fmt::format(R"({{"process":{},"type":"{}","f":)", operation.process, type_of(step));
  put_json(history.word(operation, 0), out);
  if (!step.is_return) {
    out += ",\"args\":[";
    for (u32 at = 1; at < operation.word_count; ++at) {
      if (at > 1) out += ',';
      put_json(history.word(operation, at), out);
    }
    out += ']';
  }
  std::string_view reply = history.reply(operation);
  if (step.is_return && !reply.empty()) {
    out += ",\"reply\":";
    put_reply(reply, out);
  }
  out += ",\"time\":" + std::to_string(time_of(step)) + "}\n";
}

// ---- EDN -------------------------------------------------------------------------------------

std::string edn_text(const std::optional<std::string_view>& text) {
  if (!text) return "nil";
  std::string out = "\"";
  for (const char c : *text) {
    if (c == '"' || c == '\\') out += '\\';
    switch (c) {
      case '\n': out += "\\n"; break;
      case '\r': out += "\\r"; break;
      case '\t': out += "\\t"; break;
      default: out += c;
    }
  }
  return out + '"';
}

/// An operation as Knossos' register model or Porcupine's key-value model names it.
struct PlainOperation {
  std::string_view f;
  std::string_view key;
  std::optional<std::string_view> value;      // the value to write
  std::optional<std::string_view> old_value;  // the expected value of a cas
  bool reads = false;
};

std::optional<PlainOperation> plain_of(const Command& command, HistoryFormat form) {
  const bool knossos = form == HistoryFormat::knossos;
  PlainOperation plain;
  if (command.key_count() != 1) return std::nullopt;
  plain.key = command.key(0);
  if (command.verb == Verb::get) {
    plain.f = knossos ? "read" : "get";
    plain.reads = true;
    return plain;
  }
  if (command.verb == Verb::append && !knossos && !command.words[2].empty()) {
    plain.f = "append";
    plain.value = command.words[2];
    return plain;
  }
  if (command.verb == Verb::del && knossos) {
    plain.f = "write";
    return plain;
  }
  if (command.verb != Verb::set || command.returns_old || !command.is_simple()) return std::nullopt;
  plain.value = command.words[2];
  plain.f = knossos ? "write" : "put";
  if (command.when == SetWhen::always) {
    return knossos || !plain.value->empty() ? std::optional{plain} : std::nullopt;
  }
  if (!knossos || command.when == SetWhen::present) return std::nullopt;
  plain.f = "cas";
  if (command.when == SetWhen::equal) plain.old_value = command.equal_to;
  return plain;
}

std::string_view exported_type(const HistoryFileEvent& step, const PlainOperation& plain,
                               std::string_view reply) {
  std::string_view type = type_of(step);
  // In these formats, a cas whose old value did not match counts as failed.
  if (plain.f == "cas" && type == "ok" && reply == reply::kNil) type = "fail";
  // Without its reply, a read would appear to have returned nil, and a cas to have succeeded.
  if ((plain.reads || plain.f == "cas") && type == "ok" && reply.empty()) type = "info";
  return type;
}

/// The value in the reply to a GET.
std::optional<std::string_view> value_read(std::string_view reply) {
  const std::size_t line = reply.find("\r\n");
  if (!reply.starts_with('$') || reply == reply::kNil) return std::nullopt;
  return reply.substr(line + 2, reply.size() - line - 4);
}

/// Knossos: the key is part of the value, as in jepsen.independent. Porcupine: it has its own
/// field.
void put_edn_event(const HistoryFileEvent& step, const PlainOperation& plain, std::string_view type,
                   std::optional<std::string_view> value, HistoryFormat form, std::string& out) {
  std::string text = edn_text(value);
  if (plain.f == "cas") text = fmt::format("[{} {}]", edn_text(plain.old_value), text);
  const std::string key = edn_text(plain.key);
  out += fmt::format("{{:process {}, :type :{}, :f :{}", step.operation->process, type, plain.f);
  if (form == HistoryFormat::knossos) {
    out += ", :value [" + key + " " + text + "], :time " + std::to_string(time_of(step)) + "}\n";
  } else {
    out += ", :key " + key + ", :value " + text + "}\n";
  }
}

}  // namespace

std::expected<std::string, std::string> write_history(const History& history, HistoryFormat form) {
  std::string out;
  std::vector<std::string_view> words;
  for (const HistoryFileEvent& step : ordered_events(history)) {
    if (form == HistoryFormat::ndjson) {
      put_ndjson(history, step, out);
      continue;
    }
    history.words(*step.operation, words);
    const auto command = parse_command(words);
    const auto plain = command ? plain_of(*command, form) : std::nullopt;
    if (!plain) {
      const OperationId id{static_cast<u32>(step.operation - history.operations().data())};
      return std::unexpected("the format " + std::string{name_of(form)} + " cannot express " +
                             describe(history, id));
    }
    const bool knossos = form == HistoryFormat::knossos;
    const std::string_view reply = history.reply(*step.operation);
    const std::string_view type = exported_type(step, *plain, reply);
    // Porcupine's format cannot express that an operation failed, or that its outcome is unknown.
    if (!knossos && step.is_return && type != "ok") continue;
    std::optional<std::string_view> value = plain->value;
    if (plain->reads && step.is_return) value = value_read(reply);
    if (plain->reads && step.is_return && !knossos && !value) value = "";
    put_edn_event(step, *plain, type, value, form, out);
  }
  return out;
}

}  // namespace snowflk::sim
