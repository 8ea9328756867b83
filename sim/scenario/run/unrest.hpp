// Which nodes take part after the healing, and whether they are at rest.
#pragma once

#include <string>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Whether the node is a member that neither refuses nor is left out.
bool is_in_core(const World& world, NodeId node);
/// How many nodes take part now. A node may still find that it cannot.
u32 core_size(const World& world);
/// Fewer than half of the voters refuse or are left out.
bool majority_is_possible(const World& world);

/// Why the cluster is not at rest yet; empty: it is.
std::string unrest(const RunState& run);
/// Runs until the cluster is at rest, or cannot be. False: there is a violation.
bool find_rest(RunState& run, VirtualTime limit);
/// Gives the run that violation, and returns false.
bool fails_to_converge(RunState& run, const std::string& why);

}  // namespace snowflk::sim::scenario
