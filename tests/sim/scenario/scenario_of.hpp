// Makes scenarios for tests.
#pragma once

#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {

/// Parses the JSON `members` as a scenario, adding "format" and "story". Fails the test on an
/// error.
inline Scenario scenario_of(const std::string& members) {
  auto scenario = parse(R"({"format": 3, "story": "s", )" + members + "}");
  if (!scenario) FAIL(describe(members, scenario.error()));
  return *std::move(scenario);
}

}  // namespace snowflk::sim::scenario
