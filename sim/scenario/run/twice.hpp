// Runs the same world twice, and compares the runs.
#pragma once

#include <optional>
#include <string_view>

#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::scenario {

inline constexpr RunManner kFirstOfTwo{.with_state = true};
/// The number of events between two copies is a prime, so that nothing periodic hides there.
inline constexpr RunManner kSecondOfTwo{.copied_every = 499, .with_state = true};

inline constexpr const char* kDigestsDiffer = "determinism";
inline constexpr const char* kStatesDiffer = "world_as_value";

Violation two_digests(const RunResult& first, const Digest& second);
/// Nothing if the runs are equal.
std::optional<Violation> difference_of(const RunResult& first, const RunResult& second);
/// Whether only a second run shows that `property` does not hold.
bool needs_two_runs(std::string_view property);

}  // namespace snowflk::sim::scenario
