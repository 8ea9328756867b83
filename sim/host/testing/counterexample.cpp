// Where always() of snowflk/rapidcheck.hpp saves a counterexample, and how it reports it.
#include <cstdio>
#include <filesystem>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "sim/host/run/run_report.hpp"
#include "snowflk/testing.hpp"

namespace snowflk::detail {

std::string counterexample_directory(const char* file, std::uint32_t line) {
  return fmt::format("snowflk-failures/{}-{}", std::filesystem::path{file}.stem().string(), line);
}

std::string report_counterexample(SimResult result, bool of_key_value_store) {
  std::string commands;
  if (!result.page_file.empty()) {
    commands += fmt::format("  xdg-open {}\n", host::shell_quote(result.page_file));
  }
  if (of_key_value_store && !result.scenario_file.empty()) {
    commands += "This command prints the run. It does not check your property, so it may pass:\n";
    commands += fmt::format("  snowflk sim run {}\n", host::shell_quote(result.scenario_file));
  }
  // The commands bypass the framework, because Catch2 wraps long lines. Shrinking keeps the seed,
  // so each smaller failure overwrites the same files.
  thread_local std::string last_printed_commands;
  if (!commands.empty() && std::exchange(last_printed_commands, commands) != commands) {
    std::fputs(("\nTo see the counterexample:\n" + commands).c_str(), stderr);
  }
  result.scenario.clear();  // RapidCheck prints the world.
  std::ostringstream text;
  text << result;
  return text.str();
}

}  // namespace snowflk::detail
