// The checkers for full nodes (Raft, storage and state machine). They add three groups to
// CoreRaftChecks: node/ for timing and leadership, state/ for agreement with the reference model,
// and storage/ for durability.
//
// Many bugs become visible to clients only after an unlikely series of further faults. So most of
// these checkers test an internal invariant directly, or run a probe: they copy a node, subject the
// copy to e.g. a power loss, and inspect the result. Probes never affect the run itself.
#pragma once

#include "sim/checkers/checks.hpp"

namespace snowflk::sim {

std::unique_ptr<Checks> make_full_checks(const WorldOptions& options);

}  // namespace snowflk::sim
