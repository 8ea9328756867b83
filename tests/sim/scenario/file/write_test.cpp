// A written scenario spells out its world, so that it does not depend on the generator.
#include "sim/scenario/file/write.hpp"

#include <string>

#include "tests/sim/scenario/file/options_text.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

Scenario swarm_in(const SimModeSpec& mode) {
  return scenario_of(fmt::format(R"("swarm": true, "mode": "{}")", mode.name));
}

Scenario parse_written(const std::string& text) {
  auto scenario = parse(text);
  if (!scenario) FAIL(describe(text, scenario.error()));
  return *std::move(scenario);
}

TEST_CASE("a spelled-out world parses back to exactly the generated options") {
  for (const SimModeSpec& mode : kSimModeSpecs) {
    const Scenario swarm = swarm_in(mode);
    for (u64 seed = 1; seed <= 500; ++seed) {
      CAPTURE(mode.name, seed);
      const WorldOptions generated = run_options(swarm, seed);
      const Scenario again = parse_written(write_with_options(swarm, generated));
      REQUIRE_FALSE(again.swarm);
      REQUIRE(options_text(run_options(again, again.seed)) == options_text(generated));
    }
  }
}

TEST_CASE("a spelled-out world runs exactly as the generated one") {
  for (const SimModeSpec& mode : kSimModeSpecs) {
    const Scenario swarm = swarm_in(mode);
    for (u64 seed = 1; seed <= 8; ++seed) {
      CAPTURE(mode.name, seed);
      const Scenario again = parse_written(write_with_options(swarm, run_options(swarm, seed)));
      CHECK(run(again, again.seed, nullptr).digest == run(swarm, seed, nullptr).digest);
    }
  }
}

TEST_CASE("a scenario keeps its options when it is written") {
  for (const std::string members :
       {R"("nodes": 5)", R"("node": {"bootstraps": false})", R"("versions": {"2": 6})",
        R"("node": {"segment_bytes": 65536, "batch_bytes_max": 16384})", R"("mode": "protocol")",
        R"("manual": ["timers"])", R"("start": {"1": {"log": [1], "commit": 0}})"}) {
    for (const std::string format : {R"("format": 3, )", R"("form": 2, )", ""}) {
      CAPTURE(format, members);
      const Scenario scenario = parse_written(R"({"story": "s", )" + format + members + "}");
      const WorldOptions options = run_options(scenario, 1);
      for (const std::string& text :
           {write_with_options(scenario, options), write(scenario, options, "{}")}) {
        CHECK(options_text(run_options(parse_written(text), 1)) == options_text(options));
      }
    }
  }
}

}  // namespace
}  // namespace snowflk::sim::scenario
