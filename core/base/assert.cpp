#include "core/base/assert.hpp"

#include <cstdlib>
#include <utility>

namespace snowflk {
namespace {
// Process-wide, and set before the first step. This and the coverage handler (maybe.hpp) are the
// core's only mutable globals.
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
AssertHandler assert_handler = nullptr;
}  // namespace

AssertHandler set_assert_handler(AssertHandler handler) {
  return std::exchange(assert_handler, handler);
}

void assert_failed(const char* expression, const char* file, int line) {
  const AssertInfo info{expression, file, line};
  if (assert_handler != nullptr) assert_handler(info);
  std::abort();
}

}  // namespace snowflk
