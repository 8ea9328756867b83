// Histories in JSON: our own events, one per line, and arrays of Porcupine's operations.
#include <algorithm>

#include <nlohmann/json.hpp>

#include "core/kv/command_table.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/history/model.hpp"
#include "sim/history/read/history_events.hpp"
#include "sim/history/sessions.hpp"

namespace snowflk::sim {
namespace {

using Json = nlohmann::json;

constexpr int kDepthMax = 64;
constexpr std::string_view kTooDeep = "expected at most 64 nested brackets";

/// Whether brackets are nested more deeply than any history needs. This is checked before parsing,
/// because values are copied recursively.
bool too_deep(std::string_view text) {
  int depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') in_string = !in_string;
    if (in_string && c == '\\') at += 1;
    if (in_string) continue;
    if (c == '[' || c == '{') depth += 1;
    if (c == ']' || c == '}') depth -= 1;
    if (depth > kDepthMax) return true;
  }
  return false;
}

/// A word or value: a string, a number, or {"hex": "00ff"} for bytes that are not UTF-8.
std::optional<std::string> string_in(const Json& json) {
  if (json.is_string()) return json.get<std::string>();
  if (json.is_number_unsigned()) return std::to_string(json.get<u64>());
  if (json.is_number_integer()) return std::to_string(json.get<i64>());
  const bool hex = json.is_object() && json.size() == 1 && json.contains("hex");
  if (hex && json["hex"].is_string()) return bytes_from_hex(json["hex"].get<std::string>());
  return std::nullopt;
}

bool is_line(const std::string& text) { return text.find_first_of("\r\n") == std::string::npos; }

/// {"status": "OK"}, {"error": "ERR ..."}, an integer, null or a value.
bool write_single(const Json& json, std::string& out) {
  if (json.is_null()) {
    out += reply::kNil;
    return true;
  }
  if (json.is_number_integer()) {
    reply::integer(json.get<i64>(), out);
    return true;
  }
  if (json.is_object() && json.size() == 1) {
    for (const auto& [name, sign] : {std::pair{"status", '+'}, std::pair{"error", '-'}}) {
      if (!json.contains(name) || !json[name].is_string()) continue;
      const std::string line = json[name].get<std::string>();
      out += sign + line + "\r\n";
      return is_line(line);
    }
  }
  const std::optional<std::string> text = json.is_number() ? std::nullopt : string_in(json);
  if (text) reply::bulk(*text, out);
  return text.has_value();
}

/// A single reply, or an array of them.
bool write_reply(const Json& json, std::string& out) {
  if (!json.is_array()) return write_single(json, out);
  reply::array(json.size(), out);
  return std::ranges::all_of(json, [&](const Json& item) { return write_reply(item, out); });
}

/// The value as EDN has it. The recursion is bounded, because too_deep() has seen the text.
Edn edn_of(const Json& json) {
  if (json.is_null()) return {};
  if (const auto text = string_in(json)) return {.kind = Edn::Kind::string, .text = *text};
  if (json.is_object()) return {.kind = Edn::Kind::map};
  if (!json.is_array()) return {.kind = Edn::Kind::symbol, .text = json.dump()};
  Edn list{.kind = Edn::Kind::sequence};
  for (const Json& item : json) list.items.push_back(edn_of(item));
  return list;
}

/// Whether the event has a "value" and optionally a "key", as in EDN, and is no Redis command.
bool is_plain_event(const Json& json, std::string_view f) {
  static constexpr std::string_view kPlain[] = {"read", "write",   "cas",
                                                "put",  "acquire", "release"};
  if (std::ranges::find(kPlain, f) != std::end(kPlain)) return true;
  if (json.contains("args") || json.contains("reply")) return false;
  if (f == "txn") return json.contains("value");
  return (f == "get" || f == "append") && (json.contains("key") || json.contains("value"));
}

Validity add_plain(const Json& json, PlainEvent event, HistoryEvents& events) {
  event.key =
      json.contains("key") ? string_in(json["key"]).value_or("") : std::string{kRegisterKey};
  if (event.key.empty()) return std::unexpected("expected a string or a number as \"key\"");
  if (json.contains("value")) {
    if (const Validity valid = set_event_value(edn_of(json["value"]), event); !valid) return valid;
  }
  return add_plain_event(event, events);
}

Validity add_command(const Json& json, const PlainEvent& event, HistoryEvents& events) {
  if (event.type == EventType::invoke) {
    std::vector<std::string> words{event.f};
    const Json args = json.value("args", Json::array());
    if (!args.is_array()) return std::unexpected("expected an array of strings as \"args\"");
    for (const Json& arg : args) {
      const std::optional<std::string> word = string_in(arg);
      if (!word) return std::unexpected("expected strings or numbers in \"args\"");
      words.push_back(*word);
    }
    return events.invoke(event, words);
  }
  if (const Validity valid = events.fits(event.process, event.f, {}); !valid) return valid;
  std::string reply;
  if (json.contains("reply") && !write_reply(json["reply"], reply)) {
    return std::unexpected(
        "expected as \"reply\" null, an integer, a string, {\"status\": ...}, {\"error\": ...}, "
        "{\"hex\": ...} or an array of these");
  }
  if (const auto begun = events.running(event.process); begun && reply == reply::kNil) {
    std::vector<std::string_view> words;
    events.history().words(events.history().operation(*begun), words);
    if (kv::is_word(as_bytes(without_call(words).front()), "snowflk.exec")) reply = reply::kAborted;
  }
  return events.finish(event.process, event.at, event.type, reply);
}

/// `line` serves as the time of an event that has none, so that messages can tell events apart.
Validity add_event(const Json& json, u64 line, HistoryEvents& events) {
  if (!json.is_object()) return std::unexpected("expected a JSON object, one event per line");
  const Json process = json.value("process", Json{});
  if (process == "nemesis") return {};
  if (!process.is_number_unsigned()) {
    return std::unexpected("expected a whole number as \"process\"");
  }
  PlainEvent event;
  event.process = process.get<u64>();
  const Json type = json.value("type", Json{});
  const auto parsed = type.is_string() ? parse_event_type(type.get<std::string>()) : std::nullopt;
  if (!parsed) return std::unexpected("expected invoke, ok, fail or info as \"type\"");
  event.type = *parsed;
  const Json time = json.value("time", Json(static_cast<i64>(line)));
  if (!time.is_number_integer()) {
    return std::unexpected("expected whole nanoseconds as \"time\"");
  }
  event.at = Instant{time.get<i64>()};
  const Json f = json.value("f", Json{});
  if (!f.is_string()) return std::unexpected("expected the name of a command as \"f\"");
  event.f = f.get<std::string>();
  return is_plain_event(json, event.f) ? add_plain(json, event, events)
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
/// "Return": 10}: `call` receives the invocation, `end` its end.
Validity parse_operation(const Json& json, PlainEvent& call, PlainEvent& end) {
  if (!json.is_object()) return std::unexpected("expected an object with \"Input\" and \"Call\"");
  const Json input = json.value("Input", Json{});
  const std::optional<std::string> name =
      input.is_object() ? operation_name(input.value("Op", Json{})) : std::nullopt;
  if (!name) return std::unexpected("expected 0, 1, 2, get, put or append as \"Input.Op\"");
  const std::optional<std::string> key = string_in(input.value("Key", Json{}));
  if (!key || key->empty()) return std::unexpected("expected a string as \"Input.Key\"");
  for (const char* time : {"Call", "Return"}) {
    if (!json.value(time, Json{}).is_number_integer()) {
      return std::unexpected("expected a whole number as \"" + std::string{time} + "\"");
    }
  }
  const Json client = json.value("ClientId", Json(0U));
  if (!client.is_number_unsigned()) {
    return std::unexpected("expected a whole number as \"ClientId\"");
  }
  call.process = client.get<u64>();
  call.f = *name;
  call.key = *key;
  call.value = string_in(input.value("Value", Json("")));
  call.at = Instant{json["Call"].get<i64>()};
  end = call;
  end.type = EventType::ok;
  end.at = Instant{json["Return"].get<i64>()};
  const Json output = json.value("Output", Json{});
  if (*name == "get") {
    end.value = output.is_object() ? string_in(output.value("Value", Json(""))) : string_in(output);
    if (!end.value) return std::unexpected("expected {\"Value\": \"...\"} as \"Output\"");
  }
  if (end.at < call.at) return std::unexpected("expected a \"Return\" that is not before \"Call\"");
  return {};
}

std::expected<History, InputError> read_operations(const Json& array) {
  std::vector<PlainEvent> calls(array.size());
  std::vector<PlainEvent> ends(array.size());
  std::vector<OperationEvent> order;
  const auto wrong = [](std::size_t at, const std::string& what) {
    return std::unexpected(
        InputError{.line = at + 1, .what = what + " (operation " + std::to_string(at + 1) + ")"});
  };
  for (std::size_t at = 0; at < array.size(); ++at) {
    if (const Validity valid = parse_operation(array[at], calls[at], ends[at]); !valid) {
      return wrong(at, valid.error());
    }
    order.push_back({.time = calls[at].at.value, .is_return = false, .operation = at});
    order.push_back({.time = ends[at].at.value, .is_return = true, .operation = at});
  }
  std::ranges::sort(order);
  HistoryEvents events;
  // In such logs one client often stands for many goroutines. An operation that overlaps another of
  // the same client gets a process of its own.
  for (const OperationEvent& event : order) {
    PlainEvent& plain = (event.is_return ? ends : calls)[event.operation];
    if (!event.is_return && events.running(plain.process)) {
      plain.process = ends[event.operation].process = 1'000'000'000 + event.operation;
    }
    if (const Validity valid = add_plain_event(plain, events); !valid) {
      return wrong(event.operation, valid.error());
    }
  }
  return events.take();
}

std::expected<History, InputError> read_events(const Json& array) {
  HistoryEvents events;
  for (std::size_t at = 0; at < array.size(); ++at) {
    if (const Validity valid = add_event(array[at], at + 1, events); !valid) {
      return std::unexpected(InputError{
          .line = at + 1, .what = valid.error() + " (element " + std::to_string(at + 1) + ")"});
    }
  }
  return events.take();
}

u64 line_at(std::string_view text, std::size_t byte) {
  const std::string_view before = text.substr(0, std::min(byte, text.size()));
  return static_cast<u64>(std::ranges::count(before, '\n')) + 1;
}

/// The parser's message quotes the number but does not give its position.
InputError number_too_large(std::string_view text, std::string_view told) {
  const std::size_t begin = std::min(told.find('\''), told.size() - 1) + 1;
  const std::string_view number = told.substr(begin, told.rfind('\'') - begin);
  return {.line = line_at(text, text.find(number)),
          .what = "expected a number that a double can hold, found " +
                  std::string{number.substr(0, 40)}};
}

std::expected<History, InputError> read_array(std::string_view text) {
  if (too_deep(text)) return std::unexpected(InputError{1, std::string{kTooDeep}});
  Json array;
  try {
    array = Json::parse(text);
  } catch (const Json::parse_error& error) {
    return std::unexpected(InputError{.line = line_at(text, error.byte),
                                      .what = "expected a complete JSON array of operations"});
  } catch (const Json::out_of_range& error) {
    return std::unexpected(number_too_large(text, error.what()));
  }
  if (array.is_object()) array = Json::array({array});
  if (!array.empty() && array[0].is_object() && array[0].contains("Input")) {
    return read_operations(array);
  }
  return read_events(array);
}

}  // namespace

std::expected<History, InputError> read_json(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin != std::string_view::npos && text[begin] == '[') return read_array(text);
  HistoryEvents events;
  Json operations = Json::array();
  u64 line = 0;
  while (!text.empty()) {
    line += 1;
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view row = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (row.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    if (too_deep(row)) return std::unexpected(InputError{line, std::string{kTooDeep}});
    Json json = Json::parse(row, nullptr, /*allow_exceptions=*/false);
    if (json.is_object() && json.contains("Input")) {
      operations.push_back(std::move(json));
    } else if (const Validity valid = add_event(json, line, events); !valid) {
      return std::unexpected(InputError{.line = line, .what = valid.error()});
    }
    if (!operations.empty() && !events.history().operations().empty()) {
      return std::unexpected(
          InputError{.line = line, .what = "expected events or Porcupine's operations, not both"});
    }
  }
  return operations.empty() ? events.take() : read_operations(operations);
}

}  // namespace snowflk::sim
