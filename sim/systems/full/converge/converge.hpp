// The liveness check for full nodes: once the faults are healed, the cluster must converge to one
// leader and identical logs, and answer all clients.
//
// Two kinds of node are exempt: those with a permanent fault, and those that refuse to run after
// detecting corruption. If repairs are enabled, the latter must rejoin once a leader can send them
// a snapshot. As long as the exempt nodes are a minority, the rest must converge and serve
// requests. Otherwise a certificate must prove that the quorum is lost
// (sim/checkers/convergence/certificate.hpp), and only safety is checked. Convergence is not
// required of a run that exceeds the fault model (`safety_only`).
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/checkers/convergence/rules.hpp"
#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Runs the healed cluster until it converges or `limit` passes. Returns false on a violation.
bool full_nodes_converge(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario

namespace snowflk::sim {

/// Checks that a healthy cluster adopts the newest version of a user-defined state machine once all
/// members support it. The migrated state is verified by other checkers.
///
/// REQUIRES: the faults are healed, the cluster is quiescent, and all members participate.
Finding check_version_switch(const World& world);

const ConvergenceRules& full_convergence_rules();

/// Returns true if the node's state is not shared by a majority.
bool has_minority_state(const World& world, NodeId node);

/// Returns true if no state is shared by a majority. Only a restore from backup resolves this;
/// until then every node must report suspected divergence.
bool no_state_has_majority(const World& world);

}  // namespace snowflk::sim
