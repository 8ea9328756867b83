// Runs an action with an unmodified Maelstrom program in place of snowflk's own nodes.
#pragma once

#include "sim/host/node/with_program.hpp"

namespace snowflk::host {

/// Like run_with_program(), for --maelstrom.
Exit run_with_maelstrom(const Target& target, ProgramOptions& options, const Action& action);

}  // namespace snowflk::host
