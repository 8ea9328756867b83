// Keeps random faults within what a user's store claims to survive.
#pragma once

#include "sim/base/user/store_claims.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// The nodes that have crashed, and have not started or not recovered since, with the bit id - 1.
u32 nodes_down(const World& world);
/// Whether no more nodes than claimed are down if `node` crashes now. True without a store.
bool may_crash(const World& world, NodeId node);
/// Makes the fault small enough. False: it must not happen. True without a store.
bool fit_to_claims(const World& world, Fault& fault);
/// An effect of a store's node, at which it may crash.
std::string draw_store_effect(const AnyProtocol& store, Prng& prng);
/// As draw_left_out().
std::vector<LeftOut> draw_down_for_good(World& world);

}  // namespace snowflk::sim
