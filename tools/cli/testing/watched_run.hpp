// A run that a user's property judges: it shows the world as a RunView after each event.
#pragma once

#include "snowflk/testing.hpp"
#include "tools/cli/run/run_report.hpp"

namespace snowflk::tools {

/// Runs one seed in this process, until the property throws.
Finished run_watched(const Loaded& loaded, u64 seed, const SimProperty& property);

}  // namespace snowflk::tools
