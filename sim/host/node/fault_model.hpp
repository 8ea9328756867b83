// Reads the fault model in the greeting of a node program.
#pragma once

#include "sim/host/node/json_line.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::host::program {

/// Throws NodeProtocolError if `fault_model` is invalid.
stores::Survives parse_fault_model(const Json& fault_model);

}  // namespace snowflk::host::program
