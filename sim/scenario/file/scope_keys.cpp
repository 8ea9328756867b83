#include "sim/scenario/file/scope_keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/base/properties.hpp"
#include "sim/base/system.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim::scenario {

namespace {

const char* maelstrom_faults_of(const AnyProtocol* user_code) {
  return user_code == nullptr ? nullptr : user_code->maelstrom_faults;
}

/// A file never starts a program, so the command line must name one that fits. A saved run of a
/// Maelstrom program keeps its own faults, whatever the defaults and flags are now.
std::optional<ParseError> read_program_keys(const Value& file, Scenario& scenario) {
  constexpr std::size_t kShownBytes = 300;
  const std::string program = printable(text_member(file, "program"), kShownBytes);
  if (const Value* options = file.find("program_options");
      options != nullptr && options->text != scenario.system().traits.command_options) {
    return error_at_key(file, "program_options",
                        fmt::format("this scenario needs the options --maelstrom {} {}",
                                    json_text(program), printable(options->text, kShownBytes)));
  }
  if (const Value* faults = file.find("maelstrom_faults")) {
    if (maelstrom_faults_of(scenario.user_code) == nullptr) {
      return error_at_key(file, "maelstrom_faults",
                          fmt::format("this scenario tests the Maelstrom program `{}`: give the "
                                      "command with --maelstrom",
                                      program));
    }
    scenario.user_code =
        scenario.system().nodes->with_named_faults(scenario.user_code, faults->text);
    if (scenario.user_code != nullptr) return std::nullopt;
    return error_at_key(file, "maelstrom_faults",
                        "expected a part of \"duplicates,pauses,drift,crashes,restarts\"");
  }
  if (file.find("program") == nullptr || scenario.user_code != nullptr) {
    return std::nullopt;
  }
  const bool is_example = program == "my_raft" || program.ends_with(" my_raft");
  return error_at_key(
      file, "program",
      fmt::format("this scenario tests the program `{}`, but cannot start it: "
                  "give the command with --node or --server{}",
                  program, is_example ? ", or set MISTAKE and use --example-raft" : ""));
}

}  // namespace

std::optional<ParseError> read_scope_keys(const Value& file, Scenario& scenario) {
  if (auto error = read_program_keys(file, scenario)) return error;
  for (const std::string_view key : {"nodes_min", "nodes_max", "stage", "waive"}) {
    const std::string reason = scenario.system().scripts->unsupported_key(key);
    if (file.find(key) != nullptr && !reason.empty()) return error_at_key(file, key, reason);
  }
  Scope& scope = scenario.scope;
  scope.nodes_min = number_member(file, "nodes_min", scope.nodes_min);
  scope.nodes_max = number_member(file, "nodes_max", scope.nodes_max);
  if (scope.nodes_max < scope.nodes_min) {
    return error_at_key(file, "nodes_max", "nodes_max must not be less than nodes_min");
  }
  if (const Value* stage = file.find("stage")) {
    scope.stage =
        static_cast<Stage>(std::ranges::find(kStageNames, stage->text) - kStageNames.begin());
  }
  if (const Value* scale = file.find("time_scale")) {
    scope.time_scale = *parse_duration(scale->text);
    if (!is_valid_time_scale(scope.time_scale)) {
      return error_at_key(file, "time_scale", kInvalidTimeScaleMessage);
    }
    if (scenario.user_code == nullptr) {
      return error_at_key(file, "time_scale", "a time scale needs a user-supplied Raft or store");
    }
  }
  for (const Value* name : items_of(file.find("waive"))) {
    if (!can_be_waived(name->text)) {
      return error_at_key(file, "waive",
                          "expected property names from this list: " + waivable_properties());
    }
    scope.waived.push_back(name->text);
  }
  return std::nullopt;
}

std::vector<std::pair<std::string_view, std::string>> scope_members(const Scope& scope,
                                                                    const AnyProtocol* user_code) {
  const Scope defaults;
  const std::string_view stage = kStageNames[static_cast<std::size_t>(scope.stage)];
  const std::string program = user_code == nullptr ? "" : user_code->command;
  const char* const maelstrom_faults = maelstrom_faults_of(user_code);
  const std::string options =
      user_code == nullptr ? "" : system_of(user_code).traits.command_options;
  return {
      {"program", program.empty() ? "" : json_text(program)},
      {"maelstrom_faults", maelstrom_faults == nullptr ? "" : json_text(maelstrom_faults)},
      {"program_options", options.empty() ? "" : json_text(options)},
      {"nodes_min", scope.nodes_min == defaults.nodes_min ? "" : std::to_string(scope.nodes_min)},
      {"nodes_max", scope.nodes_max == defaults.nodes_max ? "" : std::to_string(scope.nodes_max)},
      {"stage", scope.stage == defaults.stage ? "" : json_text(stage)},
      {"waive", scope.waived.empty() ? "" : json_string_array(scope.waived)},
      {"time_scale",
       scope.time_scale == defaults.time_scale ? "" : json_text(snowflk::print(scope.time_scale))}};
}

}  // namespace snowflk::sim::scenario
