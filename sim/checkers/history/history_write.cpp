// Writes histories as text, in the formats that sim/checkers/history/history_text.hpp names.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "sim/base/text/json_bytes.hpp"
#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/checkers/history/sessions.hpp"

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
void write_scalar_reply(std::string_view& resp, std::string& out) {
  const std::string_view head = take_line(resp);
  const char type_byte = head[0];
  const std::string_view line = head.substr(1);
  if (type_byte == '+' || type_byte == '-') {
    out += type_byte == '+' ? "{\"status\":" : "{\"error\":";
    append_bytes_as_json(line, out);
    out += '}';
    return;
  }
  const std::optional<i64> number = parse_integer(line);
  SNOWFLK_ASSERT(number);
  if (type_byte == ':') {
    out += line;
  } else if (*number < 0) {
    out += "null";
  } else {
    SNOWFLK_ASSERT(type_byte == '$');
    const u64 size = static_cast<u64>(*number);
    SNOWFLK_ASSERT(resp.size() >= size + 2);
    append_bytes_as_json(resp.substr(0, size), out);
    resp.remove_prefix(size + 2);
  }
}

/// Writes one RESP2 reply as docs/test/HISTORIES.md describes it. REQUIRES: it is well-formed.
void write_reply_json(std::string_view& resp, std::string& out) {
  if (!resp.starts_with('*') || resp.starts_with("*-")) return write_scalar_reply(resp, out);
  const std::optional<i64> count = parse_integer(take_line(resp).substr(1));
  SNOWFLK_ASSERT(count);
  out += '[';
  for (i64 at = 0; at < *count; ++at) {
    if (at > 0) out += ',';
    write_reply_json(resp, out);
  }
  out += ']';
}

/// One event of a history: an operation, and whether this is its invocation or its return.
struct HistoryFileEvent {
  const Operation* operation = nullptr;
  bool is_return = false;
  u64 event = 0;
  std::size_t original_index = 0;  // position in the list before sorting: the last tie-break
};

/// All events in their order. An operation of unknown outcome ends just before the next operation
/// of its process, or last if there is none.
std::vector<HistoryFileEvent> ordered_events(const History& history) {
  std::vector<HistoryFileEvent> events;
  for (const Operation& operation : history.operations()) {
    events.push_back({&operation, false, operation.invoked_event, events.size()});
    if (operation.outcome == Outcome::pending) continue;
    const bool unknown = operation.outcome == Outcome::unknown;
    const u64 event = unknown ? kNoEvent : operation.returned_event;
    events.push_back({&operation, true, event, events.size()});
  }
  // A process starts another operation only after the one before has ended.
  std::map<u64, std::size_t> unknown_return_by_process;
  for (std::size_t at = 0; at < events.size(); ++at) {
    if (events[at].is_return) {
      if (events[at].event == kNoEvent) {
        unknown_return_by_process[events[at].operation->process] = at;
      }
      continue;
    }
    const auto unknown_return = unknown_return_by_process.find(events[at].operation->process);
    if (unknown_return == unknown_return_by_process.end()) continue;
    events[unknown_return->second].event = events[at].event;
    unknown_return_by_process.erase(unknown_return);
  }
  std::ranges::sort(events, [](const HistoryFileEvent& a, const HistoryFileEvent& b) {
    if (a.event != b.event) return a.event < b.event;
    if (a.is_return != b.is_return) return a.is_return;
    return a.original_index < b.original_index;
  });
  return events;
}

std::string_view event_type_name(const HistoryFileEvent& file_event) {
  if (!file_event.is_return) return "invoke";
  if (file_event.operation->outcome == Outcome::ok) return "ok";
  return file_event.operation->outcome == Outcome::failed ? "fail" : "info";
}

i64 time_of(const HistoryFileEvent& file_event) {
  return (file_event.is_return ? file_event.operation->returned_at
                               : file_event.operation->invoked_at)
      .value;
}

