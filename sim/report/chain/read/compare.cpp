#include "sim/report/chain/read/compare.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/quantity.hpp"
#include "sim/report/chain/chain_file.hpp"

namespace snowflk::sim::chain {
namespace {

using Json = nlohmann::ordered_json;  // keeps key order, to find a line's first difference

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    lines.push_back(text.substr(0, end));
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
  }
  return lines;
}

/// Expands a one-letter JSON key to a readable name. Other keys are returned unchanged.
std::string_view long_key_name(std::string_view key) {
  constexpr std::pair<std::string_view, std::string_view> kLongKeyNames[] = {
      {"c", "cause"},
      {"t", "time"},
      {"n", "node"},
      {"k", "kind"},
      {"m", "message"},
      {"b", "bytes"},
      {"e", "effects: events"},
      {"s", "effects: sends"},
      {"x", "effects: disk"},
      {"r", "effects: replies"},
      {"q", "effects: reads"},
      {"h", "effects: halt"},
      {"w", "effects: deadline"}};
  const auto* found =
      std::ranges::find(kLongKeyNames, key, [](const auto& row) { return row.first; });
  return found == std::end(kLongKeyNames) ? key : found->second;
}

std::string short_text(const Json& value) {
  constexpr std::size_t kValueCharsShownMax = 60;
  std::string text = value.is_string() ? value.get<std::string>() : value.dump();
  if (text.size() > kValueCharsShownMax) text = text.substr(0, kValueCharsShownMax) + "...";
  return text;
}

/// "[0] append_entries" if the element names its kind, else "[0]".
std::string element_name(const Json& element, std::size_t index) {
  for (const char* key : {"k", "m"}) {
    if (!element.contains(key) || !element[key].is_string()) continue;
    return fmt::format("[{}] {}", index, element[key].get<std::string>());
  }
  return fmt::format("[{}]", index);
}

/// A member or array element whose value differs between two JSON documents.
struct JsonMismatch {
  std::string name;
  const Json* a = nullptr;  // null: this side has no such value
  const Json* b = nullptr;
};

std::optional<JsonMismatch> first_unequal_member(const Json& a, const Json& b) {
  for (const auto& [key, in_a] : a.items()) {
    const auto in_b = b.find(key);
    if (in_b == b.end()) return JsonMismatch{.name = key, .a = &in_a, .b = nullptr};
    if (in_a != *in_b) return JsonMismatch{.name = key, .a = &in_a, .b = &*in_b};
  }
  for (const auto& [key, in_b] : b.items()) {
    if (!a.contains(key)) return JsonMismatch{.name = key, .a = nullptr, .b = &in_b};
  }
  return std::nullopt;
}

std::optional<JsonMismatch> first_unequal_element(const Json& a, const Json& b) {
  for (std::size_t at = 0; at < std::max(a.size(), b.size()); ++at) {
    const Json* in_a = at < a.size() ? &a[at] : nullptr;
    const Json* in_b = at < b.size() ? &b[at] : nullptr;
    if (in_a != nullptr && in_b != nullptr && *in_a == *in_b) continue;
    return JsonMismatch{
        .name = element_name(at < a.size() ? a[at] : b[at], at), .a = in_a, .b = in_b};
  }
  return std::nullopt;
}

/// Descends to the first field in which the two lines differ.
Difference first_differing_field(const Json& a, const Json& b) {
  Difference difference;
  JsonMismatch current{.name = {}, .a = &a, .b = &b};
  while (current.a != nullptr && current.b != nullptr) {
    std::optional<JsonMismatch> next;
    if (current.a->is_object() && current.b->is_object()) {
      next = first_unequal_member(*current.a, *current.b);
      if (next && current.a != &a) difference.field += '.';
      if (next) difference.field += long_key_name(next->name);
    } else if (current.a->is_array() && current.b->is_array()) {
      next = first_unequal_element(*current.a, *current.b);
      if (next) difference.field += next->name;
    }
    if (!next) break;
    current = *next;
  }
  difference.a = current.a == nullptr ? "nothing" : short_text(*current.a);
  difference.b = current.b == nullptr ? "nothing" : short_text(*current.b);
  return difference;
}

