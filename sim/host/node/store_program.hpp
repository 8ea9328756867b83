// The nodes of a user's store that run in the program of `--node`.
#pragma once

#include "sim/host/node/json_line.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::host::program {

/// Throws WrongLine.
AnyStore store_in(const Json& greeting);

}  // namespace snowflk::host::program
