// The phases of a node's life. docs/change/ARCHITECTURE.md has a picture of them.
#pragma once

#include "core/base/describe.hpp"

namespace snowflk::node {

SNOWFLK_ENUM(Phase,
             booting,  // It reads its directory, and tells clients that it is loading.
             waiting,  // Its directory is new, and its cluster has not begun, or knows another one.
             running,
             refusing,  // It has found rot, and takes part in nothing until that is repaired.
             stopped    // It has halted, and the driver steps it no more.
);

}  // namespace snowflk::node
