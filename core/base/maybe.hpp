// Marks: conditions that may hold or not, in places where the code handles both cases.
//
// A mark decides nothing. A campaign that wants to know whether both cases occurred installs a
// handler. Without a handler a mark costs one comparison, and its condition is not evaluated. All
// marks of a program lie in one section, so a campaign can also name the marks that were never
// reached (sim/scenario/coverage/marks.hpp).
#pragma once

namespace snowflk {

/// Aligned to its size. Compilers may align objects of 16 bytes or more as they like, but the marks
/// in the section must form an array.
struct alignas(32) Mark {
  const char* condition;
  const char* file;
  int line;
};
static_assert(sizeof(Mark) == 32);

using MarkHandler = void (*)(const Mark&, bool holds);

namespace detail {
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): read by no decision.
extern MarkHandler mark_handler;
}  // namespace detail

/// Installs a handler that is called at every mark that is reached. Null removes it. Returns the
/// previous handler.
MarkHandler set_mark_handler(MarkHandler handler);

}  // namespace snowflk

/// For functions in .cpp files: an inline function would have a mark in each translation unit.
#define SNOWFLK_MAYBE(condition)                                                            \
  do {                                                                                      \
    [[gnu::section("snowflk_marks"), gnu::used]] static const ::snowflk::Mark snowflk_mark{ \
        #condition, __FILE__, __LINE__};                                                    \
    if (::snowflk::detail::mark_handler != nullptr) [[unlikely]] {                          \
      ::snowflk::detail::mark_handler(snowflk_mark, (condition));                           \
    }                                                                                       \
  } while (false)
