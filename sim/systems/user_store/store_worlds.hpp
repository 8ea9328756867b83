// Adapts randomly generated world options to a user-supplied store.
#pragma once

#include "sim/systems/user/fault_model.hpp"

namespace snowflk::sim::swarm {

/// Generates short runs with busy clients, because a store's bugs show mainly in client histories.
/// `profile_share` of them get one of the system's profiles.
WorldOptions adapt_world_to_store(WorldOptions options, const AnyProtocol& store,
                                  Ratio profile_share);
/// A profile with three or five nodes: sparse load, unstable elections, or one or two fault classes
/// at a high rate.
void apply_store_profile(u32 number, WorldOptions& options);
/// Limits the workload, so that the linearizability checker can decide its history.
void limit_workload_for_checker(WorldOptions& options);

}  // namespace snowflk::sim::swarm
