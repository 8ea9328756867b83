// Finds the first world that fails, and makes a small scenario and an HTML report of it. Both steps
// run in a process of their own (child_call.hpp).
#pragma once

#include <functional>
#include <optional>

#include "sim/host/run/failed_run.hpp"
#include "snowflk/testing.hpp"

namespace snowflk::host {

/// What a call of snowflk/testing.hpp asks for.
struct TestCall {
  const AnyType* type = nullptr;                           // null: the key-value store
  const AnyProtocol* raft = nullptr;                       // null: full nodes, or core/raft
  std::function<OrExit<FailedRun>(const Target&)> load{};  // It prints its errors.
  std::optional<sim::SeedRange> seeds{};                   // nothing: the one that is loaded
  const SimProperty* property = nullptr;  // If set, it replaces the simulator's checkers.
  SimOptions options;
};

SimResult first_failure(const Target& target, const TestCall& call);

/// `found` with a scenario, an HTML report, and the names of their files. `shrinks`: the scenario
/// is as small as possible. REQUIRES: first_failure() has returned `found`, and a world has failed.
SimResult explained(const Target& target, const TestCall& call, SimResult found, bool shrinks);

/// Runs the worlds of `found` again in this process, so that a test framework sees their
/// assertions. It skips one that crashed or hung. Returns false if the scenario cannot be loaded
/// again. REQUIRES: first_failure() has returned `found`.
[[nodiscard]] bool repeat_in_caller(const TestCall& call, const SimResult& found);

/// Whether a call of the user's code did not return. Then each run takes seconds.
bool is_endless(const SimResult& found);

}  // namespace snowflk::host
