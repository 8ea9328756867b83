#include "tools/cli/base/jobs_option.hpp"

#include <algorithm>

#include <CLI/CLI.hpp>

#include "sim/host/os/linux.hpp"

namespace snowflk::host::cli {

void add_jobs_option(CLI::App& command, u32& jobs, const std::string& help, u32 max_jobs) {
  command.add_option("--jobs", jobs, help)
      ->transform([max_jobs](const std::string& word) {
        return word == "all" ? std::to_string(std::min(os::usable_cores(), max_jobs)) : word;
      })
      ->check(CLI::Range(1U, max_jobs))
      ->option_text("N|all");
}

}  // namespace snowflk::host::cli
