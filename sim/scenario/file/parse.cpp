// Parses a JSON file into a Scenario. forms.cpp defines the schema of each value. This file checks
// constraints that span several values; steps.cpp does the same within a step.
#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "core/wire/number.hpp"
#include "sim/scenario/deviations.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/scope_keys.hpp"
#include "sim/scenario/file/steps.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim::scenario {
namespace {

// Parses the key "start": each node's initial term, vote and log.

u32 initial_node_number(const Value& value) { return *parse_node_id(print(node_ref(value))); }

StartingLog starting_log(const Value& state) {
  StartingLog log;
  for (const Value* term : items_of(state.find("log"))) {
    log.entry_terms.push_back(Term{static_cast<u64>(term->integer)});
  }
  const Term last = log.entry_terms.empty() ? Term{} : log.entry_terms.back();
  log.term = {number_member(state, "term", last.value)};
  if (const Value* vote = state.find("vote")) log.voted_for = NodeId{initial_node_number(*vote)};
  if (const Value* members = state.find("members")) {
    for (std::size_t i = 0; i < members->items.size(); ++i) {
      const i64 index = wire::parse_integer(members->keys[i]).value_or(0);
      log.members[static_cast<u64>(index)] = members->items[i].text;
    }
  }
  const u64 default_commit =
      number_member<u64>(state, "snapshot", state.find("learners") != nullptr ? 1 : 0);
  log.commit_index = {number_member<u64>(state, "commit", default_commit)};
  return log;
}

/// Makes entry 1 a configuration with these learners. Returns an error message, or "".
std::string_view add_learners(const Value& learners, u64 initial_members, StartingLog& log) {
  if (log.entry_terms.empty()) {
    return "\"learners\" turns entry 1 into a configuration entry, so \"log\" must not be empty";
  }
  if (log.members.contains(1)) {
    return "\"learners\" and \"members\" both set the configuration in entry 1";
  }
  const auto number = [](const Value& item) { return u64{initial_node_number(item)}; };
  if (std::ranges::any_of(learners.items, [&](u64 id) { return id > initial_members; }, number)) {
    return "only an initial member can be a learner at the start";
  }
  std::string voter_names;
  std::string learner_names;
  for (u64 id = 1; id <= initial_members; ++id) {
    (std::ranges::count(learners.items, id, number) != 0 ? learner_names : voter_names) +=
        fmt::format(" n{}", id);
  }
  if (voter_names.empty()) return "a cluster needs at least one voter";
  log.members[1] =
      "voters" + voter_names + (learner_names.empty() ? "" : ", learners" + learner_names);
  return {};
}

/// REQUIRES: `file` matches the scenario schema, and scenario.nodes is set.
std::optional<ParseError> read_initial_logs(const Value& file, Scenario& scenario) {
  const Value* start = file.find("start");
  if (start == nullptr) return std::nullopt;
  const Value* members_option = file.find("node", "initial_members");
  const u64 configured_count =
      members_option == nullptr ? 0 : static_cast<u64>(members_option->integer);
  const u64 initial_members =
      configured_count == 0 ? scenario.nodes : std::min<u64>(configured_count, scenario.nodes);
  scenario.start.resize(scenario.nodes);
  for (std::size_t at = 0; at < start->items.size(); ++at) {
    const u32 node = *parse_node_id(start->keys[at]);
    const Value& state = start->items[at];
    const std::string path = "$.start." + start->keys[at];
    StartingLog& log = scenario.start[node - 1] = starting_log(state);
    if (const Value* learners = state.find("learners")) {
      const std::string reason{add_learners(*learners, initial_members, log)};
      if (!reason.empty()) return ParseError{learners->line, path + ".learners", reason};
    }
    const Value* snapshot = state.find("snapshot");
    if (snapshot == nullptr) continue;
    Step& step = scenario.initial_snapshot_steps.emplace_back(Verb::compact);
    step.nodes.push_back({.number = node, .name = {}});
    const auto up_to = static_cast<u64>(snapshot->integer);
    step.args<CompactArgs>().up_to = up_to;
    step.path = path + ".snapshot";
    step.line = snapshot->line;
    if (up_to > std::min<u64>(log.commit_index.value, log.entry_terms.size())) {
      return ParseError{step.line, step.path, "expected the index of a committed entry of \"log\""};
    }
  }
  return std::nullopt;
}

/// Rejects an initial state in which nodes that lack a committed entry could elect a leader.
/// Lenient scenarios and scripts with manually scheduled timers are exempt.
std::optional<ParseError> validate_initial_commits(const Scenario& scenario, u32 initial_members) {
  if (scenario.lenient || std::ranges::count(scenario.manual_scheduling, "timers") != 0) {
    return {};
  }
  for (std::size_t at = 0; at < scenario.start.size(); ++at) {
    const StartingLog& log = scenario.start[at];
    const u64 index = log.commit_index.value;
    if (index == 0) continue;
    // A node without a configuration entry treats the initial members as the voters.
    const auto lacks_entry = [&](const StartingLog& other) {
      return other.members.empty() && (other.entry_terms.size() < index ||
                                       other.entry_terms[index - 1] != log.entry_terms[index - 1]);
    };
    if (std::ranges::count_if(std::span{scenario.start}.first(initial_members), lacks_entry) >
        i64{initial_members / 2}) {
      return ParseError{scenario.file.find("start")->line, fmt::format("$.start.{}", at + 1),
                        fmt::format("entry {} is committed on this node, but a majority of nodes "
                                    "lacks it: add it to their logs",
                                    index)};
    }
  }
  return std::nullopt;
}

constexpr u64 kHashKey = 0x7363656e6172696fULL;

/// The schema has the limit of the engine, and most systems have a lower one.
std::optional<ParseError> validate_cluster_sizes(const Value& file, const System& system) {
  for (const std::string key : {"nodes", "nodes_min", "nodes_max"}) {
    const Value* const size = file.find(key);
    if (size == nullptr) continue;
    if (auto error = check(*size, integer_shape(1, system.traits.nodes_max), "$." + key, {})) {
      return error;
    }
  }
  return std::nullopt;
}

/// Checks all members except "script" and "expect". Those two use names that the script defines, so
/// they are checked later.
std::optional<ParseError> validate_top_level(const Value& file, Names& names) {
  if (file.kind != ValueKind::object) return check(file, scenario_schema(), "$", names);
  const Value* nodes = file.find("nodes");
  const bool has_node_count = nodes != nullptr && nodes->kind == ValueKind::integer &&
                              nodes->integer >= 1 && nodes->integer <= kHostsMax;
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
  const bool lacks_format = !has_any_key(*file, {"format", "form", "release"});
  if (auto failure = migrate(*file, user_code)) return std::unexpected(*failure);
  if (auto failure = expand_padded_strings(*file)) return std::unexpected(*failure);
  Names names;
  Scenario scenario;
  scenario.type = names.type = &type;
  scenario.user_code = user_code;
  names.has_own_commands = system_of(user_code).traits.has_own_commands;
  scenario.lacks_format = lacks_format;
  scenario.mode = scenario.system().traits.fixed_mode.value_or(scenario.mode);
  names.custom_message_names = custom_message_names(user_code);
  if (auto failure = validate_cluster_sizes(*file, scenario.system())) {
    return std::unexpected(*failure);
  }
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
