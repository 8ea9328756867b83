// Makes scenarios for tests.
#pragma once

#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {

/// Parses a scenario from its JSON `members`, adding "story". Fails the test if it is invalid.
inline Scenario scenario_of(const std::string& members) {
  auto scenario = parse(R"({"story": "s", )" + members + "}");
  if (!scenario) FAIL(describe(members, scenario.error()));
  return *std::move(scenario);
}

}  // namespace snowflk::sim::scenario
