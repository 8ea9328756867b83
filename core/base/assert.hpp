// Assertions: conditions that only a bug can make false. They are always on, in release builds too.
//
// A failed assertion aborts the process. The core does no I/O, so the driver (simulator or server)
// installs a handler that reports the failure first. External input is never asserted: it is
// validated once, by a parser that returns std::expected.
#pragma once

namespace snowflk {

struct AssertInfo {
  const char* expression;
  const char* file;
  int line;
};

using AssertHandler = void (*)(const AssertInfo&);

/// Installs a handler that receives the failed assertion before abort() is called. The handler may
/// exit the process itself; null uninstalls it. Returns the previous handler. Not thread-safe.
AssertHandler set_assert_handler(AssertHandler handler);

/// Calls the handler and aborts. Marked cold so that compilers move call sites off the hot path.
[[noreturn, gnu::cold]] void assert_failed(const char* expression, const char* file, int line);

}  // namespace snowflk

#define SNOWFLK_ASSERT(condition) \
  ((condition) ? static_cast<void>(0) : ::snowflk::assert_failed(#condition, __FILE__, __LINE__))
