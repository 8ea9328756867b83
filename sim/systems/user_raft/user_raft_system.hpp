// The System implementation that tests a user-supplied Raft (snowflk/protocol.hpp).
#pragma once

#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {

const System& user_raft_system();

}  // namespace snowflk::sim
