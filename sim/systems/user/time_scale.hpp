// Scales generated worlds to the timeouts of a user's system. For example, a three-second run would
// never exercise a failure detector with a five-second timeout.
#pragma once

#include "sim/base/options.hpp"
#include "sim/base/system.hpp"

namespace snowflk::sim {

/// Estimates the system's longest timeout. Runs a small cluster without faults until it first
/// serves a client, and then fully partitioned. The result is the maximum of the time to the first
/// reply, the timers set until then, and the time until a partitioned node sends a new kind of
/// message (which reveals tick-based timeouts). An event limit keeps one long timer from slowing
/// down all runs.
MeasuredTimeScale calibrate_time_scale(const AnyProtocol& code, const Scope& scope);

/// Whether a node writes to its disk before a small cluster has answered its first write.
bool writes_to_disk(const AnyProtocol& code);
/// Runs such a cluster until then, and restarts all its nodes.
void write_and_restart(const AnyProtocol& code);

/// Scales the run length and the fault and workload timings. Network and disk latencies grow by at
/// most `latency_factor_max`, because operations still in flight after healing delay recovery.
void scale_world(i64 latency_factor_max, WorldOptions& options);

}  // namespace snowflk::sim
