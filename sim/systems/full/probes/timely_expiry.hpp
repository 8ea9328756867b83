// Checks that in a healthy cluster with no writes, a key's TTL counts down, the key expires on
// time, and its memory is freed. Early expiry is checked by NoEarlyExpiry.
#pragma once

#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {

/// Leaves no key with a TTL, so that the cluster can go idle. REQUIRES: the cluster is quiescent.
Finding check_expiry(ProbeWorld& probe);

}  // namespace snowflk::sim
