#include "sim/scenario/file/write.hpp"

#include <algorithm>
#include <type_traits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/scope_keys.hpp"
#include "sim/scenario/file/steps.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "sim/workload/swarm/swarm.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Builds a JSON object, keeping its members in insertion order.
class JsonObjectBuilder {
 public:
  /// `value` is JSON; if it is empty, the member is omitted.
  void add(std::string_view key, std::string_view value) {
    if (!value.empty()) members_.push_back(fmt::format("\"{}\": {}", key, value));
  }
  /// The object on one line, or `if_empty`.
  [[nodiscard]] std::string object(const char* if_empty = "{}") const {
    return members_.empty() ? if_empty : fmt::format("{{{}}}", fmt::join(members_, ", "));
  }
  /// The object as a file, with a line for each member.
  [[nodiscard]] std::string document() const {
    return fmt::format("{{\n  {}\n}}\n", fmt::join(members_, ",\n  "));
  }

 private:
  std::vector<std::string> members_;
};

template <class Member>
std::string value_text(std::string_view field, const Member& member) {
  if constexpr (std::is_same_v<Member, Duration>) {
    return json_text(snowflk::print(member));
  } else if constexpr (std::is_same_v<Member, bool>) {
    return member ? "true" : "false";
  } else {
    if (field.ends_with("_ppm")) return json_text(fmt::format("{}/1000000", member));
    return fmt::format("{}", member);
  }
}

/// Serializes the options that differ from the defaults in `baseline`, or returns `if_equal`.
template <class Options>
std::string option_group_json(const Options& options, const Options& baseline,
                              const char* if_equal = "") {
  JsonObjectBuilder members;
  const auto add = [&](std::string_view field, const auto& member, const auto& default_value) {
    if (member == default_value) return;
    members.add(key_of_field(field), value_text(field, member));
  };
  apply_to_fields<Options>([&](const auto&... field) {
    (add(field.name, options.*field.member, baseline.*field.member), ...);
  });
  return members.object(if_equal);
}

std::string starting_logs_json(const std::vector<StartingLog>& start) {
  JsonObjectBuilder nodes;
  for (std::size_t at = 0; at < start.size(); ++at) {
    const StartingLog& log = start[at];
    std::vector<u64> terms;
    for (const Term term : log.entry_terms) terms.push_back(term.value);
    JsonObjectBuilder members;
    members.add("term", fmt::format("{}", log.term.value));
    members.add("vote", fmt::format("{}", log.voted_for.value));
    members.add("log", fmt::format("[{}]", fmt::join(terms, ", ")));
    JsonObjectBuilder configurations;
    for (const auto& [index, text] : log.members) {
      configurations.add(fmt::format("{}", index), fmt::format("\"{}\"", text));
    }
    if (!log.members.empty()) members.add("members", configurations.object());
    members.add("commit", fmt::format("{}", log.commit_index.value));
    nodes.add(fmt::format("{}", at + 1), members.object());
  }
  return nodes.object();
}

/// Empty if all nodes start in the current version.
std::string versions_text(const std::vector<u16>& versions) {
  JsonObjectBuilder nodes;
  for (std::size_t at = 0; at < versions.size(); ++at) {
    if (versions[at] == wire::kProtocolVersion) continue;
    nodes.add(fmt::format("{}", at + 1), fmt::format("{}", versions[at]));
  }
  return nodes.object("");
}

/// Joins serialized steps into a JSON array, one per line.
std::string script_text(const std::vector<std::string>& steps) {
  return steps.empty() ? "[]" : fmt::format("[\n    {}\n  ]", fmt::join(steps, ",\n    "));
}

/// Serializes a parsed top-level member.
std::string member_text_of(std::string_view key, const Value& value) {
  if (key != "script") return json_of(value);
  std::vector<std::string> steps;
  steps.reserve(value.items.size());
  for (const Value& step : value.items) steps.push_back(json_of(step));
  return script_text(steps);
}

}  // namespace

