// A user's Raft that is a program.
#pragma once

#include <expected>
#include <string>

#include "sim/base/violation.hpp"
#include "snowflk/protocol.hpp"
#include "tools/cli/run/node_options.hpp"

namespace snowflk::tools::program {

/// Starts the program, and reads its greeting. A process has one such program at a time. The
/// sentence of an error follows "the program". REQUIRES: SIGPIPE is ignored.
std::expected<AnyProtocol, sim::Violation> open_raft_program(const ProgramOptions& options);

}  // namespace snowflk::tools::program
