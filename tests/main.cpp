// Linked into every test program, so that a failed SNOWFLK_ASSERT prints its source location.
//
// main() is Catch2's.
#include <cstdio>

#include "core/base/assert.hpp"

namespace {

void print_and_return(const snowflk::AssertInfo& info) {
  std::fprintf(stderr, "%s:%d: assertion failed: %s\n", info.file, info.line, info.expression);
  std::fflush(stderr);
}

[[maybe_unused]] const bool kInstalled = [] {
  snowflk::set_assert_handler(print_and_return);
  return true;
}();

}  // namespace
