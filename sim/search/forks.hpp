// Novelty search by forking: when a run reaches a rarely seen state, it is copied, and the copy
// continues with a different random seed.
//
// A feature is a coarse abstraction of a state, independent of node ids: who leads, how terms and
// logs compare, whose disk is busy, who is partitioned. A family is the run of one seed plus all
// forks descended from it. Families share only the counts of previously seen features.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "sim/base/violation.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::search {

/// How often runs have reached each feature.
using FeatureCounts = std::map<u64, u64>;

/// Hashes the world's coarse state into a feature. REQUIRES: the world is between two events.
u64 feature_of(const World& world);

struct ForkLimits {
  u32 forks = 32;  // maximum forks per seed
  u32 kept = 32;   // size of the pool of saved states to fork from
};

struct ForkFinding {
  std::vector<scenario::ForkPoint> forks;
  Violation violation;
};

struct ForkSearchResult {
  u64 states = 0;  // number of times that a run's feature changed
  u64 forks = 0;
  u64 events = 0;
  FeatureCounts seen;
  std::optional<ForkFinding> first_violation;  // the first failure, which ends the search
};

/// Runs one seed and its forks. `prior_counts` holds the feature counts from other seeds. Calls
/// `before_run` before each run, so that the caller knows the fork points if an assertion fails.
/// REQUIRES: the scenario has no script.
ForkSearchResult explore_seed_forks(
    const scenario::Scenario& scenario, const WorldOptions& options,
    const FeatureCounts& prior_counts, const ForkLimits& limits,
    const std::function<void(const std::vector<scenario::ForkPoint>&)>& before_run);

}  // namespace snowflk::sim::search
