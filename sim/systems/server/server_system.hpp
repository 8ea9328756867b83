// The system behind --server: unmodified servers, which a supervisor runs on simulated machines.
#pragma once

#include "sim/base/system.hpp"

namespace snowflk::sim {

const System& server_system();

}  // namespace snowflk::sim
