#include "tools/cli/base/jobs_option.hpp"

#include <algorithm>

#include <CLI/CLI.hpp>

#include "tools/cli/base/cores.hpp"

namespace snowflk::tools {

void add_jobs_option(CLI::App& command, u32& jobs, const std::string& help, u32 most) {
  command.add_option("--jobs", jobs, help)
      ->transform([most](const std::string& word) {
        return word == "all" ? std::to_string(std::min(usable_cores(), most)) : word;
      })
      ->check(CLI::Range(1U, most))
      ->option_text("N|all");
}

}  // namespace snowflk::tools
