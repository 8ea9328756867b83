// Parses the fault model ("survives") in the greeting, the first line that a --node program prints.
#pragma once

#include "sim/host/node/json_line.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::host::program {

/// Throws NodeProtocolError if `fault_model` is invalid.
stores::Survives parse_fault_model(const Json& fault_model);

}  // namespace snowflk::host::program
