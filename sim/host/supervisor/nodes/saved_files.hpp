// The files of a node while it is down. They are bytes in the engine, so a world remains a value.
#pragma once

#include <string>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// The files that programs have created, with the losses that the machine has reported. Empty if
/// there are neither.
std::string pack_files(Machine& machine);

/// Creates those files, which are then durable. Returns a line for each loss.
std::string unpack_files(Machine& machine, std::string_view bytes);

}  // namespace snowflk::supervisor
