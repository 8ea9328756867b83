// Turns a drawn world of light nodes into one for a user's store.
#pragma once

#include "sim/systems/user/fault_model.hpp"

namespace snowflk::sim::swarm {

/// Generates short runs with busy clients, because a store's bugs show mainly in client histories.
WorldOptions drawn_for_store(WorldOptions options, const AnyProtocol& store);
/// Three or five nodes get one or two classes of faults, and get them often.
void focus_on_few_faults(u32 number, WorldOptions& options);
/// Limits the workload, so that the linearizability checker can decide its history.
void limit_history(WorldOptions& options);

}  // namespace snowflk::sim::swarm
