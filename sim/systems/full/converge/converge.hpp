// The liveness check for full nodes: once the faults are healed, the cluster must converge to one
// leader and identical logs, and answer all clients.
//
// Two kinds of node are exempt: those with a permanent fault, and those that refuse to run after
// detecting corruption. If repairs are enabled, the latter must rejoin once a leader can send them
// a snapshot. As long as the exempt nodes are a minority, the rest must converge and serve
// requests. Otherwise a certificate must prove that the quorum is lost
// (sim/check/convergence/certificate.hpp), and only safety is checked. Convergence is not required
// of a run that exceeds the fault model (`safety_only`).
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Runs the healed cluster until it converges or `limit` passes. Returns false on a violation.
bool full_nodes_converge(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
