// Ends the process after a failed assertion.
#include "core/base/assert.hpp"

#include <cstdlib>
#include <utility>

namespace snowflk {
namespace {
// One handler for the process, set before the first step. The core has two mutable globals; this is
// one of them.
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
