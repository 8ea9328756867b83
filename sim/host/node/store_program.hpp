// Adapts a store in an external program (`--node`) to AnyStore.
#pragma once

#include "sim/host/node/json_line.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::host::program {

/// Throws NodeProtocolError if `greeting` is invalid.
AnyStore parse_store_greeting(const Json& greeting);

}  // namespace snowflk::host::program
