// Runs properties (RapidCheck) inside a Catch2 test case.
//
// A property draws from a fixed seed, so that a failing run fails again. On failure, the test
// prints the smallest counterexample and the command that repeats exactly that case.
#pragma once

#include <rapidcheck.h>

#include <functional>
#include <string>
#include <utility>

#include "tests/support/cases.hpp"

namespace snowflk::testing {

/// Checks `property` and fails the running test case if it does not hold. Tries `cases` cases, and
/// ten times as many if LONG_TESTS is set, and a quarter of them in builds with sanitizers. `hint`
/// may add a line about the smallest counterexample, which is the last case that failed.
void run_property(const std::string& property_name, const rc::detail::Property& property, int cases,
                  const std::function<std::string()>& hint);

/// `testable` takes generated arguments, or draws them with `*rc::gen::…`. It returns bool, or void
/// if it uses RC_ASSERT.
template <typename Testable>
void check_property(const std::string& property_name, Testable&& testable, int cases = 100,
                    const std::function<std::string()>& hint = {}) {
  run_property(property_name, rc::detail::toProperty(std::forward<Testable>(testable)), cases,
               hint);
}

}  // namespace snowflk::testing
