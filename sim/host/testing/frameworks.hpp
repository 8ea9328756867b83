// Forwards failed assertions of test frameworks from a child process to the caller. This is the
// library's side of snowflk/frameworks/hooks.hpp.
#pragma once

#include "snowflk/testing.hpp"

namespace snowflk::host {

/// In a child process: from now on, a failed assertion ends the run.
void intercept_assertions();

/// In the caller: if `result` is a failed assertion, fails the framework's current test. A test
/// that fails at the same line again, as it does while RapidCheck shrinks, gets no second report.
void report_assertion(const SimResult& result);

/// Whether the program links a test framework without snowflk's adapter for it. Assertions that
/// fail in a child process would then go unreported.
bool has_framework_without_adapter();

}  // namespace snowflk::host
