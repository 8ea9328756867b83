// The adapter for GoogleTest.
#pragma once

#include <gtest/gtest.h>

#include "snowflk/frameworks/hooks.hpp"

namespace snowflk::detail {

class GoogleTestAdapter final : public ::testing::EmptyTestEventListener {
 public:
  static void intercept() {
    ::testing::UnitTest::GetInstance()->listeners().Append(new GoogleTestAdapter);
  }
  static void report(const char* file, int line, const std::string& message) {
    ADD_FAILURE_AT(file, line) << message;
  }
  static void skip(const std::string& message) {
    [&] { GTEST_SKIP() << message; }();
    // GoogleTest ends the current test at this exception, and reports nothing more.
    throw SkipException<::testing::AssertionException>{
        ::testing::TestPartResult{::testing::TestPartResult::kSkip, "", 0, ""}};
  }
  static std::string current_test() {
    const auto* const test = ::testing::UnitTest::GetInstance()->current_test_info();
    return test == nullptr ? "" : std::string{test->test_suite_name()} + "." + test->name();
  }

  void OnTestPartResult(const ::testing::TestPartResult& result) override {
    if (result.skipped()) skip_run("GTEST_SKIP", result.message());
    if (!result.failed()) return;
    fail_run(kGoogleTest, result.file_name(), result.line_number(), result.message());
  }
};

inline const bool kGoogleTestRegistered =
    register_framework({kGoogleTest, GoogleTestAdapter::intercept, GoogleTestAdapter::report,
                        GoogleTestAdapter::current_test}) &&
    register_skip("GTEST_SKIP", GoogleTestAdapter::skip);

}  // namespace snowflk::detail
