// Parses a JSON file into a Scenario. forms.cpp defines the schema of each value. This file checks
// constraints that span several values; parse_step.cpp does the same within a step.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "sim/scenario/deviations.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/parse_start.hpp"
#include "sim/scenario/file/parse_step.hpp"
#include "sim/scenario/file/scope_keys.hpp"
#include "sim/scenario/syntax/padded.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim::scenario {
namespace {

constexpr u64 kHashKey = 0x7363656e6172696fULL;

/// Checks all members except "script" and "expect". Those two use names that the script defines, so
/// they are checked later.
std::optional<ParseError> validate_top_level(const Value& file, Names& names) {
  if (file.kind != ValueKind::object) return check(file, scenario_schema(), "$", names);
  const Value* nodes = file.find("nodes");
  const bool has_node_count = nodes != nullptr && nodes->kind == ValueKind::integer &&
                              nodes->integer >= 1 && nodes->integer <= 9;
  names.nodes = has_node_count ? static_cast<u32>(nodes->integer) : 3;
  Value top_level = file;
  top_level.erase("script");
  top_level.erase("expect");
  Names initial_names = names;
  initial_names.is_initial_state = true;
  return check(top_level, scenario_schema(), "$", initial_names);
}

void read_versions(const Value& file, Scenario& scenario) {
  const Value* versions = file.find("versions");
  if (versions == nullptr) return;
  scenario.versions.resize(scenario.nodes, wire::kProtocolVersion);
  for (std::size_t at = 0; at < versions->items.size(); ++at) {
    const u32 node = *parse_node_id(versions->keys[at]);
    scenario.versions[node - 1] = static_cast<u16>(versions->items[at].integer);
  }
}

void read_top_level(const Value& file, Scenario& scenario) {
  scenario.story = text_member(file, "story");
  scenario.nodes = number_member(file, "nodes", scenario.nodes);
  scenario.seed = number_member(file, "seed", scenario.seed);
  scenario.swarm = bool_member(file, "swarm", false);
  scenario.property = text_member(file, "property");
  scenario.verdict = enum_named<ViolationKind>(text_member(file, "verdict"));
  scenario.mode = enum_named<Mode>(text_member(file, "mode")).value_or(scenario.mode);
  scenario.heal = bool_member(file, "heal", true);
  scenario.lenient = bool_member(file, "lenient", false);
  scenario.recorded = bool_member(file, "recorded", false);
  scenario.quiesce_after_steps = bool_member(file, "quiesce_after_steps", false);
  scenario.held_disk_op_is_in_flight = bool_member(file, "in_flight", false);
  for (const Value* word : items_of(file.find("manual"))) {
    scenario.manual_scheduling.push_back(word->text);
  }
  read_versions(file, scenario);
}

/// The first step or expectation that the system under test does not support.
std::optional<ParseError> find_unsupported_feature(const Scenario& scenario) {
  const System& system = scenario.system();
  std::optional<ParseError> first_error;
  const auto record_error = [&](const auto& part, const std::string& reason) {
    if (first_error || reason.empty()) return;
    first_error = ParseError{.line = part.line, .path = part.path, .text = reason};
  };
  for (const Step& step : scenario.initial_snapshot_steps) {
    record_error(step, system.scripts->unsupported_key("snapshot"));
  }
  for (const Step& step : scenario.script) {
    record_error(step, system.scripts->unsupported_step(step, scenario.user_code));
    for (const ScenarioExpectation& expectation : step.expectations()) {
      record_error(expectation, system.scripts->unsupported_expectation(expectation));
    }
  }
  for (const ScenarioExpectation& expectation : scenario.expect) {
    record_error(expectation, system.scripts->unsupported_expectation(expectation));
  }
  return first_error;
}

/// Checks that "swarm" and "mode" fit together.
std::optional<ParseError> validate_mode(const Value& file, const Scenario& scenario) {
  const std::optional<Mode> required_mode = scenario.system().traits.fixed_mode;
  if (required_mode && scenario.mode != *required_mode) {
    return error_at_key(file, "mode",
                        scenario.user_code->name + " runs only in the mode \"protocol\"");
  }
  if (file.find("mode") == nullptr || scenario.swarm || required_mode) return std::nullopt;
  return error_at_key(file, "mode", R"("mode" needs "swarm": true)");
}

std::optional<ParseError> read_script(const Value& file, Names& names, Scenario& scenario) {
  const Value* script = file.find("script");
  if (script == nullptr) return std::nullopt;
  if (script->kind != ValueKind::list) {
    return error_at_key(file, "script",
                        fmt::format("expected a list, found {}", name_of(script->kind)));
  }
  for (std::size_t at = 0; at < script->items.size(); ++at) {
    auto step = parse_step(script->items[at], fmt::format("$.script[{}]", at), names);
    if (!step) return step.error();
    scenario.script.push_back(*std::move(step));
  }
  return std::nullopt;
}

std::optional<ParseError> read_expectations(const Value& file, const Names& names,
                                            Scenario& scenario) {
  const Value* expect = file.find("expect");
  if (expect == nullptr) return std::nullopt;
  if (auto failure = check(*expect, expect_schema(), "$.expect", names)) return failure;
  scenario.expect = parse_expectations(*expect, "$.expect");
  resolve_node_ids(scenario.expect, names);
  return std::nullopt;
}

// Finds the line that caused the validation error `reason`, by validating each initial log and each
// option group on its own.
ParseError locate_option_error(const Scenario& scenario, const WorldOptions& options,
                               std::string reason) {
  const Value& file = scenario.file;
  const Value* start = file.find("start");
  for (std::size_t at = 0; start != nullptr && at < start->items.size(); ++at) {
    const u32 node = *parse_node_id(start->keys[at]);
    if (!validate_starting_log(scenario.start[node - 1], scenario.nodes)) continue;
    return ParseError{.line = start->items[at].line,
                      .path = fmt::format("$.start.{}", start->keys[at]),
                      .text = std::move(reason)};
  }
  if (start != nullptr && starting_log_conflict(options)) {
    return error_at_key(file, "start", reason);
  }
  const auto is_group_invalid = [&](auto group) {
    WorldOptions single_group;
    single_group.nodes = options.nodes;
    single_group.system = options.system;
    single_group.user_code = options.user_code;
    single_group.*group = options.*group;
    return invalid(single_group).has_value();
  };
  for (const auto& [name, failure] :
       {std::pair{"network", is_group_invalid(&WorldOptions::network)},
        std::pair{"disk", is_group_invalid(&WorldOptions::disk)},
        std::pair{"clock", is_group_invalid(&WorldOptions::clock)},
        std::pair{"faults", is_group_invalid(&WorldOptions::faults)},
        std::pair{"workload", is_group_invalid(&WorldOptions::workload)},
        std::pair{"node", is_group_invalid(&WorldOptions::node)}}) {
    if (failure && file.find(name) != nullptr) return error_at_key(file, name, std::move(reason));
  }
  return ParseError{.line = file.line, .path = "$", .text = std::move(reason)};
}

std::optional<ParseError> validate_compaction(const Scenario& scenario,
                                              const WorldOptions& options) {
  if (options.node.compacts_on_request) return std::nullopt;
  for (const auto* steps : {&scenario.initial_snapshot_steps, &scenario.script}) {
    for (const Step& step : *steps) {
      if (step.verb != Verb::compact || step.args<CompactArgs>().up_to == 0) continue;
      return ParseError{
          .line = step.line,
          .path = step.path,
          .text =
              "compacting up to a given entry requires \"node\": {\"compacts_on_request\": true}"};
    }
  }
  return std::nullopt;
}

}  // namespace

