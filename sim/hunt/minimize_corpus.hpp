// Corpus minimization: selects a small, cheap set of worlds that preserves the most coverage.
#pragma once

#include "sim/hunt/hunt.hpp"

namespace snowflk::sim::hunt {

/// A minimized corpus runs in about 20 CPU seconds, and its file is smaller than 300 KB.
inline constexpr u64 kCorpusWorkMax = 9'000'000;
inline constexpr u64 kCorpusBytesMax = 290'000;

struct MinimizedCorpus {
  std::vector<Recipe> corpus;  // failing worlds first, then by coverage per cost
  u64 work = 0;
  std::vector<Violation> failures;
  std::array<u64, kCoverageSignals.size()> states{};        // coverage of `corpus`, by signal
  std::array<u64, kCoverageSignals.size()> input_states{};  // the same for all input worlds
};

/// Runs each world once. Failing worlds are always kept and do not count towards the limits.
/// Returns nullopt if the runs were interrupted.
std::optional<MinimizedCorpus> minimize_corpus(const Executor& executor,
                                               std::span<const Recipe> worlds);

}  // namespace snowflk::sim::hunt
