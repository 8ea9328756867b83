// A process with the threads of a snowflk::Node must not fork.
#pragma once

#include <cstddef>

namespace snowflk::real {

/// How many Nodes of this process have begun, and have not been stopped or destroyed.
std::size_t running_nodes();

}  // namespace snowflk::real
