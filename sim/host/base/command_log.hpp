// Collects the warnings and failures of a command, for --strict and --junit.
#pragma once

#include <string>
#include <string_view>
#include <vector>
#include "core/base/types.hpp"
#include "sim/host/base/current_run.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host {

struct CommandLog {
  struct Failure {
    std::string name;  // such as "seed 7"
    std::string property;
    std::string text;
  };
  std::vector<Failure> failures;  // the first thousand
  std::vector<std::string> warnings;
  std::string inconclusive;  // the reason, if nothing was tested
  std::string summary;
};

/// Receives what the following functions report. It may be null.
using CurrentLog = Current<CommandLog*>;

// warn() and report_inconclusive() also print to standard error.
void warn(const std::string& message);
void report_inconclusive(const std::string& reason);

void log_failure(CommandLog::Failure failure);
void log_summary(const std::string& line);

/// A JUnit XML report with a test case for each failure. Without one, the command is the only case.
std::string junit_report(const CommandLog& log, std::string_view command, Exit exit,
                         u64 elapsed_ms);

}  // namespace snowflk::host
