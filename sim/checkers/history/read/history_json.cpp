// Histories in JSON: our own events, one per line, and arrays of Porcupine's operations.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/kv/command_table.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/checkers/history/read/history_events.hpp"
#include "sim/checkers/history/sessions.hpp"

namespace snowflk::sim {
namespace {

using Json = nlohmann::json;

bool is_i64(const Json& json) {
  return json.is_number_unsigned() ? json.get<u64>() <= u64{INT64_MAX} : json.is_number_integer();
}

IgnoredFields fields_except(const Json& object,
                            std::initializer_list<std::string_view> known_fields) {
  IgnoredFields ignored_fields;
  for (auto field = object.begin(); field != object.end(); ++field) {
    if (std::ranges::find(known_fields, field.key()) == known_fields.end()) {
      ignored_fields.add(field.key());
    }
  }
  return ignored_fields;
}

/// Parses an argument or value: a string, a number, or {"hex": "00ff"} for non-UTF-8 bytes.
std::optional<std::string> json_to_string(const Json& json) {
  if (json.is_string()) return json.get<std::string>();
  if (json.is_number_unsigned()) return std::to_string(json.get<u64>());
  if (json.is_number_integer()) return std::to_string(json.get<i64>());
  const bool hex = json.is_object() && json.size() == 1 && json.contains("hex");
  if (hex && json["hex"].is_string()) return bytes_from_hex(json["hex"].get<std::string>());
  return high_precision_number_text(json);
}

bool is_single_line(const std::string& text) {
  return text.find_first_of("\r\n") == std::string::npos;
}

/// Appends a non-array reply as RESP2: {"status": "OK"}, {"error": "ERR ..."}, an integer, null or
/// a string.
bool append_scalar_resp(const Json& json, std::string& out) {
  if (json.is_null()) {
    out += reply::kNil;
    return true;
  }
  if (is_i64(json)) {
    reply::integer(json.get<i64>(), out);
    return true;
  }
  if (json.is_object() && json.size() == 1) {
    for (const auto& [name, type_byte] : {std::pair{"status", '+'}, std::pair{"error", '-'}}) {
      if (!json.contains(name) || !json[name].is_string()) continue;
      const std::string line = json[name].get<std::string>();
      out += type_byte + line + "\r\n";
      return is_single_line(line);
    }
  }
  if (json.is_number() || high_precision_number_text(json)) return false;
  const std::optional<std::string> text = json_to_string(json);
  if (text) reply::bulk(*text, out);
  return text.has_value();
}

/// Appends a reply, which may be an array, as RESP2. Returns false if it is malformed.
bool write_reply(const Json& json, std::string& out) {
  if (!json.is_array()) return append_scalar_resp(json, out);
  reply::array(json.size(), out);
  return std::ranges::all_of(json, [&](const Json& item) { return write_reply(item, out); });
}

/// Converts JSON to EDN. kJsonDepthMax bounds the recursion.
Edn edn_of(const Json& json) {
  if (json.is_null()) return {};
  const bool is_number = json.is_number() || high_precision_number_text(json);
  const auto text = json_to_string(json);
  if (is_number) return {.kind = Edn::Kind::number, .text = text ? *text : json.dump()};
  if (text) return {.kind = Edn::Kind::string, .text = *text};
  if (json.is_object()) return {.kind = Edn::Kind::map};
  if (!json.is_array()) return {.kind = Edn::Kind::boolean, .text = json.dump()};
  Edn list{.kind = Edn::Kind::sequence};
  for (const Json& item : json) list.items.push_back(edn_of(item));
  return list;
}

/// Returns true for a Jepsen-style event with "value" and optionally "key", rather than a Redis
/// command.
bool is_jepsen_event(const Json& json, std::string_view f) {
  static constexpr std::string_view kJepsenFunctions[] = {"read", "write",   "cas",
                                                          "put",  "acquire", "release"};
  if (std::ranges::find(kJepsenFunctions, f) != std::end(kJepsenFunctions)) return true;
  if (json.contains("args") || json.contains("reply")) return false;
  if (f == "txn") return json.contains("value");
  return (f == "get" || f == "append") && (json.contains("key") || json.contains("value"));
}

ParseStatus add_jepsen_json_event(const Json& json, ParsedEvent event, HistoryEvents& events) {
  for (const char* name : {"args", "reply"}) {
    if (!json.contains(name) || json[name].empty()) continue;
    events.diagnostics().warn(
        InputWarning::Kind::ignored_field, event.line,
        fmt::format(R"("{}" is ignored; {} takes "key" and "value")", name, event.f));
  }
  event.ignored_fields = fields_except(json, {"value"});
  if (json.contains("error")) {
    const Edn error = edn_of(json["error"]);
    event.error = error.items.empty() ? error.text : error.items[0].text;
  }
  event.has_key = json.contains("key");
  event.key = event.has_key ? json_to_string(json["key"]).value_or("") : std::string{kRegisterKey};
  if (event.key.empty()) return std::unexpected("expected a string or a number as \"key\"");
  if (event.has_key) event.key = events.key_text(edn_of(json["key"]), event.line);
  if (json.contains("value")) {
    if (const ParseStatus parse_status = set_event_value(edn_of(json["value"]), event, events);
        !parse_status) {
      return parse_status;
    }
  }
  return add_jepsen_event(event, events);
}

/// Returns true if the command can be checked without its reply, which register histories omit.
bool is_blind_write(const Command& command) {
  if (command.verb == Verb::set) {
    return command.when == SetCondition::always && !command.returns_old_value;
  }
  return command.verb == Verb::mset || command.verb == Verb::del || command.verb == Verb::append;
}

/// Warns of a reply that is missing, or present where it is not used.
void check_reply_field(const Json& json, const ParsedEvent& event, Words words,
                       ReadDiagnostics& diagnostics) {
  const auto reply = json.find("reply");
  if (event.type != EventType::ok) {
    if (reply == json.end() || reply->is_null() || reply->contains("error")) return;
    return diagnostics.warn(InputWarning::Kind::contradicted_outcome, event.line,
                            R"("reply" is ignored, because "type" is not "ok")");
  }
  if (reply != json.end()) return;
  const auto command = parse_command(without_session_prefix(words));
  const IgnoredFields ignored_fields = fields_except(json, {"args"});
  if (!command || (is_blind_write(*command) && ignored_fields.names.empty())) return;
  diagnostics.warn(InputWarning::Kind::missing_reply, event.line,
                   fmt::format(R"(this {} has no "reply", so any result is accepted{})", event.f,
                               ignored_fields.hint()));
}

/// Returns true if a completion omits "args" or repeats those of its invocation.
bool has_same_args(const Json& json, Words words) {
  const auto args = json.find("args");
  if (args == json.end() || args->empty()) return true;
  return std::ranges::equal(*args, words.subspan(1), [](const Json& arg, std::string_view word) {
    return json_to_string(arg) == word;
  });
}

ParseStatus add_command(const Json& json, const ParsedEvent& event, HistoryEvents& events) {
  if (event.type == EventType::invoke) {
    std::vector<std::string> words{event.f};
    const Json args = json.value("args", Json::array());
    if (!args.is_array()) return std::unexpected("expected an array of strings as \"args\"");
    for (const Json& arg : args) {
      const std::optional<std::string> word = json_to_string(arg);
      if (!word) return std::unexpected("expected strings or numbers in \"args\"");
      words.push_back(*word);
    }
    check_reply_field(json, event, {}, events.diagnostics());
    return events.invoke(event, words);
  }
  if (const ParseStatus parse_status = events.check_matches_invocation(event.process, event.f, {});
      !parse_status) {
    return parse_status;
  }
  std::string reply;
  if (json.contains("reply") && !write_reply(json["reply"], reply)) {
    return std::unexpected(
        "expected \"reply\" to be null, a 64-bit integer, a string, {\"status\": ...}, "
        "{\"error\": ...}, {\"hex\": ...} or an array of these");
  }
  if (const auto pending_id = events.pending_operation(event.process)) {
    std::vector<std::string_view> words;
    events.history().words(events.history().operation(*pending_id), words);
    if (!has_same_args(json, words)) {
      return std::unexpected(fmt::format(R"(expected the same "args" as in line {})",
                                         events.invocation(event.process)->line));
    }
    check_reply_field(json, event, words, events.diagnostics());
    const bool is_exec =
        kv::equals_ignore_case(as_bytes(without_session_prefix(words).front()), "snowflk.exec");
    if (is_exec && reply == reply::kNil) reply = reply::kAborted;
    // Most client libraries return a status as a string. A plain SET has no other reply.
    const bool is_plain_set =
        words.size() == 3 && kv::equals_ignore_case(as_bytes(words[0]), "set");
    if (is_plain_set && reply == "$2\r\nOK\r\n") reply = reply::kOk;
  }
  return events.finish(event, reply);
}

/// `ordinal` serves as the time of an event that has none, so that messages can tell events apart.
ParseStatus add_event(const Json& json, u64 line, u64 ordinal, HistoryEvents& events) {
  if (!json.is_object()) return std::unexpected("expected a JSON object, one event per line");
  if (events.has_workload()) return events.add_workload_event(json, ordinal);
  const Json process = json.value("process", Json{});
  const Json f = json.value("f", Json{});
  if (process == "nemesis") {
    if (f == std::string{kClockFaultsEvent}) events.diagnostics().has_clock_faults = true;
    return {};
  }
  if (!process.is_number_unsigned() && !process.is_string()) {
    return std::unexpected("expected a whole number or a name as \"process\"");
  }
  ParsedEvent event;
  event.process =
      process.is_string() ? events.named_process(process.get<std::string>()) : process.get<u64>();
  const Json type = json.value("type", Json{});
  const auto parsed = type.is_string() ? parse_event_type(type.get<std::string>()) : std::nullopt;
  if (!parsed) return std::unexpected("expected invoke, ok, fail or info as \"type\"");
  event.type = *parsed;
  const Json time = json.value("time", Json(static_cast<i64>(ordinal)));
  if (!is_i64(time)) {
    return std::unexpected("expected whole nanoseconds as \"time\"");
  }
  event.at = Instant{time.get<i64>()};
  event.has_time = json.contains("time");
  event.line = line;
  if (!f.is_string()) return std::unexpected("expected the name of a command as \"f\"");
  event.f = f.get<std::string>();
  return is_jepsen_event(json, event.f) ? add_jepsen_json_event(json, event, events)
                                        : add_command(json, event, events);
}

// ---- Porcupine's operations -----------------------------------------------------------------

struct OperationEvent {
  i64 time = 0;
  bool is_return = false;
  std::size_t operation = 0;
  /// Intervals are closed: an operation that begins when another ends may overlap it.
  auto operator<=>(const OperationEvent&) const = default;
};

std::optional<std::string> operation_name(const Json& op) {
  static constexpr std::string_view kNames[] = {"get", "put", "append"};
  if (op.is_number_unsigned() && op.get<u64>() < 3) return std::string{kNames[op.get<u64>()]};
  if (op.is_string() && std::ranges::find(kNames, op.get<std::string>()) != std::end(kNames)) {
    return op.get<std::string>();
  }
  return std::nullopt;
}

/// {"ClientId": 0, "Input": {"Op": 1, "Key": "x", "Value": "1"}, "Call": 0, "Output": ...,
/// "Return": 10}: parses this into the invocation `call` and the completion `end`.
ParseStatus parse_operation(const Json& json, ParsedEvent& call, ParsedEvent& end) {
  if (!json.is_object()) return std::unexpected("expected an object with \"Input\" and \"Call\"");
  const Json input = json.value("Input", Json{});
  const std::optional<std::string> name =
      input.is_object() ? operation_name(input.value("Op", Json{})) : std::nullopt;
  if (!name) return std::unexpected("expected 0, 1, 2, get, put or append as \"Input.Op\"");
  const std::optional<std::string> key = json_to_string(input.value("Key", Json{}));
  if (!key || key->empty()) return std::unexpected("expected a string as \"Input.Key\"");
  for (const char* time : {"Call", "Return"}) {
    if (!is_i64(json.value(time, Json{}))) {
      return std::unexpected("expected a 64-bit integer as \"" + std::string{time} + "\"");
    }
  }
  const Json client = json.value("ClientId", Json(0U));
  if (!client.is_number_unsigned()) {
    return std::unexpected("expected a whole number as \"ClientId\"");
  }
  call.process = client.get<u64>();
  call.f = *name;
  call.key = *key;
  call.has_key = true;
  const Json value = input.value("Value", Json(""));
  call.value = json_to_string(value);
  if (!call.value && !value.is_null() && *name != "get") {
    return std::unexpected("expected a string or an integer as \"Input.Value\"");
  }
  call.has_value = input.contains("Value");
  call.ignored_fields = fields_except(input, {"Op", "Key", "Value"});
  call.at = Instant{json["Call"].get<i64>()};
  end = call;
  end.type = EventType::ok;
  end.at = Instant{json["Return"].get<i64>()};
  const Json output = json.value("Output", Json{});
  if (*name == "get") {
    end.value = output.is_object() ? json_to_string(output.value("Value", Json("")))
                                   : json_to_string(output);
    if (!end.value) return std::unexpected("expected {\"Value\": \"...\"} as \"Output\"");
    // Go's omitempty writes {} for an empty value.
    end.ignored_fields = output.is_object() ? fields_except(output, {"Value"}) : IgnoredFields{};
    end.has_value = output.contains("Value") || end.ignored_fields.names.empty();
  } else if (output.contains("Value")) {
    end.value = json_to_string(output["Value"]);  // The model has no such result, so it may warn.
  }
  if (end.at < call.at) return std::unexpected("expected a \"Return\" that is not before \"Call\"");
  return {};
}

/// Porcupine's key-value model has no failures, but the models that users derive from it do.
void check_output_status(const Json& operation, u64 line, ReadDiagnostics& diagnostics) {
  const auto output = operation.find("Output");
  if (output == operation.end() || !output->is_object()) return;
  for (auto field = output->begin(); field != output->end(); ++field) {
    const auto has_name = [&](std::string_view name) {
      return kv::equals_ignore_case(as_bytes(field.key()), name);
    };
    if (!has_name("err") && !has_name("error") && !has_name("unknown")) continue;
    static constexpr std::string_view kSuccessStatusValues[] = {
        "null", "false", "0", R"("")", R"("OK")", R"("ErrNoKey")"};
    const std::string status = dump_exact_json(*field);
    if (std::ranges::find(kSuccessStatusValues, status) != std::end(kSuccessStatusValues)) continue;
    diagnostics.warn(InputWarning::Kind::contradicted_outcome, line,
                     fmt::format(R"("Output.{}" is {}, but the operation is checked as successful)",
                                 field.key(), status.substr(0, 40)));
  }
}

/// `lines` has the line of each element of `array`.
std::expected<History, InputError> read_operations(const Json& array, std::span<const u64> lines,
                                                   ReadDiagnostics& diagnostics) {
  std::vector<ParsedEvent> invocations(array.size());
  std::vector<ParsedEvent> completions(array.size());
  std::vector<OperationEvent> order;
  const auto parse_error = [lines](std::size_t at, const std::string& what) {
    return std::unexpected(InputError{
        .line = lines[at], .what = what + " (operation " + std::to_string(at + 1) + ")"});
  };
  for (std::size_t at = 0; at < array.size(); ++at) {
    invocations[at].line = lines[at];
    if (const ParseStatus parse_status =
            parse_operation(array[at], invocations[at], completions[at]);
        !parse_status) {
      return parse_error(at, parse_status.error());
    }
    check_output_status(array[at], lines[at], diagnostics);
    order.push_back({.time = invocations[at].at.value, .is_return = false, .operation = at});
    order.push_back({.time = completions[at].at.value, .is_return = true, .operation = at});
  }
  std::ranges::sort(order);
  HistoryEvents events{diagnostics};
  // In such logs one client often stands for many goroutines. An operation that overlaps another of
  // the same client gets a process of its own.
  for (const OperationEvent& event : order) {
    ParsedEvent& parsed_event = (event.is_return ? completions : invocations)[event.operation];
    if (!event.is_return && events.pending_operation(parsed_event.process)) {
      parsed_event.process = completions[event.operation].process =
          kSyntheticProcessBase + event.operation;
    }
    if (const ParseStatus parse_status = add_jepsen_event(parsed_event, events); !parse_status) {
      return parse_error(event.operation, parse_status.error());
    }
  }
  return events.take();
}

std::expected<History, InputError> read_events(const Json& array, std::span<const u64> lines,
                                               ReadDiagnostics& diagnostics) {
  HistoryEvents events{diagnostics};
  for (std::size_t at = 0; at < array.size(); ++at) {
    if (const ParseStatus parse_status = add_event(array[at], lines[at], at + 1, events);
        !parse_status) {
      return std::unexpected(
          InputError{.line = lines[at],
                     .what = parse_status.error() + " (element " + std::to_string(at + 1) + ")"});
    }
  }
  return events.take();
}

/// Formats a JSON parse error. `syntax` describes the expected input.
std::string json_error_text(const JsonError& error, std::string_view syntax) {
  using Kind = JsonError::Kind;
  const std::string token = error.token.substr(0, 40);
  switch (error.kind) {
    case Kind::syntax: break;
    case Kind::too_deep: return fmt::format("expected at most {} nested brackets", kJsonDepthMax);
    case Kind::number_too_large: return "expected a number that a double can hold, found " + token;
    case Kind::conflicting_key:
      return fmt::format(R"(expected one "{}" in an object, found two)", token);
  }
  return fmt::format("expected {}", syntax);
}

std::expected<History, InputError> read_array(std::string_view text, ReadDiagnostics& diagnostics) {
  std::vector<u64> lines;
  const auto array = parse_exact_json(text, &lines);
  if (!array) {
    return std::unexpected(
        InputError{.line = array.error().line,
                   .what = json_error_text(array.error(), "a complete JSON array of operations")});
  }
  if (!array->empty() && array->front().contains("Input")) {
    return read_operations(*array, lines, diagnostics);
  }
  return read_events(*array, lines, diagnostics);
}

}  // namespace

ParseStatus add_event_line(std::string_view line, u64 line_number, HistoryEvents& events) {
  line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
  if (line.empty()) return {};
  if (line.starts_with("{:")) {
    auto event = EdnReader{line}.next();
    if (!event) return std::unexpected(event.error().what);
    event->line = line_number;
    return add_edn_event(*event, events);
  }
  const auto json = parse_exact_json(line);
  if (!json) return std::unexpected(json_error_text(json.error(), "a JSON object"));
  return add_event(*json, line_number, line_number, events);
}

std::expected<History, InputError> read_json(std::string_view text, ReadDiagnostics& diagnostics) {
  const std::size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin != std::string_view::npos && text[begin] == '[') return read_array(text, diagnostics);
  HistoryEvents events{diagnostics};
  Json operations = Json::array();
  std::vector<u64> operation_lines;
  u64 line = 0;
  while (!text.empty()) {
    line += 1;
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line_text = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line_text.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    auto json = parse_exact_json(line_text);
    if (!json) {
      return std::unexpected(
          InputError{.line = line,
                     .what = json_error_text(json.error(), "a JSON object, one event per line")});
    }
    if (json->contains("Input")) {
      operations.push_back(std::move(*json));
      operation_lines.push_back(line);
    } else if (const ParseStatus parse_status = add_event(*json, line, line, events);
               !parse_status) {
      return std::unexpected(InputError{.line = line, .what = parse_status.error()});
    }
    if (!operations.empty() && !events.history().operations().empty()) {
      return std::unexpected(
          InputError{.line = line, .what = "expected events or Porcupine's operations, not both"});
    }
  }
  return operations.empty() ? events.take()
                            : read_operations(operations, operation_lines, diagnostics);
}

}  // namespace snowflk::sim
