// Forks from states with rare features: when a run reaches a state that was seldom seen, the run is
// copied, and the copy goes on with new draws.
//
// A feature is a rough description of a state: who leads, how terms and logs compare, whose disk is
// behind, who is cut off. It does not depend on the nodes' names. A family is the run of one seed
// with all its forks and their forks. Families share nothing but the features that were seen
// before.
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

/// REQUIRES: the world is between two events.
u64 feature_of(const World& world);

struct ForkLimits {
  u32 forks = 32;  // per family
  u32 kept = 32;   // how many states are kept at a time to fork from
};

struct ForkFinding {
  std::vector<scenario::ForkPoint> forks;
  Violation violation;
};

struct Family {
  u64 states = 0;  // states whose feature differs from the one before
  u64 forks = 0;
  u64 events = 0;
  FeatureCounts seen;
  std::optional<ForkFinding> finding;  // the first; nothing was tried after it
};

/// Runs the seed and its forks. `before`: what other families have seen. Calls `about_to` before
/// each run goes on, because the run may end in an assertion. REQUIRES: the scenario has no script.
Family explore_family(const scenario::Scenario& scenario, const WorldOptions& options,
                      const FeatureCounts& before, const ForkLimits& limits,
                      const std::function<void(const std::vector<scenario::ForkPoint>&)>& about_to);

}  // namespace snowflk::sim::search
