// Assertions: conditions that only a bug can make false. They are always on, in release builds too.
//
// A failed assertion ends the process. The core has no I/O, so a driver installs a handler that
// reports the failure first. Input from outside is never asserted: it is validated once, by a
// parser that returns std::expected.
#pragma once

namespace snowflk {

struct AssertInfo {
  const char* expression;
  const char* file;
  int line;
};

using AssertHandler = void (*)(const AssertInfo&);

/// Installs a handler that is called once, before abort(), with the assertion that failed. It may
/// end the process itself. Null removes it. Returns the previous handler.
AssertHandler set_assert_handler(AssertHandler handler);

/// It is cold, so that compilers keep the calls out of the code that runs.
[[noreturn, gnu::cold]] void assert_failed(const char* expression, const char* file, int line);

}  // namespace snowflk

#define SNOWFLK_ASSERT(condition) \
  ((condition) ? static_cast<void>(0) : ::snowflk::assert_failed(#condition, __FILE__, __LINE__))
