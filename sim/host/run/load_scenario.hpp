// Loads the scenario and the seeds that the user has named.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/target.hpp"
#include "sim/report/trace_file/trace_file.hpp"
#include "sim/scenario/scenario.hpp"

namespace snowflk::host {

// Parses seed arguments and loads scenario files.

/// Reads "7" or "0x2a". The error is a message.
std::expected<u64, std::string> parse_seed(std::string_view text);
/// Reads "1..50", or one seed as a range of one. The error is a message.
std::expected<sim::SeedRange, std::string> parse_seeds(std::string_view text);
inline u64 size_of(const sim::SeedRange& seeds) { return seeds.last - seeds.first + 1; }

/// The value of --seed, or `fallback` if it is empty.
OrExit<u64> seed_option(const std::string& text, u64 fallback);

/// A scenario, with the file that it came from.
struct LoadedScenario {
  std::string name;  // the path as it was given
  std::string text;  // the bytes of the file
  sim::scenario::Scenario scenario;
  Target target;
  std::string trace{};  // the trace that the scenario was read from, if any
};

OrExit<LoadedScenario> load_scenario(const Target& target, const std::string& file);
/// Loads `text` as if it were the file `name`.
OrExit<LoadedScenario> load_scenario_text(const Target& target, const std::string& name,
                                          std::string text);
/// The built-in scenario of `sim swarm`.
LoadedScenario swarm_scenario(const Target& target, sim::Mode mode);

/// The scenario's JSON in the current format. Unlike in Scenario::file, padded strings stay short.
sim::scenario::Value migrated_file(const LoadedScenario& loaded);
/// The text of a scenario that repeats the run of `seed`. A generated world is spelled out, because
/// another build may generate a different one.
std::string reproducible_text(const LoadedScenario& loaded, u64 seed);

// Loads the scenario and seed of a run from a trace, a digest chain file or a scenario file.

struct LoadedRun {
  LoadedScenario loaded;
  u64 seed = 0;
  /// The recorded verdict, if the file has one.
  std::optional<sim::trace_file::TraceFooter> recorded = {};

  /// "seed 7 of swarm"
  [[nodiscard]] std::string origin() const {
    return fmt::format("seed {} of {}", seed, loaded.name);
  }
};

/// Loads the run in `file`, or prints an error. `seed` is the value of --seed, which only a
/// scenario accepts; if empty, the scenario's own seed is used.
OrExit<LoadedRun> load_run(const Target& target, const std::string& file, const std::string& seed);
/// Loads the scenario in the first line of a trace or a chain file, or prints why this build cannot
/// run it.
OrExit<LoadedScenario> load_recorded_scenario(const Target& target, const std::string& file,
                                              const sim::trace_file::Identity& identity);

// Names the right command for a file that was passed to the wrong one.

enum class InputFileKind : u8 { scenario, trace, chain, journal, history };

/// Returns an error message if `text` is recognizably of another kind than `expected`. Call it only
/// after parsing has failed, because it may parse the whole text again.
std::optional<std::string> wrong_command_message(const std::string& file, std::string_view text,
                                                 InputFileKind expected);

/// What to append to the error for an unexpected argument; empty unless it is a known kind of file.
std::string unexpected_argument_hint(const std::string& word);

}  // namespace snowflk::host
