// The interface between the library and the adapters for test frameworks in this folder.
//
// Callbacks run in child processes, where a framework's record of a failure would be lost. An
// adapter intercepts the failure there, and reports it to the framework again in the calling
// process.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace snowflk::detail {

inline constexpr std::string_view kCatch2 = "Catch2";
inline constexpr std::string_view kGoogleTest = "GoogleTest";

struct TestFramework {
  std::string_view name;
  /// In a child process: from now on, a failed assertion calls fail_run().
  void (*intercept)();
  /// In the calling process: adds a non-fatal failure to the current test.
  void (*report)(const char* file, int line, const std::string& message);
  std::string (*current_test)();
};

/// Returns true, so that it can initialize a variable.
bool register_framework(const TestFramework& framework);

/// Whether Catch2's main file was compiled with CATCH_CONFIG_ENABLE_BENCHMARKING.
bool catch2_has_benchmarks();

/// Exits the child process, reporting this failed assertion as the result of its run.
[[noreturn]] void fail_run(std::string_view framework, const char* file, int line,
                           const std::string& message);

/// Registers a macro that ends a test or a case without failing it. `repeat` executes that macro in
/// the calling process, and throws. Returns true, so that it can initialize a variable.
bool register_skip(std::string_view macro, void (*repeat)(const std::string& message));

/// Exits the child process, so that the caller repeats this macro. Returns in any other process.
void skip_run(std::string_view macro, const std::string& message);

/// A framework's exception that ends a skipped test, with a base class that always() can catch.
struct TestSkipped {};
template <class Exception>
struct SkipException : Exception, TestSkipped {
  using Exception::Exception;
};

/// Called from a catch block. Returns the current exception's message if it recognizes the type.
using ExceptionTranslator = std::optional<std::string> (*)();

inline ExceptionTranslator& exception_translator() {
  static ExceptionTranslator translator = [] { return std::optional<std::string>{}; };
  return translator;
}

}  // namespace snowflk::detail