void write_ndjson_event(const History& history, const HistoryFileEvent& file_event,
                        std::string& out) {
  const Operation& operation = *file_event.operation;
  out += fmt::format(R"({{"process":{},"type":"{}","f":)", operation.process,
                     event_type_name(file_event));
  append_bytes_as_json(history.word(operation, 0), out);
  if (!file_event.is_return) {
    out += ",\"args\":[";
    for (u32 at = 1; at < operation.word_count; ++at) {
      if (at > 1) out += ',';
      append_bytes_as_json(history.word(operation, at), out);
    }
    out += ']';
  }
  std::string_view reply = history.reply(operation);
  if (file_event.is_return && !reply.empty()) {
    out += ",\"reply\":";
    write_reply_json(reply, out);
  }
  out += ",\"time\":" + std::to_string(time_of(file_event)) + "}\n";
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

/// An operation in the terms of Knossos' register model or Porcupine's key-value model.
struct EdnOperation {
  std::string_view f;  // the EDN :f field, e.g. read, write or cas
  std::string_view key;
  std::optional<std::string_view> value;      // the value to write
  std::optional<std::string_view> old_value;  // the expected value of a cas
  bool is_read = false;
};

std::optional<EdnOperation> to_edn_operation(const Command& command, HistoryFormat file_format) {
  const bool knossos = file_format == HistoryFormat::knossos;
  EdnOperation edn_op;
  if (command.key_count() != 1) return std::nullopt;
  edn_op.key = command.key(0);
  if (command.verb == Verb::get) {
    edn_op.f = knossos ? "read" : "get";
    edn_op.is_read = true;
    return edn_op;
  }
  if (command.verb == Verb::append && !knossos && !command.words[2].empty()) {
    edn_op.f = "append";
    edn_op.value = command.words[2];
    return edn_op;
  }
  if (command.verb == Verb::del && knossos) {
    edn_op.f = "write";
    return edn_op;
  }
  if (command.verb != Verb::set || command.returns_old_value || !command.is_simple()) {
    return std::nullopt;
  }
  edn_op.value = command.words[2];
  edn_op.f = knossos ? "write" : "put";
  if (command.when == SetCondition::always) {
    return knossos || !edn_op.value->empty() ? std::optional{edn_op} : std::nullopt;
  }
  if (!knossos || command.when == SetCondition::present) return std::nullopt;
  edn_op.f = "cas";
  if (command.when == SetCondition::equal) edn_op.old_value = command.equal_to;
  return edn_op;
}

std::string_view exported_type(const HistoryFileEvent& file_event, const EdnOperation& edn_op,
                               std::string_view reply) {
  std::string_view type = event_type_name(file_event);
  // In these formats, a cas whose old value did not match counts as failed.
  if (edn_op.f == "cas" && type == "ok" && reply == reply::kNil) type = "fail";
  // Without its reply, a read would appear to have returned nil, and a cas to have succeeded.
  if ((edn_op.is_read || edn_op.f == "cas") && type == "ok" && reply.empty()) type = "info";
  return type;
}

/// The value in the reply to a GET.
std::optional<std::string_view> get_reply_value(std::string_view reply) {
  const std::size_t line = reply.find("\r\n");
  if (!reply.starts_with('$') || reply == reply::kNil) return std::nullopt;
  return reply.substr(line + 2, reply.size() - line - 4);
}

/// Chooses the process numbers to export. In the EDN formats, an indeterminate operation stays
/// pending, so its process cannot invoke another and continues under an unused number.
class ExportedProcesses {
 public:
  explicit ExportedProcesses(const History& history) {
    for (const Operation& operation : history.operations()) {
      numbers_[operation.process] = operation.process;
    }
  }

  u64 number_of(u64 process) const { return numbers_.at(process); }

  void renumber(u64 process) {
    while (numbers_.contains(next_unused_)) next_unused_ += 1;
    numbers_[process] = next_unused_++;
  }

 private:
  std::map<u64, u64> numbers_;  // by the process number in the history
  u64 next_unused_ = 0;
};

/// Knossos: the key is part of the value, as in jepsen.independent. Porcupine: it has its own
/// field.
std::string edn_event(const HistoryFileEvent& file_event, u64 process, const EdnOperation& edn_op,
                      std::string_view type, std::optional<std::string_view> value,
                      HistoryFormat file_format) {
  std::string text = edn_text(value);
  if (edn_op.f == "cas") text = fmt::format("[{} {}]", edn_text(edn_op.old_value), text);
  const std::string key = edn_text(edn_op.key);
  std::string out = fmt::format("{{:process {}, :type :{}, :f :{}", process, type, edn_op.f);
  if (file_format == HistoryFormat::knossos) {
    out +=
        ", :value [" + key + " " + text + "], :time " + std::to_string(time_of(file_event)) + "}\n";
  } else {
    out += ", :key " + key + ", :value " + text + "}\n";
  }
  return out;
}

std::expected<std::string, std::string> write_edn(const History& history,
                                                  HistoryFormat file_format) {
  const auto cannot_express = [&](std::string_view what) {
    return std::unexpected(
        fmt::format("the format {} cannot express {}", name_of(file_format), what));
  };
  const bool knossos = file_format == HistoryFormat::knossos;
  std::string out;
  std::vector<std::string_view> words;
  ExportedProcesses processes{history};
  for (const HistoryFileEvent& file_event : ordered_events(history)) {
    const Operation& operation = *file_event.operation;
    history.words(operation, words);
    const auto command = parse_command(words);
    const auto edn_op = command ? to_edn_operation(*command, file_format) : std::nullopt;
    if (!edn_op) {
      const OperationId id{static_cast<u32>(&operation - history.operations().data())};
      return cannot_express(describe(history, id));
    }
    // Porcupine's format has only `invoke` and `ok`. An invocation alone may take effect.
    if (!knossos && operation.outcome == Outcome::failed) continue;
    const std::string_view reply = history.reply(operation);
    const std::string_view type = exported_type(file_event, *edn_op, reply);
    const u64 process = processes.number_of(operation.process);
    if (type == "info") processes.renumber(operation.process);
    if (type == "info" && !knossos) continue;
    std::optional<std::string_view> value = edn_op->value;
    if (edn_op->is_read && file_event.is_return) value = get_reply_value(reply);
    if (edn_op->is_read && file_event.is_return && !knossos && !value) value = "";
    out += edn_event(file_event, process, *edn_op, type, value, file_format);
  }
  if (out.empty() && !history.operations().empty()) {
    return cannot_express("a history in which every operation failed");
  }
  return out;
}

}  // namespace

std::expected<std::string, std::string> write_history(const History& history,
                                                      HistoryFormat file_format,
                                                      bool has_clock_faults) {
  if (file_format != HistoryFormat::ndjson) return write_edn(history, file_format);
  std::string out;
  std::vector<std::string_view> words;
  const auto may_set_expiry = [&](const Operation& operation) {
    history.words(operation, words);
    const auto command = parse_command(without_session_prefix(words));
    return command && command->has(Command::kMaySetExpiry);
  };
  if (has_clock_faults && std::ranges::any_of(history.operations(), may_set_expiry)) {
    out =
        fmt::format(R"({{"process":"nemesis","type":"info","f":"{}"}})", kClockFaultsEvent) + '\n';
  }
  for (const HistoryFileEvent& file_event : ordered_events(history)) {
    write_ndjson_event(history, file_event, out);
  }
  return out;
}

}  // namespace snowflk::sim