/// Returns `a` without the members that `b` lacks, at any depth. Keys are sorted, because different
/// builds may list them in different orders.
Json common_part(const Json& a, const Json& b) {
  if (!a.is_object() || !b.is_object()) return a;
  std::set<std::string> keys;
  for (const auto& [key, value] : a.items()) {
    if (b.contains(key)) keys.insert(key);
  }
  Json common = Json::object();
  for (const std::string& key : keys) common[key] = common_part(a.at(key), b.at(key));
  return common;
}

/// Describes the event on `line`, including the message type if it is a delivery.
std::string describe(std::string_view line) {
  std::string text = trace_file::describe_event(line);
  const Json object = Json::parse(line, nullptr, false);
  if (object.is_object() && object.contains("m") && object["m"].is_string()) {
    text += " " + object["m"].get<std::string>();
  }
  return text;
}

std::optional<u64> event_of(std::string_view line) {
  const Json object = Json::parse(line, nullptr, false);
  const auto id = object.find("i");
  if (id == object.end() || !id->is_number_unsigned()) return std::nullopt;
  return id->get<u64>();
}

/// The lines that hold full events: all lines of a trace, or the window of a chain file.
std::vector<std::string_view> events_of(const RunFile& run_file) {
  std::vector<std::string_view> events = run_file.lines;
  if (run_file.is_chain) {
    std::erase_if(events, [](std::string_view line) {
      const auto parsed = parse_line(line);
      return !parsed || !parsed->has_full_event;
    });
  }
  return events;
}

Difference length_mismatch(std::string_view line, bool a_is_longer) {
  const std::string what = describe(line);
  return Difference{.event = event_of(line).value_or(0),
                    .what = what,
                    .field = "the run",
                    .a = a_is_longer ? "continues" : "has ended",
                    .b = a_is_longer ? "has ended" : "continues",
                    .state_only = false};
}

}  // namespace

std::expected<RunFile, std::string> parse_run_file(std::string_view text) {
  RunFile run_file;
  run_file.lines = lines_of(text);
  if (run_file.lines.empty()) return std::unexpected("the file is empty");
  run_file.header = run_file.lines.front();
  auto identity = trace_file::parse_header(run_file.header, kSchema);
  run_file.is_chain = identity.has_value();
  if (!identity) identity = trace_file::parse_header(run_file.header);
  if (!identity) {
    return std::unexpected(fmt::format("neither a chain file nor a trace: {}", identity.error()));
  }
  run_file.identity = *std::move(identity);
  run_file.lines.erase(run_file.lines.begin());
  if (!run_file.lines.empty()) {
    run_file.trace_footer = trace_file::parse_footer(run_file.lines.back());
    if (run_file.trace_footer) run_file.lines.pop_back();
  }
  // An interrupted run may have left a partial last line.
  const bool may_be_truncated =
      !run_file.is_chain && !run_file.trace_footer && !run_file.lines.empty();
  if (may_be_truncated && !event_of(run_file.lines.back())) run_file.lines.pop_back();
  for (std::size_t at = 0; run_file.is_chain && at < run_file.lines.size(); ++at) {
    const bool is_last = at + 1 == run_file.lines.size() && !run_file.trace_footer;
    if (parse_line(run_file.lines[at])) continue;
    if (!is_last) return std::unexpected(fmt::format("line {} is not a valid checkpoint", at + 2));
    run_file.lines.pop_back();
  }
  return run_file;
}

std::optional<std::string> incomparable_reason(const RunFile& a, const RunFile& b) {
  if (a.is_chain != b.is_chain) return "one is a chain file, the other a trace";
  if (a.identity.scenario_hash != b.identity.scenario_hash) {
    return fmt::format("the runs have different scenarios: {} (hash {:016x}) and {} (hash {:016x})",
                       a.identity.scenario, a.identity.scenario_hash, b.identity.scenario,
                       b.identity.scenario_hash);
  }
  if (a.identity.seed != b.identity.seed) {
    return fmt::format("the runs have different seeds: {} and {}", a.identity.seed,
                       b.identity.seed);
  }
  const auto options_of = [](std::string_view header) {
    return Json::parse(header, nullptr, false).value("options", Json{});
  };
  // Builds may differ in which options exist, so compare only those that both have.
  const Json in_a = options_of(a.header);
  const Json in_b = options_of(b.header);
  const Difference options =
      first_differing_field(common_part(in_a, in_b), common_part(in_b, in_a));
  if (options.field.empty()) return std::nullopt;
  return fmt::format("the generated options differ: {} {} and {}", options.field, options.a,
                     options.b);
}

