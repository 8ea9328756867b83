// Parses seed arguments and loads scenario files.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/target.hpp"
#include "sim/scenario/scenario.hpp"

namespace snowflk::host {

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

}  // namespace snowflk::host