std::string write_with_options(const Scenario& scenario, const WorldOptions& options) {
  const WorldOptions base = fault_free_options(scenario);
  std::vector<std::string> keys;
  JsonObjectBuilder file;
  const auto add = [&](std::string_view key, const std::string& value) {
    keys.emplace_back(key);
    file.add(key, value);
  };
  add("format", fmt::format("{}", kScenarioFormat));
  add("story", json_text(scenario.story));
  add("swarm", "");
  const std::optional<Mode> required_mode = options.system->traits.fixed_mode;
  add("mode", required_mode ? json_text(name_of(*required_mode)) : "");
  for (const auto& [key, value] : scope_members(options.scope, options.user_code)) add(key, value);
  add("nodes", fmt::format("{}", options.nodes));
  add("seed", options.seed <= INT64_MAX ? fmt::format("{}", options.seed) : "");
  add("safety_only", options.safety_only ? "true" : "");
  add("duration", value_text("duration", options.chaos));
  add("converge_within", value_text("converge_within", options.converge_within));
  add("network", option_group_json(options.network, base.network));
  add("disk", option_group_json(options.disk, base.disk));
  add("clock", option_group_json(options.clock, base.clock));
  // These two groups have an effect even if they are empty.
  const bool has_faults = scenario.swarm || scenario.file.find("faults") != nullptr;
  add("faults", option_group_json(options.faults, base.faults, has_faults ? "{}" : ""));
  add("workload", option_group_json(options.workload, WorkloadOptions{}, "{}"));
  add("node", option_group_json(options.node, base.node));
  add("versions", versions_text(options.versions));
  for (std::size_t at = 0; at < scenario.file.keys.size(); ++at) {
    const std::string& key = scenario.file.keys[at];
    const bool is_written = std::ranges::count(keys, key) != 0 || key == "$schema";
    if (!is_written) add(key, member_text_of(key, scenario.file.items[at]));
  }
  return file.document();
}

std::string write(const Value& file) {
  JsonObjectBuilder members;
  for (std::size_t at = 0; at < file.keys.size(); ++at) {
    members.add(file.keys[at], member_text_of(file.keys[at], file.items[at]));
  }
  return members.document();
}

std::string write_step(Step step) {
  JsonObjectBuilder members;
  Step defaults{step.verb};
  const auto add_if_set = [&](const StepKey& key) {
    const std::string value = write_value(key, step);
    if (value != write_value(key, defaults)) members.add(key.name, value);
  };
  for (const StepKey& key : common_step_keys()) add_if_set(key);
  if (step.verb == Verb::none) return members.object();
  const VerbSpec& spec = row_of(step.verb);
  members.add(spec.key.name, write_value(spec.key, step));
  for (const std::string_view name : spec.needs) {
    members.add(name, write_value(argument_key(name), step));
  }
  for (const std::string_view name : spec.optional_keys) add_if_set(argument_key(name));
  return members.object();
}

std::string write(const Scenario& scenario, const WorldOptions& options, std::string_view expect) {
  Scenario minimal = scenario;
  minimal.file = {};
  const WorldOptions baseline = fault_free_options(minimal);
  JsonObjectBuilder file;
  file.add("format", fmt::format("{}", kScenarioFormat));
  file.add("story", json_text(scenario.story));
  if (const auto mode = options.system->traits.fixed_mode) {
    file.add("mode", json_text(name_of(*mode)));
  }
  for (const auto& [key, value] : scope_members(options.scope, options.user_code)) {
    file.add(key, value);
  }
  file.add("nodes", fmt::format("{}", options.nodes));
  file.add("seed", fmt::format("{}", options.seed));
  if (scenario.recorded) file.add("recorded", "true");
  if (scenario.lenient && !scenario.recorded) file.add("lenient", "true");
  if (scenario.quiesce_after_steps) file.add("quiesce_after_steps", "true");
  if (scenario.held_disk_op_is_in_flight) file.add("in_flight", "true");
  if (!scenario.manual_scheduling.empty()) {
    file.add("manual", json_string_array(scenario.manual_scheduling));
  }
  if (!scenario.heal) file.add("heal", "false");
  if (options.safety_only) file.add("safety_only", "true");
  // Without a script, the default duration depends on which groups of options a file has.
  if (scenario.script.empty()) file.add("duration", value_text("duration", options.chaos));
  if (options.converge_within != baseline.converge_within) {
    file.add("converge_within", value_text("converge_within", options.converge_within));
  }
  file.add("network", option_group_json(options.network, baseline.network));
  file.add("disk", option_group_json(options.disk, baseline.disk));
  file.add("clock", option_group_json(options.clock, baseline.clock));
  if (options.workload.clients > 0) file.add("workload", option_group_json(options.workload, {}));
  file.add("node", option_group_json(options.node, baseline.node));
  if (!scenario.start.empty()) file.add("start", starting_logs_json(scenario.start));
  file.add("versions", versions_text(scenario.versions));
  std::vector<std::string> steps;
  steps.reserve(scenario.script.size());
  for (const Step& step : scenario.script) steps.push_back(write_step(step));
  file.add("script", script_text(steps));
  file.add("expect", expect);
  return file.document();
}

}  // namespace snowflk::sim::scenario
