// Counts running snowflk::Node instances. They have threads, so the process must not fork while one
// runs.
#pragma once

#include <cstddef>

namespace snowflk::real {

/// The number of Nodes in this process that have not been stopped or destroyed.
std::size_t running_nodes();

}  // namespace snowflk::real
