// The System implementation that tests a user-supplied store (snowflk/store_node.hpp). The store
// may use any protocol, and declares its own fault model.
#pragma once

#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {

const UserSystem& user_store_system();

}  // namespace snowflk::sim
