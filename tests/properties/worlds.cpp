#include "tests/properties/worlds.hpp"

#include <ostream>

#include "core/base/assert.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"
#include "snowflk/rapidcheck.hpp"

namespace snowflk::sim {

rc::Gen<WorldOptions> worlds() {
  return rc::gen::map(snowflk::worlds(), [](const SimWorld& world) {
    const auto scenario = scenario::parse(world.scenario);
    SNOWFLK_ASSERT(scenario.has_value());
    return scenario::run_options(*scenario, scenario->seed);
  });
}

std::string scenario_text(const WorldOptions& options) {
  SNOWFLK_ASSERT(options.start.empty());
  scenario::Scenario scenario;
  scenario.story = "A world that a property drew.";
  return scenario::write_with_options(scenario, options);
}

void showValue(const WorldOptions& options, std::ostream& out) { out << scenario_text(options); }

}  // namespace snowflk::sim
