// The options --no-strict and --junit, which every command with a verdict has.
#pragma once

#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

/// The wrapper has an effect only if `command` was selected. Without --no-strict, a warning makes
/// it exit with `strict_exit` instead of 0.
ActionMiddleware add_verdict_options(CLI::App& command, Exit strict_exit);

}  // namespace snowflk::host::cli
