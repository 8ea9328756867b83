// Reads Jepsen and Knossos histories given as EDN maps. The other readers convert their events or
// values to EDN, so that all formats have the same semantics.
#include <algorithm>

#include "sim/checkers/history/model.hpp"
#include "sim/checkers/history/read/edn.hpp"
#include "sim/checkers/history/read/history_events.hpp"

namespace snowflk::sim {
namespace {

std::optional<i64> number_of(const Edn* edn) {
  if (edn == nullptr || edn->kind != Edn::Kind::number) return std::nullopt;
  return parse_integer(edn->text);
}

bool is_scalar(const Edn& edn) {
  return edn.kind != Edn::Kind::sequence && edn.kind != Edn::Kind::set &&
         edn.kind != Edn::Kind::map;
}

bool is_pair(const Edn& edn) { return edn.kind == Edn::Kind::sequence && edn.items.size() == 2; }

/// nil means no value. What is appended is text, whatever its type.
std::expected<std::optional<std::string>, std::string> scalar_of(const Edn& edn,
                                                                 const ParsedEvent& event,
                                                                 HistoryEvents& events) {
  if (edn.kind == Edn::Kind::nil) return std::nullopt;
  if (!is_scalar(edn)) return std::unexpected("expected nil, a number or a string as a value");
  const bool is_ignored = event.type == EventType::fail || event.type == EventType::info;
  return is_ignored || event.f == "append" ? edn.text : events.value_text(edn);
}

/// Whether the value is the [old new] of a cas.
bool is_cas_pair(const Edn& value, const ParsedEvent& event) {
  return event.f == "cas" && is_pair(value) && is_scalar(value.items[1]);
}

/// Whether the value is [key value], as jepsen.independent writes it.
bool is_key_value_pair(const Edn& value, const ParsedEvent& event) {
  return !event.has_key && is_pair(value) && is_scalar(value.items[0]);
}

/// Parses a transaction's micro-operations, such as [[:w x 1] [:r y nil]].
ParseStatus parse_txn_steps(const Edn& steps, ParsedEvent& event, HistoryEvents& events) {
  const auto parse_error = [] {
    return std::unexpected("expected [[:r key value] [:w key value] ...] as :value of txn");
  };
  if (steps.kind != Edn::Kind::sequence || steps.items.empty()) return parse_error();
  for (const Edn& step : steps.items) {
    if (step.kind != Edn::Kind::sequence || step.items.size() != 3) return parse_error();
    const std::string& kind = step.items[0].text;
    const auto value = scalar_of(step.items[2], event, events);
    const bool writes = kind == "w" || kind == "write";
    const bool reads = kind == "r" || kind == "read";
    if ((!writes && !reads) || !is_scalar(step.items[1]) || !value) return parse_error();
    event.steps.push_back(
        {.writes = writes, .key = events.key_text(step.items[1], event.line), .value = *value});
  }
  return {};
}

/// Sets `value` and `old_value` of `event`, and its key if the value is [key value].
ParseStatus set_value(const Edn& raw_value, ParsedEvent& event, HistoryEvents& events) {
  const bool has_embedded_key =
      !is_cas_pair(raw_value, event) && is_key_value_pair(raw_value, event);
  if (has_embedded_key) {
    event.key = events.key_text(raw_value.items[0], event.line);
    event.has_key = true;
  }
  const Edn& value = has_embedded_key ? raw_value.items[1] : raw_value;
  if (event.f == "txn") return parse_txn_steps(value, event, events);
  if (is_cas_pair(value, event)) {
    const auto old_value = scalar_of(value.items[0], event, events);
    const auto new_value = scalar_of(value.items[1], event, events);
    if (!old_value || !new_value) return std::unexpected("expected [old new] as :value of cas");
    event.old_value = *old_value;
    event.value = *new_value;
    return {};
  }
  if (event.f == "cas" && event.type == EventType::invoke) {
    return std::unexpected("expected [old new] as :value of cas");
  }
  // Some clients complete a successful cas with the value `true`.
  if (event.f == "cas" && value.text == "true") return {};
  const auto scalar = scalar_of(value, event, events);
  if (!scalar) return std::unexpected(scalar.error());
  event.value = *scalar;
  return {};
}

/// Collects unknown fields, and rejects duplicates of known ones.
ParseStatus scan_fields(const Edn& map, IgnoredFields& ignored_fields) {
  static constexpr std::string_view kKnownFields[] = {"process", "type", "f",
                                                      "time",    "key",  "value"};
  for (std::size_t at = 0; at + 1 < map.items.size(); at += 2) {
    const Edn& name = map.items[at];
    if (name.kind != Edn::Kind::keyword ||
        std::ranges::find(kKnownFields, name.text) == std::end(kKnownFields)) {
      ignored_fields.add(name.text);
    } else if (map.find(name.text) != &map.items[at + 1]) {
      return std::unexpected("expected one :" + name.text + " in an event, found two");
    }
  }
  return {};
}

void set_event_time(const Edn* time, ParsedEvent& event, ReadDiagnostics& diagnostics) {
  const std::optional<i64> number = number_of(time);
  event.at = Instant{number.value_or(static_cast<i64>(event.line))};
  event.has_time = number && *number != -1;  // Jepsen writes -1 for an unknown time.
  if (number || time == nullptr || time->kind == Edn::Kind::nil) return;
  diagnostics.warn(InputWarning::Kind::unreadable_time, event.line,
                   ":time is ignored, because it is not a 64-bit integer");
}

}  // namespace

ParseStatus set_event_value(const Edn& value, ParsedEvent& event, HistoryEvents& events) {
  event.has_value = true;
  // A failed or unknown operation needs no value, and Jepsen sometimes gives it a different one.
  const bool is_needed = event.type == EventType::invoke || event.type == EventType::ok;
  if (!is_needed && event.f == "txn") return {};
  const ParseStatus parse_status = set_value(value, event, events);
  return is_needed ? parse_status : ParseStatus{};
}

ParseStatus add_edn_event(const Edn& edn, HistoryEvents& events) {
  if (edn.kind != Edn::Kind::map) return std::unexpected("expected a map {:process ...}");
  if (events.has_workload()) return events.add_workload_event(json_of(edn), edn.line);
  ParsedEvent event;
  if (const ParseStatus parse_status = scan_fields(edn, event.ignored_fields); !parse_status) {
    return parse_status;
  }
  const Edn* type = edn.find("type");
  const Edn* process = edn.find("process");
  const Edn* f = edn.find("f");
  std::optional<i64> number = number_of(process);
  if (process != nullptr &&
      (process->kind == Edn::Kind::keyword || process->kind == Edn::Kind::string)) {
    if (process->text == "nemesis" || f == nullptr || !is_client_function(f->text)) {
      events.skip_named_process(process->text, type == nullptr || type->text == "info", edn.line);
      return {};
    }
    number = events.named_process(process->text);
  }
  if (!number || *number < 0) {
    return std::unexpected("expected a whole number or a name as :process");
  }
  const auto parsed = type != nullptr ? parse_event_type(type->text) : std::nullopt;
  if (!parsed) return std::unexpected("expected :invoke, :ok, :fail or :info as :type");
  if (f == nullptr || !is_scalar(*f)) {
    return std::unexpected("expected an operation such as :read or :write as :f");
  }

  event.line = edn.line;
  event.process = static_cast<u64>(*number);
  event.type = *parsed;
  event.f = f->text;
  set_event_time(edn.find("time"), event, events.diagnostics());
  event.key = kRegisterKey;
  if (const Edn* key = edn.find("key"); key != nullptr) {
    if (!is_scalar(*key)) return std::unexpected("expected a string or a number as :key");
    event.key = events.key_text(*key, event.line);
    event.has_key = true;
  }
  if (const Edn* value = edn.find("value"); value != nullptr) {
    if (const ParseStatus parse_status = set_event_value(*value, event, events); !parse_status) {
      return parse_status;
    }
  }
  if (const Edn* error = edn.find("error"); error != nullptr) {
    event.error = error->items.empty() ? error->text : error->items[0].text;
  }
  return add_jepsen_event(event, events);
}

std::expected<History, InputError> read_edn(std::string_view text, ReadDiagnostics& diagnostics) {
  EdnReader reader{text};
  HistoryEvents events{diagnostics};
  while (reader.has_more()) {
    const auto top_level = reader.next();
    if (!top_level) return std::unexpected(top_level.error());
    // Either one map per event, or one vector with all events.
    const bool is_event_list = top_level->kind == Edn::Kind::sequence;
    const std::span<const Edn> edn_events =
        is_event_list ? std::span{top_level->items} : std::span{&*top_level, 1};
    for (const Edn& edn : edn_events) {
      const ParseStatus parse_status = add_edn_event(edn, events);
      if (!parse_status) {
        return std::unexpected(InputError{.line = edn.line, .what = parse_status.error()});
      }
    }
  }
  return events.take();
}

}  // namespace snowflk::sim
