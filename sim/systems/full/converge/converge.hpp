// The convergence test of full nodes: there must be one leader, equal logs, and answers for all
// clients.
//
// Some nodes may not take part. A node that found corruption refuses; with repairs, it must come
// back once a leader can give it a snapshot. Nodes that the healing leaves out keep their fault. If
// these are fewer than half, the others must converge and serve. If not, a certificate must prove
// that no majority is possible (sim/check/convergence/certificate.hpp), and only safety is checked.
// In a run beyond the fault model (safety_only) the cluster may converge, but need not.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// False: there is a violation.
bool full_nodes_converge(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
