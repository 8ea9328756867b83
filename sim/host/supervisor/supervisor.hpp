// The supervisor runs unmodified Linux programs deterministically, on simulated machines.
// docs/change/ARCHITECTURE.md describes its parts.
#pragma once

#include <memory>

#include "sim/host/supervisor/nodes/node_protocol.hpp"
#include "sim/systems/server/supervisor_protocol.hpp"

namespace snowflk::supervisor {

/// Starts a supervisor in a child process. Its programs find the user's files in the current
/// directory. If that fails, the first response reports a limit.
std::unique_ptr<sim::server::SupervisorLink> start_supervisor(const sim::server::Setup& setup);
/// The same for nodes that have no network of their own. It serves any number of runs.
std::unique_ptr<NodeLink> start_node_supervisor(const NodeProgram& program);

}  // namespace snowflk::supervisor
