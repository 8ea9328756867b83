// Coverage points. SNOWFLK_MAYBE(condition) declares that the code handles both outcomes of the
// condition, and that a thorough test run should see both.
//
// Coverage points never affect behaviour. The simulator installs a handler to record the outcomes.
// Without a handler, a coverage point costs one comparison and its condition is not evaluated. All
// coverage points are placed in one linker section, so that those never reached can be listed too
// (sim/scenario/coverage/coverage_points.hpp).
#pragma once

namespace snowflk {

/// One coverage point. Aligned to its size so that the linker section forms an array; compilers may
/// otherwise over-align objects of 16 bytes or more.
struct alignas(32) Mark {
  const char* condition;
  const char* file;
  int line;
};
static_assert(sizeof(Mark) == 32);

using CoverageHandler = void (*)(const Mark&, bool outcome);

namespace detail {
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): never affects behaviour.
extern CoverageHandler coverage_handler;
}  // namespace detail

/// Installs a handler that is called whenever a coverage point is reached; null uninstalls it.
/// Returns the previous handler. Not thread-safe.
CoverageHandler set_coverage_handler(CoverageHandler handler);

}  // namespace snowflk

#if defined(__APPLE__)
#define SNOWFLK_MARKS_SECTION "__DATA,snowflk_marks"  // Mach-O also names the segment.
#else
#define SNOWFLK_MARKS_SECTION "snowflk_marks"
#endif

/// Use only in .cpp files. In a header, each translation unit would get its own coverage point.
#define SNOWFLK_MAYBE(condition)                                                                  \
  do {                                                                                            \
    [[gnu::section(SNOWFLK_MARKS_SECTION), gnu::used]] static const ::snowflk::Mark snowflk_mark{ \
        #condition, __FILE__, __LINE__};                                                          \
    if (::snowflk::detail::coverage_handler != nullptr) [[unlikely]] {                            \
      ::snowflk::detail::coverage_handler(snowflk_mark, (condition));                             \
    }                                                                                             \
  } while (false)
