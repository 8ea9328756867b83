#include "sim/scenario/file/write.hpp"

#include <algorithm>
#include <type_traits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/base/releases.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/scope_keys.hpp"
#include "sim/scenario/file/step_values.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "sim/swarm/swarm.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The members of an object, in the order in which they are added.
class Members {
 public:
  void add(std::string_view key, std::string value) {
    members_.push_back(fmt::format("\"{}\": {}", key, std::move(value)));
  }
  [[nodiscard]] std::string object() const {
    return fmt::format("{{{}}}", fmt::join(members_, ", "));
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
    if (field == "minor") return json_text(kReleases[member - kOldestMinor]);
    if (field.ends_with("_ppm")) return json_text(fmt::format("{}/1000000", member));
    return fmt::format("{}", member);
  }
}

/// The members of a group that differ from `quiet`; empty if none does.
template <class Options>
std::string group_text(const Options& options, const Options& quiet) {
  Members members;
  bool any = false;
  const auto values = [](const Options& of) {
    std::vector<std::string> texts;
    for_each_field(of, [&](std::string_view field, const auto& member) {
      texts.push_back(value_text(field, member));
    });
    return texts;
  };
  const std::vector<std::string> otherwise = values(quiet);
  std::size_t at = 0;
  for_each_field(options, [&](std::string_view field, const auto& member) {
    const std::string text = value_text(field, member);
    if (text != otherwise[at]) {
      members.add(field == "minor" ? "release" : key_of_field(field), text);
      any = true;
    }
    at += 1;
  });
  return any ? members.object() : std::string{};
}

std::string start_text(const std::vector<StartingLog>& start) {
  Members nodes;
  for (std::size_t at = 0; at < start.size(); ++at) {
    const StartingLog& log = start[at];
    std::vector<u64> terms;
    for (const Term term : log.entry_terms) terms.push_back(term.value);
    Members members;
    members.add("term", fmt::format("{}", log.term.value));
    members.add("vote", fmt::format("{}", log.voted_for.value));
    members.add("log", fmt::format("[{}]", fmt::join(terms, ", ")));
    Members configurations;
    for (const auto& [index, text] : log.members) {
      configurations.add(fmt::format("{}", index), fmt::format("\"{}\"", text));
    }
    if (!log.members.empty()) members.add("members", configurations.object());
    members.add("commit", fmt::format("{}", log.commit_index.value));
    nodes.add(fmt::format("{}", at + 1), members.object());
  }
  return nodes.object();
}

std::string versions_text(const std::vector<i64>& versions) {
  Members nodes;
  for (std::size_t at = 0; at < versions.size(); ++at) {
    if (versions[at] == 0) continue;
    nodes.add(fmt::format("{}", at + 1), fmt::format("{}", versions[at]));
  }
  return nodes.object();
}

/// The texts of steps as a script, with a line for each.
std::string script_text(const std::vector<std::string>& steps) {
  return steps.empty() ? "[]" : fmt::format("[\n    {}\n  ]", fmt::join(steps, ",\n    "));
}

/// Writes a member of a file again.
std::string member_text_of(std::string_view key, const Value& value) {
  if (key != "script") return json_of(value);
  std::vector<std::string> steps;
  steps.reserve(value.items.size());
  for (const Value& step : value.items) steps.push_back(json_of(step));
  return script_text(steps);
}

}  // namespace

