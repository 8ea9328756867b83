// The system of `--mode protocol`: core/raft without the storage engine.
#pragma once

#include "sim/base/system.hpp"

namespace snowflk::sim {

const System& raft_only_system();

}  // namespace snowflk::sim
