// The options --nodes, --stage, --waive and --time-scale.
#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/properties.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "tools/cli/run/run_many.hpp"

namespace snowflk::host::cli {

void add_scope_options(CLI::App& command, sim::Scope& scope) {
  const auto set_nodes = [&scope, &command](const std::string& text) {
    const CLI::Option* const maelstrom = command.get_option_no_throw("--maelstrom");
    const u32 size_max =
        maelstrom != nullptr && !maelstrom->empty() ? sim::kHostsMax : sim::kNodesMax;
    const auto range = parse_seeds(text);
    if (!range || range->first < 1 || range->last > size_max) {
      throw CLI::ValidationError{
          "--nodes",
          fmt::format("expected a size from 1 to {}, or a range such as 3..5", size_max)};
    }
    scope.nodes_min = static_cast<u32>(range->first);
    scope.nodes_max = static_cast<u32>(range->last);
  };
  const auto set_stage = [&scope](const std::string& word) {
    const auto& words = sim::kStageNames;
    const auto* const found = std::ranges::find(words, word);
    if (found == words.end()) {
      throw CLI::ValidationError{"--stage",
                                 fmt::format("expected one of {}", fmt::join(words, ", "))};
    }
    scope.stage = static_cast<sim::Stage>(found - words.begin());
  };
  const auto add_waiver = [&scope](const std::string& name) {
    if (!sim::can_be_waived(name)) {
      throw CLI::ValidationError{"expected property names from this list: " +
                                 sim::waivable_properties()};
    }
    if (!scope.waives(name)) {
      scope.waived.insert(std::ranges::lower_bound(scope.waived, name), name);
    }
  };
  command
      .add_option_function<std::string>(
          "--nodes", set_nodes, "For your nodes: use only clusters of these sizes, such as 3..5")
      ->option_text("MIN..MAX");
  command.add_option_function<std::string>(
      "--stage", set_stage,
      "For your nodes: test elections, replication, crashes or everything [everything]");
  command.add_option("--waive", "For your nodes: ignore violations of these properties")
      ->delimiter(',')
      ->take_all()
      ->each(add_waiver);
  add_time_scale_option(command, scope);
}

CLI::Option* add_time_scale_option(CLI::App& command, sim::Scope& scope) {
  const auto set_time_scale = [&scope](const std::string& text) {
    scope.time_scale = sim::scenario::parse_duration(text).value_or(Duration{0});
    if (!sim::is_valid_time_scale(scope.time_scale)) {
      throw CLI::ValidationError{"--time-scale", sim::kInvalidTimeScaleMessage};
    }
  };
  return command.add_option_function<std::string>(
      "--time-scale", set_time_scale,
      "For your nodes: their longest timeout, such as 5s; "
      "random worlds are scaled to it [measured]");
}

}  // namespace snowflk::host::cli
