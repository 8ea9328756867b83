// base/assert.hpp: a failed assertion prints a message and aborts; a passing one does nothing.
#include "core/base/assert.hpp"

#include <unistd.h>

#include <csignal>
#include <string>

#include "tests/catch.hpp"
#include "tests/support/fatal_signal.hpp"

namespace snowflk {
namespace {

int handled = 0;

TEST_CASE("an assertion that fails terminates the process, in release too") {
  const volatile int two = 2;
  CHECK(terminating_signal([&] { SNOWFLK_ASSERT(two == 3); }) == SIGABRT);
}

TEST_CASE("an assertion that holds evaluates its condition once") {
  int evaluated = 0;
  SNOWFLK_ASSERT(++evaluated == 1);
  CHECK(evaluated == 1);
}

TEST_CASE("the handler is called before the process ends") {
  CHECK(terminating_signal([] {
          set_assert_handler([](const AssertInfo& info) {
            handled += 1;
            const bool says_what = std::string(info.expression) == "handled == 7";
            ::_exit(says_what ? 0 : 1);
          });
          SNOWFLK_ASSERT(handled == 7);
        }) == 0);
}

}  // namespace
}  // namespace snowflk
