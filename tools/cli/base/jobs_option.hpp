// The option --jobs.
#pragma once

#include <string>

#include "core/base/types.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

/// Adds --jobs, which accepts 1 to `max_jobs`, or "all" for usable_cores().
void add_jobs_option(CLI::App& command, u32& jobs, const std::string& help, u32 max_jobs = 1024);

/// The cores that this process may run on, or fewer if a control group limits its CPU time, as a
/// container's does. At least 1.
u32 usable_cores();

}  // namespace snowflk::host::cli