std::optional<Divergence> find_divergence(const RunFile& a, const RunFile& b,
                                          CompareMode compare_mode) {
  const auto are_equal = [&](const ChainLine& in_a, const ChainLine& in_b) {
    return in_a.event == in_b.event && in_a.digest == in_b.digest &&
           (compare_mode == CompareMode::effects || in_a.state == in_b.state);
  };
  u64 equal_up_to = 0;
  for (std::size_t at = 0; at < std::max(a.lines.size(), b.lines.size()); ++at) {
    const auto in_a = at < a.lines.size() ? parse_line(a.lines[at]) : std::nullopt;
    const auto in_b = at < b.lines.size() ? parse_line(b.lines[at]) : std::nullopt;
    if (in_a && in_b && are_equal(*in_a, *in_b)) {
      equal_up_to = in_a->event;
      continue;
    }
    Divergence divergence;
    divergence.window.first = equal_up_to + 1;
    divergence.window.last = std::max(in_a ? in_a->event : 0, in_b ? in_b->event : 0);
    // One run was cut short before its next checkpoint: the difference is somewhere before that.
    if (!in_a || !in_b) divergence.window.last = equal_up_to + kEventsPerCheckpoint;
    // A script may change the state after the last event. Then two checkpoints name the same event.
    divergence.window.first = std::min(divergence.window.first, divergence.window.last);
    divergence.effects = !in_a || !in_b || in_a->digest != in_b->digest;
    return divergence;
  }
  return std::nullopt;
}

u64 count_events(const RunFile& run_file) { return events_of(run_file).size(); }

std::optional<Difference> difference_of(const RunFile& a, const RunFile& b,
                                        CompareMode compare_mode) {
  const std::vector<std::string_view> in_a = events_of(a);
  const std::vector<std::string_view> in_b = events_of(b);
  for (std::size_t at = 0; at < std::max(in_a.size(), in_b.size()); ++at) {
    if (at >= in_b.size()) return length_mismatch(in_a[at], true);
    if (at >= in_a.size()) return length_mismatch(in_b[at], false);
    if (in_a[at] == in_b[at]) continue;
    Json line_a = Json::parse(in_a[at], nullptr, false);
    Json line_b = Json::parse(in_b[at], nullptr, false);
    if (line_a.is_object() && line_b.is_object()) {
      for (Json* line : {&line_a, &line_b}) {
        line->erase("g");  // Up to release 0.4, each full event had this empty list.
        if (compare_mode == CompareMode::effects) line->erase("state");
      }
      if (line_a == line_b) continue;
    }
    Difference difference = first_differing_field(line_a, line_b);
    difference.event = event_of(in_a[at]).value_or(0);
    difference.what = describe(in_a[at]);
    difference.state_only = difference.field == "state";
    return difference;
  }
  return std::nullopt;
}

std::string print(const Difference& difference) {
  return fmt::format("{}: {} {} <> {}", difference.what, difference.field, difference.a,
                     difference.b);
}

// Reads a line of a chain file.

std::optional<ChainLine> parse_line(std::string_view text) {
  const nlohmann::json object = nlohmann::json::parse(text, nullptr, false);
  if (!object.is_object()) return std::nullopt;
  const auto event = object.find("i");
  const auto at = object.find("t");
  const auto digest = object.find("d");
  const auto state = object.find("state");
  const auto end = object.end();
  const bool has_full_event = object.contains("k");
  if (event == end || at == end || digest == end || (state == end && !has_full_event)) {
    return std::nullopt;
  }
  if (!event->is_number_unsigned() || !at->is_number_integer() || !digest->is_string()) {
    return std::nullopt;
  }
  if (state != end && !state->is_string()) return std::nullopt;
  return ChainLine{.event = event->get<u64>(),
                   .at = at->get<i64>(),
                   .digest = digest->get<std::string>(),
                   .state = state == end ? std::string{} : state->get<std::string>(),
                   .has_full_event = has_full_event};
}

}  // namespace snowflk::sim::chain
