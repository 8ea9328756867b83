// The lifecycle phases of a node. See docs/change/ARCHITECTURE.md for the state diagram.
#pragma once

#include "core/base/describe.hpp"

namespace snowflk::node {

SNOWFLK_ENUM(Phase,
             booting,  // Recovering from disk. Clients get a LOADING error.
             waiting,  // New data directory: awaiting cluster bootstrap or admission.
             running,
             refusing,  // Corrupt or diverged: out of service until repaired.
             stopped    // Halted. The driver must not step the node again.
);

}  // namespace snowflk::node
