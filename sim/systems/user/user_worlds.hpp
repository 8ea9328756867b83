// The parts of random worlds that all kinds of user's nodes share.
#pragma once

#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {

/// The most operations in a generated world.
inline constexpr u32 kOperationsMax = 4'095;
/// Heavy load takes as long as twenty other worlds.
inline constexpr Ratio kHeavyLoadShare{1, 64};

/// Removes all random faults, and what an earlier profile has done to the load.
void clear_profile(WorldOptions& options);

/// Enables one of the classes that the fault model allows, once per `interval` in the cluster.
void enable_one_of(std::vector<FaultClass> classes, Duration interval, Prng& prng,
                   WorldOptions& options);
/// Spreads the operations over the time in which faults are injected.
void spread_operations(u32 clients, u64 operations, WorldOptions& options);

/// Frequent faults and few requests: competing candidates and forgotten votes. Call
/// clear_profile() first.
void use_unstable_elections(Prng& prng, WorldOptions& options);

/// Replaces the faults, network and load by frequent leader changes with hardly any requests. Under
/// steady load, each new leader soon commits an entry of its own, which hides the mistakes that it
/// makes with the entries of its predecessors (Figure 8 of the Raft paper).
void use_sparse_load(Prng& prng, WorldOptions& options);

/// The majority shifts under steady load, so that a new leader gets requests before it has heard
/// from its followers, one of which lags. Call clear_profile() first.
void use_busy_failovers(Prng& prng, WorldOptions& options);

/// Replaces the faults, network and load by thousands of writes, which reach the thresholds of
/// snapshots, and leave a node that was away with a backlog of many batches.
void use_heavy_load(Prng& prng, WorldOptions& options);

/// Varies the keys and values, and enables crashes in the middle of a step. Half of the worlds keep
/// unique, plain values, whose histories are the fastest to check and the easiest to read.
void vary_inputs(WorldOptions& options);

}  // namespace snowflk::sim::swarm
