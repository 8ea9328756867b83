#include "sim/host/run/loaded_run.hpp"

#include "sim/chain/chain_file.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/bundled_scenarios.hpp"
#include "sim/host/run/wrong_command.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/syntax/plain_json.hpp"

namespace snowflk::host {
namespace {

/// Parses the trace footer in the last line of `text`, if there is one.
std::optional<sim::trace_file::TraceFooter> parse_trace_footer(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return sim::trace_file::parse_footer(text.substr(text.rfind('\n') + 1));
}

}  // namespace

OrExit<LoadedScenario> load_recorded_scenario(const Target& target, const std::string& file,
                                              const sim::trace_file::Identity& identity) {
  auto loaded = load_scenario_text(target, identity.scenario, identity.scenario_text);
  if (!loaded) return loaded;
  loaded->trace = file;
  // Only the traces of release 0.4 and earlier leave their world to the generator.
  if (loaded->scenario.swarm) mark_world_as_lost(loaded->scenario.file, identity.seed);
  if (loaded->scenario.hash != identity.scenario_hash) {
    return usage_error("{}: the embedded scenario does not match the recorded hash", file);
  }
  return loaded;
}

OrExit<LoadedRun> load_run(const Target& target, const std::string& file, const std::string& seed) {
  auto text = read_file_or_bundled(target, file);
  if (!text) return std::unexpected(fail_with(text.error()));
  const std::string_view first = std::string_view{*text}.substr(0, text->find('\n'));
  auto identity = sim::trace_file::parse_header(first);
  if (!identity) identity = sim::trace_file::parse_header(first, sim::chain::kSchema);
  // If this fails, load_scenario_text() reports the syntax error below.
  const auto strict_json = sim::scenario::to_strict_json(*text);
  const std::size_t begin = strict_json ? strict_json->find_first_not_of(" \t\r\n") : 0;
  if (!identity && strict_json && (begin == std::string::npos || (*strict_json)[begin] != '{')) {
    const auto wrong_command_error = wrong_command_message(file, *text, InputFileKind::scenario);
    if (wrong_command_error) return std::unexpected(fail_with(*wrong_command_error));
    return std::unexpected(fail_with(file + ": neither a scenario, nor a trace, nor a chain file"));
  }
  if (identity && !seed.empty()) {
    return usage_error("{}: this run was recorded with seed {}; --seed is for scenarios only", file,
                       identity->seed);
  }
  const auto footer = identity ? parse_trace_footer(*text) : std::nullopt;
  auto loaded = identity ? load_recorded_scenario(target, file, *identity)
                         : load_scenario_text(target, file, *std::move(text));
  if (!loaded) return std::unexpected(loaded.error());
  const auto number = seed_option(seed, identity ? identity->seed : loaded->scenario.seed);
  if (!number) return std::unexpected(number.error());
  return LoadedRun{.loaded = *std::move(loaded), .seed = *number, .recorded = footer};
}

}  // namespace snowflk::host
