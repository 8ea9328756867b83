// Code shared by the Catch2 v2 and v3 adapters. REQUIRES: Catch2 is already included.
#pragma once

#include <vector>

#include "snowflk/frameworks/hooks.hpp"

namespace snowflk::detail {

/// Fails the run with a Catch2 assertion. `details` is the expanded expression, or the message of a
/// FAIL or an exception. `messages` are the active INFO messages.
[[noreturn]] inline void fail_catch2_run(const Catch::AssertionInfo& info,
                                         const std::string& details,
                                         const std::vector<Catch::MessageInfo>& messages) {
  std::string text{info.macroName};
  if (!info.capturedExpression.empty()) text += "( " + std::string{info.capturedExpression} + " )";
  if (!details.empty()) text += "\nwith: " + details;
  for (const Catch::MessageInfo& each : messages) {
    if (each.message != details) text += "\n" + each.message;
  }
  fail_run(kCatch2, info.lineInfo.file, static_cast<int>(info.lineInfo.line), text);
}

/// Like FAIL_CHECK, but attributes the failure to the given file and line.
inline void report_to_catch2(const char* file, int line, const std::string& message) {
  Catch::AssertionHandler handler{"FAIL_CHECK",
                                  {file, static_cast<std::size_t>(line)},
                                  "",
                                  Catch::ResultDisposition::ContinueOnFailure};
  handler.handleMessage(Catch::ResultWas::ExplicitFailure, std::string{message});
  handler.complete();
}

}  // namespace snowflk::detail
