// Collects the warnings and failures of a command, for its verdict and --junit.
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
  bool is_strict = true;          // A warning makes the result inconclusive.
  std::vector<Failure> failures;  // the first thousand
  std::vector<std::string> warnings;
  std::string inconclusive;  // the reason, if nothing was tested
  std::string summary;
  std::string last_error;
};

/// This thread's command log, to which the functions below append. May be null.
using CurrentCommandLog = Current<CommandLog*>;

// warn() and report_inconclusive() also print to standard error.
void warn(const std::string& message);
void report_inconclusive(const std::string& reason);

/// False only under --no-strict, or `SimOptions::strict = false`.
bool is_strict();
/// Whether the command's warnings so far make its result inconclusive.
bool has_unaccepted_warning();
inline constexpr const char* kUnacceptedWarning =
    "a warning says that the test was too weak; --no-strict accepts that";

void log_failure(CommandLog::Failure failure);
void log_summary(const std::string& line);

/// Returns a JUnit XML report with one test case per failure, or a single case for the whole
/// command if nothing failed.
std::string junit_report(const CommandLog& log, std::string_view command, Exit exit,
                         u64 elapsed_ms);

}  // namespace snowflk::host
