// Reads histories of Jepsen and Knossos as EDN maps. The other forms turn their events or values
// into EDN, so that all forms mean the same.
#include "sim/history/model.hpp"
#include "sim/history/read/edn.hpp"
#include "sim/history/read/history_events.hpp"

namespace snowflk::sim {
namespace {

std::optional<i64> number_of(const Edn* edn) {
  if (edn == nullptr || edn->kind != Edn::Kind::number) return std::nullopt;
  return parse_integer(edn->text);
}

bool is_scalar(const Edn& edn) {
  return edn.kind != Edn::Kind::sequence && edn.kind != Edn::Kind::map;
}

bool is_pair(const Edn& edn) { return edn.kind == Edn::Kind::sequence && edn.items.size() == 2; }

/// nil means no value; numbers, strings and symbols become their text.
std::expected<std::optional<std::string>, std::string> scalar_of(const Edn& edn) {
  if (edn.kind == Edn::Kind::nil) return std::nullopt;
  if (!is_scalar(edn)) return std::unexpected("expected nil, a number or a string as a value");
  return edn.text;
}

/// Whether the value is the [old new] of a cas.
bool is_exchange(const Edn& value, const PlainEvent& event) {
  return event.f == "cas" && is_pair(value) && is_scalar(value.items[1]);
}

/// Whether the value is [key value], as jepsen.independent writes it.
bool names_key(const Edn& value, const PlainEvent& event) {
  return event.key == kRegisterKey && is_pair(value) && is_scalar(value.items[0]);
}

/// [[:w x 1] [:r y nil]], or [key [[:w x 1] ...]] for registers that belong to an independent key.
Validity set_steps(const Edn& whole, PlainEvent& event) {
  const bool keyed = names_key(whole, event);
  const Edn& steps = keyed ? whole.items[1] : whole;
  const std::string prefix = keyed ? whole.items[0].text + "/" : "";
  const auto wrong = [] {
    return std::unexpected("expected [[:r key value] [:w key value] ...] as :value of txn");
  };
  if (steps.kind != Edn::Kind::sequence || steps.items.empty()) return wrong();
  for (const Edn& step : steps.items) {
    if (step.kind != Edn::Kind::sequence || step.items.size() != 3) return wrong();
    const std::string& kind = step.items[0].text;
    const auto value = scalar_of(step.items[2]);
    const bool writes = kind == "w" || kind == "write";
    const bool reads = kind == "r" || kind == "read";
    if ((!writes && !reads) || !is_scalar(step.items[1]) || !value) return wrong();
    event.steps.push_back({.writes = writes, .key = prefix + step.items[1].text, .value = *value});
  }
  return {};
}

/// Sets `value` and `old_value` of `event`, and its key if the value is [key value].
Validity set_value(const Edn& whole, PlainEvent& event) {
  if (event.f == "txn") return set_steps(whole, event);
  const bool keyed = !is_exchange(whole, event) && names_key(whole, event);
  if (keyed) event.key = whole.items[0].text;
  const Edn& value = keyed ? whole.items[1] : whole;
  if (is_exchange(value, event)) {
    const auto old_value = scalar_of(value.items[0]);
    const auto new_value = scalar_of(value.items[1]);
    if (!old_value || !new_value) return std::unexpected("expected [old new] as :value of cas");
    event.old_value = *old_value;
    event.value = *new_value;
    return {};
  }
  const auto scalar = scalar_of(value);
  if (!scalar) return std::unexpected(scalar.error());
  event.value = *scalar;
  return {};
}

}  // namespace

Validity set_event_value(const Edn& value, PlainEvent& event) {
  const Validity valid = set_value(value, event);
  // A failed or unknown operation needs no value, and Jepsen sometimes gives it a different one.
  return event.type == EventType::invoke || event.type == EventType::ok ? valid : Validity{};
}

Validity add_edn_event(const Edn& edn, HistoryEvents& events, SkippedLines& skipped) {
  if (edn.kind != Edn::Kind::map) return std::unexpected("expected a map {:process ...}");
  const Edn* process = edn.find("process");
  if (process != nullptr && process->kind == Edn::Kind::keyword) {
    if (process->text != "nemesis") skipped.add(edn.line);
    return {};
  }
  const std::optional<i64> number = number_of(process);
  if (!number || *number < 0) return std::unexpected("expected a whole number as :process");
  const Edn* type = edn.find("type");
  const auto parsed = type != nullptr ? parse_event_type(type->text) : std::nullopt;
  if (!parsed) return std::unexpected("expected :invoke, :ok, :fail or :info as :type");
  const Edn* f = edn.find("f");
  if (f == nullptr || !is_scalar(*f)) return std::unexpected("expected :read, :write ... as :f");

  PlainEvent event;
  event.process = static_cast<u64>(*number);
  event.type = *parsed;
  event.f = f->text;
  event.at = Instant{number_of(edn.find("time")).value_or(static_cast<i64>(edn.line))};
  event.key = kRegisterKey;
  if (const Edn* key = edn.find("key"); key != nullptr) {
    if (!is_scalar(*key)) return std::unexpected("expected a string or a number as :key");
    event.key = key->text;
  }
  if (const Edn* value = edn.find("value"); value != nullptr) {
    if (const Validity valid = set_event_value(*value, event); !valid) return valid;
  }
  return add_plain_event(event, events);
}

std::expected<History, InputError> read_edn(std::string_view text, SkippedLines& skipped) {
  EdnReader reader{text};
  HistoryEvents events;
  while (reader.more()) {
    const auto form = reader.next();
    if (!form) return std::unexpected(form.error());
    // Either one map per event, or one vector with all events.
    const bool all = form->kind == Edn::Kind::sequence;
    const std::span<const Edn> some = all ? std::span{form->items} : std::span{&*form, 1};
    for (const Edn& edn : some) {
      const Validity valid = add_edn_event(edn, events, skipped);
      if (!valid) return std::unexpected(InputError{.line = edn.line, .what = valid.error()});
    }
  }
  return events.take();
}

}  // namespace snowflk::sim
