// Fits random worlds to the timeouts of a user's system. A run of three seconds tests nothing of a
// node that waits five seconds before it suspects a peer.
#pragma once

#include "sim/base/options.hpp"
#include "sim/base/system.hpp"

namespace snowflk::sim {

/// Runs a small cluster without faults until it first serves a client, and then with all links cut.
/// The scale is the longest of: the wait for that first answer, the timers that were set until
/// then, and the time that a cut-off node took to do something new. The last one finds the timeouts
/// of nodes that count ticks. A limit on events keeps one long timer from making all runs very
/// slow.
MeasuredTimeScale calibrate(const AnyProtocol& code, const Scope& scope);

/// Scales the run's length, its faults and its clients. Network and disk latencies grow by at most
/// `latency_factor_max`, because what is in flight when the faults stop delays the recovery.
void scale_world(i64 latency_factor_max, WorldOptions& options);

}  // namespace snowflk::sim
