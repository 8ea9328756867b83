#include "sim/host/run/scope.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/host/base/output.hpp"
#include "sim/scenario/file/scope_keys.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/syntax/json.hpp"

namespace snowflk::host {
namespace {

std::string scope_text(const sim::Scope& scope, const char* nodes, const char* stage,
                       const char* waived, const char* time_scale) {
  std::string text;
  if (scope.limits_cluster_size()) {
    text += fmt::format("{}{}..{}", nodes, scope.nodes_min, scope.nodes_max);
  }
  if (scope.stage != sim::Stage::everything) {
    text.append(stage) += sim::kStageNames[static_cast<std::size_t>(scope.stage)];
  }
  if (!scope.waived.empty()) text += fmt::format("{}{}", waived, fmt::join(scope.waived, ","));
  if (scope.time_scale != Duration{0}) text.append(time_scale) += snowflk::print(scope.time_scale);
  return text;
}

/// Appends JSON `members`, each with a leading comma, to the scenario and reloads it.
OrExit<LoadedScenario> with_json_members(const LoadedScenario& loaded, const std::string& members) {
  std::string text = sim::scenario::to_strict_json(loaded.text).value();  // Preserves line numbers.
  return load_scenario_text(loaded.target, loaded.name, text.insert(text.rfind('}'), members));
}

}  // namespace

OrExit<LoadedScenario> with_scope(OrExit<LoadedScenario> loaded, const sim::Scope& scope) {
  if (!loaded) return loaded;
  const sim::scenario::Scenario& scenario = loaded->scenario;
  const std::string problem = scenario.system().worlds->unsupported_scope(scope);
  if (!problem.empty()) return std::unexpected(fail_with(problem));
  if ((!scenario.swarm || scenario.file.find("nodes") != nullptr) &&
      !scope.allows_cluster_size(scenario.nodes)) {
    return usage_error("--nodes: {} has {} nodes, which is outside the requested range",
                       loaded->name, scenario.nodes);
  }
  std::string added_members;
  for (const auto& [key, value] : sim::scenario::scope_members(scope, scenario.user_code)) {
    const sim::scenario::Value* existing = scenario.file.find(key);
    if (value.empty() ||
        (existing != nullptr && (key == "program" || json_of(*existing) == value))) {
      continue;
    }
    if (existing != nullptr) {
      return usage_error(R"({} already sets "{}": {}; edit the file instead of passing the flag)",
                         loaded->name, key, json_of(*existing));
    }
    added_members += fmt::format(R"(, "{}": {})", key, value);
  }
  return added_members.empty() ? loaded : with_json_members(*loaded, added_members);
}

std::string scope_flags(const sim::Scope& scope) {
  return scope_text(scope, " --nodes ", " --stage ", " --waive ", " --time-scale ");
}

std::string scope_summary(const sim::Scope& scope) {
  return scope_text(scope, " nodes=", " stage=", " waived=", " time_scale=");
}

}  // namespace snowflk::host
