// The options --strict and --junit, which every command with a verdict has.
#pragma once

#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

/// The result acts only if `command` is the chosen one. `strict_exit` replaces a pass with
/// warnings.
Wrapper add_verdict_options(CLI::App& command, Exit strict_exit);

}  // namespace snowflk::host::cli
