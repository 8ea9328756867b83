// Runs an action with a user's unmodified server in place of snowflk's own nodes.
#pragma once

#include "sim/host/node/with_program.hpp"

namespace snowflk::host {

/// Like run_with_program(), for --server.
Exit run_with_server(const Target& target, ProgramOptions& options, const Action& action);

}  // namespace snowflk::host
