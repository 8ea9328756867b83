// What a user can see of a machine. Each function returns text for the user.
#pragma once

#include <string>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// What each thread waits for. Threads that wait alike share a line.
std::string describe_threads(const Machine& machine);

/// Copies the files that programs have created into the real `directory`: those of the data
/// directory to NAME, and others to NAME.root.
std::string save_files(Machine& machine, const std::string& directory);

/// Writes a core file of each process into the real `directory`. They must not run afterwards.
std::string dump_cores(Machine& machine, const std::string& directory);

}  // namespace snowflk::supervisor
