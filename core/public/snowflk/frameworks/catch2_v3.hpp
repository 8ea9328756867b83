// The adapter for Catch2 3. Listeners must be registered before the tests start, so this one exists
// in the calling process too, where it does nothing.
#pragma once

#ifndef CATCH_AMALGAMATED_HPP_INCLUDED
#include <catch2/catch_test_macros.hpp>
#include <catch2/interfaces/catch_interfaces_capture.hpp>
#if defined(SKIP) || defined(CATCH_SKIP)  // since version 3.3
#include <catch2/internal/catch_test_failure_exception.hpp>
#endif
#include <catch2/reporters/catch_reporter_event_listener.hpp>
#include <catch2/reporters/catch_reporter_registrars.hpp>
#endif

#include "snowflk/frameworks/catch2.hpp"

namespace snowflk::detail {

class Catch2Listener final : public Catch::EventListenerBase {
 public:
  using EventListenerBase::EventListenerBase;

  static void intercept() { in_child() = true; }
  static std::string current_test() { return Catch::getResultCapture().getCurrentTestName(); }

  void assertionEnded(const Catch::AssertionStats& stats) override {
    const Catch::AssertionResult& result = stats.assertionResult;
    if (!in_child()) return;
    if (result.getTestMacroName() == "SKIP") skip_run("SKIP", std::string{result.getMessage()});
    if (result.isOk()) return;
    fail_catch2_run(
        result.m_info,
        result.hasMessage() ? std::string{result.getMessage()} : result.getExpandedExpression(),
        stats.infoMessages);
  }

 private:
  static bool& in_child() {
    static bool value = false;
    return value;
  }
};

inline const Catch::ListenerRegistrar<Catch2Listener> kCatch2Listener{"snowflk"};
inline const bool kCatch2Registered = register_framework(
    {kCatch2, Catch2Listener::intercept, report_to_catch2, Catch2Listener::current_test});

#if defined(SKIP) || defined(CATCH_SKIP)
inline const bool kCatch2SkipRegistered = register_skip("SKIP", [](const std::string& message) {
  try {
    INTERNAL_CATCH_MSG("SKIP", Catch::ResultWas::ExplicitSkip, Catch::ResultDisposition::Normal,
                       message);
  } catch (const Catch::TestSkipException&) {
    throw SkipException<Catch::TestSkipException>{};
  }
});
#endif

}  // namespace snowflk::detail
