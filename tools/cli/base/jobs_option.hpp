// The option --jobs.
#pragma once

#include <string>

#include "core/base/types.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

/// Adds --jobs, which accepts 1 to `max_jobs`, or "all" for os::usable_cores().
void add_jobs_option(CLI::App& command, u32& jobs, const std::string& help, u32 max_jobs = 1024);

}  // namespace snowflk::host::cli
