// Finds the first world that fails, and makes a small scenario and an HTML report of it. Both steps
// run in a process of their own (child_call.hpp).
#pragma once

#include <functional>
#include <optional>

#include "sim/host/run/load_scenario.hpp"
#include "snowflk/testing.hpp"

namespace snowflk::host {

/// The parameters of a call to the testing API (snowflk/testing.hpp).
struct TestCall {
  const AnyType* type = nullptr;                           // null: the key-value store
  const AnyProtocol* raft = nullptr;                       // null: the built-in nodes
  std::function<OrExit<LoadedRun>(const Target&)> load{};  // loads the scenario; prints any error
  std::optional<sim::SeedRange> seeds{};                   // nullopt: the loaded run's seed
  const SimProperty* property = nullptr;  // If set, it replaces the simulator's checkers.
  SimOptions options;
};

SimResult first_failure(const Target& target, const TestCall& call);

/// Adds a scenario, shrunk if `should_shrink` is set, and an HTML report to `search_result`.
/// REQUIRES: `search_result` is a failure returned by first_failure().
SimResult add_counterexample(const Target& target, const TestCall& call, SimResult search_result,
                             bool should_shrink);

/// Runs the worlds of `search_result` again in this process, so that a test framework sees their
/// assertions. It skips one that crashed or hung. Returns false if the scenario cannot be loaded
/// again. REQUIRES: first_failure() has returned `search_result`.
[[nodiscard]] bool rerun_in_caller(const TestCall& call, const SimResult& search_result);

/// Whether user code hung. Each rerun would then take seconds.
bool is_hang(const SimResult& search_result);

}  // namespace snowflk::host
