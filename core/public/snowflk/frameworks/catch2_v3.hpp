// The adapter for Catch2 3. Listeners must be registered before the tests start, so this one exists
// in the calling process too, where it does nothing.
#pragma once

#ifndef CATCH_AMALGAMATED_HPP_INCLUDED
#include <catch2/catch_test_macros.hpp>
#include <catch2/interfaces/catch_interfaces_capture.hpp>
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
    if (!in_child() || result.isOk()) return;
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

}  // namespace snowflk::detail
