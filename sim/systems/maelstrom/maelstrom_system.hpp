// The system for an unmodified Maelstrom program (docs/test/MAELSTROM.md). It is a store whose
// nodes sim/host/maelstrom provides.
#pragma once

#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {

const UserSystem& maelstrom_system();

}  // namespace snowflk::sim
