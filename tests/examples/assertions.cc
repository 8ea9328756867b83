// A user's test, which assertions.sh compiles for each framework. The variables CALLBACK and
// ASSERTION choose what it does. It ignores the result: the assertion alone must fail the test.
#include <cstdlib>
#include <string_view>

#include "tests/examples/assertion_callbacks.hpp"

#ifdef SNOWFLK_FIRST
#include <snowflk/testing.hpp>
#endif

#include FRAMEWORK

#ifndef SNOWFLK_FIRST
#include <snowflk/testing.hpp>
#endif

void assert_negative(int value) {
  const std::string_view kind = std::getenv("ASSERTION");
  if (kind == "crash") std::abort();
#ifdef DOCTEST_CHECK
  DOCTEST_CHECK(value == 7);
  if (kind == "nonfatal") DOCTEST_CHECK(value < 0);
  if (kind == "fatal") DOCTEST_REQUIRE(value < 0);
#elif defined(BOOST_CHECK)
  BOOST_CHECK(value == 7);
  if (kind == "nonfatal") BOOST_CHECK(value < 0);
  if (kind == "fatal") BOOST_REQUIRE(value < 0);
#elif defined(CHECK)
#ifdef SKIP
  if (kind == "skip") SKIP("not today");
#endif
  CAPTURE(value);
  CHECK(value == 7);
  CHECK_FALSE(value == 8);
  CHECK_NOFAIL(value == 8);
  CHECK_THROWS(kind.at(99));
  if (kind == "nonfatal") CHECK(value < 0);
  if (kind == "fatal") REQUIRE(value < 0);
  if (kind == "negated") CHECK_FALSE(value > 0);
  if (kind == "explicit") FAIL_CHECK("not negative");
  if (kind == "throws") CHECK_NOTHROW(kind.at(99));
  if (kind == "returns") CHECK_THROWS(kind.at(0));
#elif defined(EXPECT_TRUE)
  EXPECT_EQ(value, 7);
  SUCCEED();
  if (kind == "skip") GTEST_SKIP() << "not today";
  if (kind == "nonfatal") EXPECT_TRUE(value < 0);
  if (kind == "fatal") ASSERT_TRUE(value < 0);
#else
  RC_ASSERT(value == 7);
  if (kind == "fatal") RC_ASSERT(value < 0);
#endif
}

#ifdef CHECK
TEST_CASE("callback") { run_callback(std::getenv("CALLBACK")); }
#elif defined(BOOST_CHECK)
BOOST_AUTO_TEST_CASE(callback) { run_callback(std::getenv("CALLBACK")); }
#elif defined(EXPECT_TRUE)
TEST(User, Callback) { run_callback(std::getenv("CALLBACK")); }
#else
int main() { return run_callback(std::getenv("CALLBACK")) ? 0 : 1; }
#endif
