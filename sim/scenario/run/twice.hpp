// Runs the same world twice, and compares the runs.
#pragma once

#include <optional>
#include <string_view>

#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::scenario {

inline constexpr RunSettings kFirstRunSettings{.digests_final_state = true};
inline constexpr RunSettings kSecondRunSettings{.copy_every_events = kEventsPerCopy,
                                                .digests_final_state = true};
inline constexpr RunSettings kIsolatedRunSettings{.isolates_nodes = true};

inline constexpr const char* kDigestMismatchProperty = "determinism";
inline constexpr const char* kStateMismatchProperty = "world_as_value";

Violation digest_mismatch(const RunResult& first, const Digest& second);
/// Returns a determinism violation if the runs differ in their events or final state.
std::optional<Violation> compare_repeated_runs(const RunResult& first, const RunResult& second);
/// Compares a passing run with its repetition under kIsolatedRunSettings, and adds a warning if
/// they differ. Returns a violation if the run has passed only because of state that survives
/// crashes.
std::optional<Violation> check_global_state(RunResult& run, const RunResult& isolated);

/// Returns true if a violation of `property` is detected only by comparing two runs.
bool needs_two_runs(std::string_view property);

}  // namespace snowflk::sim::scenario