std::string write_world(const Scenario& scenario, const WorldOptions& options) {
  // Only a swarm can go beyond the bounds. Any other file needs no generator.
  const bool draws = options.safety_only;
  WorldOptions base = draws ? drawn_options(scenario, options.seed) : quiet_options(scenario);
  // A file that sets "nodes" keeps the drawn changes of the members only if it names the founders.
  base.node.founders = 0;
  if (options.node.founders == 0) base.faults.change_every = Duration{0};
  std::vector<std::string> keys;
  std::vector<std::string> lines;
  const auto add = [&](std::string_view key, const std::string& value) {
    keys.emplace_back(key);
    if (!value.empty()) lines.push_back(fmt::format("  {}: {}", json_text(key), value));
  };
  if (const Value* form = scenario.file.find("form")) add("form", json_of(*form));
  add("story", json_text(scenario.story));
  add("swarm", draws ? "true" : "");
  add("generator", draws ? fmt::format("{}", scenario.generator) : "");
  const std::optional<Mode> fixed = options.system->fixed_mode();
  add("mode", draws || fixed ? json_text(name_of(fixed.value_or(scenario.mode))) : "");
  for (const auto& [key, value] : scope_members(options.scope, options.user_code)) add(key, value);
  add("nodes", fmt::format("{}", options.nodes));
  add("seed", fmt::format("{}", options.seed));
  add("duration", value_text("duration", options.chaos));
  add("converge_within", value_text("converge_within", options.converge_within));
  add("network", group_text(options.network, base.network));
  add("disk", group_text(options.disk, base.disk));
  add("clock", group_text(options.clock, base.clock));
  add("faults", group_text(options.faults, base.faults));
  const std::string workload =
      group_text(options.workload, draws ? base.workload : WorkloadOptions{});
  add("workload", workload.empty() ? "{}" : workload);
  add("node", group_text(options.node, base.node));
  add("versions", options.versions.empty() ? "" : versions_text(options.versions));
  for (std::size_t at = 0; at < scenario.file.keys.size(); ++at) {
    const std::string& key = scenario.file.keys[at];
    const bool is_written = std::ranges::count(keys, key) != 0 || key == "$schema";
    if (!is_written) add(key, member_text_of(key, scenario.file.items[at]));
  }
  return fmt::format("{{\n{}\n}}\n", fmt::join(lines, ",\n"));
}

std::string write_step(Step step) {
  Members members;
  Step defaults{step.verb};
  const auto add_if_set = [&](const StepKey& key) {
    std::string value = write_value(key, step);
    if (value != write_value(key, defaults)) members.add(key.name, std::move(value));
  };
  for (const StepKey& key : keys_of_every_step()) add_if_set(key);
  if (step.verb == Verb::none) return members.object();
  const VerbRow& row = row_of(step.verb);
  members.add(row.key.name, write_value(row.key, step));
  for (const std::string_view name : row.needs) {
    members.add(name, write_value(key_beside_verb(name), step));
  }
  for (const std::string_view name : row.may_have) add_if_set(key_beside_verb(name));
  return members.object();
}

std::string write(const Scenario& scenario, const WorldOptions& options, std::string_view expect) {
  Scenario plain;
  plain.recorded = scenario.recorded;
  plain.rest_after_steps = scenario.rest_after_steps;
  plain.under_way = scenario.under_way;
  const WorldOptions quiet = quiet_options(plain);
  std::vector<std::string> lines;
  const auto add = [&](std::string_view key, std::string value) {
    lines.push_back(fmt::format("  \"{}\": {}", key, std::move(value)));
  };
  const auto add_group = [&](const auto& group, const auto& otherwise) {
    const std::string text = group_text(group, otherwise);
    if (!text.empty()) add(std::remove_cvref_t<decltype(group)>::kName, text);
  };
  add("story", json_text(scenario.story));
  if (const auto mode = options.system->fixed_mode()) add("mode", json_text(name_of(*mode)));
  for (const auto& [key, value] : scope_members(options.scope, options.user_code)) {
    if (!value.empty()) add(key, value);
  }
  add("nodes", fmt::format("{}", options.nodes));
  add("seed", fmt::format("{}", options.seed));
  if (scenario.recorded) add("recorded", "true");
  if (scenario.rest_after_steps) add("rest_after_steps", "true");
  if (scenario.under_way) add("under_way", "true");
  if (!scenario.by_hand.empty()) add("by_hand", json_texts(scenario.by_hand));
  if (!scenario.heal) add("heal", "false");
  // Without a script, the default duration depends on which groups of options a file has.
  if (scenario.script.empty()) add("duration", value_text("duration", options.chaos));
  if (options.converge_within != quiet.converge_within) {
    add("converge_within", value_text("converge_within", options.converge_within));
  }
  add_group(options.network, quiet.network);
  add_group(options.disk, quiet.disk);
  add_group(options.clock, quiet.clock);
  if (options.workload.clients > 0) add_group(options.workload, WorkloadOptions{});
  add_group(options.node, quiet.node);
  if (!scenario.start.empty()) add("start", start_text(scenario.start));
  if (std::ranges::any_of(scenario.versions, [](i64 version) { return version != 0; })) {
    add("versions", versions_text(scenario.versions));
  }
  std::vector<std::string> steps;
  steps.reserve(scenario.script.size());
  for (const Step& step : scenario.script) steps.push_back(write_step(step));
  add("script", script_text(steps));
  if (!expect.empty()) add("expect", std::string{expect});
  return fmt::format("{{\n{}\n}}\n", fmt::join(lines, ",\n"));
}

}  // namespace snowflk::sim::scenario
