#include "tools/cli/run/scope_options.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/user/store_claims.hpp"
#include "sim/check/raft/paper_rules.hpp"
#include "sim/scenario/file/scope_keys.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/syntax/plain_json.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/user_code.hpp"

namespace snowflk::tools {
namespace {

bool limits_size(const sim::Scope& scope) {
  return !scope.has_size(1) || !scope.has_size(sim::kNodesMax);
}

std::string scope_text(const sim::Scope& scope, const char* nodes, const char* stage,
                       const char* waived) {
  std::string text;
  if (limits_size(scope)) text += fmt::format("{}{}..{}", nodes, scope.nodes_min, scope.nodes_max);
  if (scope.stage != sim::Stage::everything) {
    text.append(stage) += sim::kStageWords[static_cast<std::size_t>(scope.stage)];
  }
  if (!scope.waived.empty()) text += fmt::format("{}{}", waived, fmt::join(scope.waived, ","));
  return text;
}

}  // namespace

void add_scope_options(CLI::App& command, sim::Scope& scope) {
  const auto take_nodes = [&scope](const std::string& text) {
    const auto range = parse_seeds(text);
    if (!range || range->first < 1 || range->last > sim::kNodesMax) {
      throw CLI::ValidationError{"--nodes", "expected a size from 1 to 9, or a range such as 3..5"};
    }
    scope.nodes_min = static_cast<u32>(range->first);
    scope.nodes_max = static_cast<u32>(range->last);
  };
  const auto take_stage = [&scope](const std::string& word) {
    const auto& words = sim::kStageWords;
    const auto* const found = std::ranges::find(words, word);
    if (found == words.end()) {
      throw CLI::ValidationError{"--stage",
                                 fmt::format("expected one of {}", fmt::join(words, ", "))};
    }
    scope.stage = static_cast<sim::Stage>(found - words.begin());
  };
  const auto take_waived = [&scope](const std::string& name) {
    if (!sim::can_be_waived(name)) {
      throw CLI::ValidationError{"expected some of " + sim::waivable_properties()};
    }
    if (!scope.waives(name)) {
      scope.waived.insert(std::ranges::lower_bound(scope.waived, name), name);
    }
  };
  command
      .add_option_function<std::string>(
          "--nodes", take_nodes, "For your nodes: draw only clusters of these sizes, such as 3..5")
      ->option_text("MIN..MAX");
  command.add_option_function<std::string>(
      "--stage", take_stage,
      "For your nodes: test elections, replication, crashes or everything [everything]");
  command.add_option("--waive", "For your nodes: these properties fail no run")
      ->delimiter(',')
      ->take_all()
      ->each(take_waived);
}

std::string misplaced_scope(const sim::Scope& scope, bool has_protocol_nodes) {
  if (sim::store_of(tested_raft()) != nullptr && scope.stage == sim::Stage::elections) {
    return "--stage: the first stage of a store is replication";
  }
  if (tested_raft() != nullptr) return {};
  if (scope.stage != sim::Stage::everything) return "--stage needs a Raft of yours: give --node";
  if (!scope.waived.empty()) return "--waive needs a Raft of yours: give --node";
  if (has_protocol_nodes || !limits_size(scope)) return {};
  return "--nodes needs a Raft of yours or protocol nodes; for whole nodes, write a scenario with "
         "\"swarm\": true and \"nodes\"";
}

OrExit<Loaded> with_scope(OrExit<Loaded> loaded, const sim::Scope& scope) {
  if (!loaded) return loaded;
  const sim::scenario::Scenario& scenario = loaded->scenario;
  const std::string why = misplaced_scope(scope, scenario.mode == sim::Mode::protocol);
  if (!why.empty()) return std::unexpected(refuse(why));
  if ((!scenario.swarm || scenario.file.find("nodes") != nullptr) &&
      !scope.has_size(scenario.nodes)) {
    return std::unexpected(
        refuse(fmt::format("--nodes: {} has {} nodes", loaded->name, scenario.nodes)));
  }
  std::string added;
  for (const auto& [key, value] : sim::scenario::scope_members(scope, scenario.raft)) {
    const sim::scenario::Value* own = scenario.file.find(key);
    if (value.empty() || (own != nullptr && (key == "program" || json_of(*own) == value))) continue;
    if (own != nullptr) {
      return std::unexpected(refuse(
          fmt::format(R"({} has "{}": {}, so change it there)", loaded->name, key, json_of(*own))));
    }
    added += fmt::format(R"(, "{}": {})", key, value);
  }
  if (added.empty()) return loaded;
  std::string text = sim::scenario::plain_json(loaded->text).value();  // It keeps all lines.
  return load_text(loaded->name, text.insert(text.rfind('}'), added));
}

std::string scope_words(const sim::Scope& scope) {
  return scope_text(scope, " --nodes ", " --stage ", " --waive ");
}

std::string scope_summary(const sim::Scope& scope) {
  return scope_text(scope, " nodes=", " stage=", " waived=");
}

}  // namespace snowflk::tools
