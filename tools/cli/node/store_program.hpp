// The nodes of a user's store that run in the program of `--node`.
#pragma once

#include "snowflk/store_node.hpp"
#include "tools/cli/node/json_line.hpp"

namespace snowflk::tools::program {

/// Throws WrongLine.
AnyStore store_in(const Json& greeting);

}  // namespace snowflk::tools::program