u64 hash_of_text(std::string_view bytes) { return hash64(as_bytes(bytes), kHashKey); }

std::expected<Scenario, ParseError> parse(std::string_view bytes, const machine::Type& type,
                                          const AnyProtocol* user_code) {
  auto file = parse_json(bytes);
  if (!file) return std::unexpected(file.error());
  if (auto failure = migrate(*file, user_code)) return std::unexpected(*failure);
  if (auto failure = expand_padded_strings(*file)) return std::unexpected(*failure);
  Names names;
  Scenario scenario;
  scenario.type = names.type = &type;
  scenario.user_code = user_code;
  scenario.mode = scenario.system().traits.fixed_mode.value_or(scenario.mode);
  names.custom_message_names = custom_message_names(user_code);
  if (auto failure = validate_top_level(*file, names)) return std::unexpected(*failure);
  read_top_level(*file, scenario);
  if (auto failure = read_scope_keys(*file, scenario)) return std::unexpected(*failure);
  if (auto failure = read_initial_logs(*file, scenario)) return std::unexpected(*failure);
  if (auto failure = validate_mode(*file, scenario)) return std::unexpected(*failure);
  if (!scenario.property.empty() && !scenario.verdict) {
    return std::unexpected(
        error_at_key(*file, "property",
                     "\"property\" needs \"verdict\": a run that passes violates no property"));
  }
  auto deviations = parse_deviations(*file);
  if (!deviations) return std::unexpected(deviations.error());
  scenario.deviations = *std::move(deviations);
  if (auto failure = read_script(*file, names, scenario)) return std::unexpected(*failure);
  if (auto failure = read_expectations(*file, names, scenario)) return std::unexpected(*failure);
  if (auto failure = find_unsupported_feature(scenario)) return std::unexpected(*failure);
  scenario.file = *std::move(file);
  scenario.hash = hash_of_text(bytes);
  const WorldOptions options = options_of(scenario, fault_free_options(scenario));
  if (auto reason = invalid(options)) {
    return std::unexpected(locate_option_error(scenario, options, *std::move(reason)));
  }
  if (auto failure = validate_compaction(scenario, options)) return std::unexpected(*failure);
  if (auto failure = validate_initial_commits(scenario, initial_member_count(options))) {
    return std::unexpected(*failure);
  }
  return scenario;
}

}  // namespace snowflk::sim::scenario
