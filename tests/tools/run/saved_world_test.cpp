// A saved failure spells out its world, so that it does not depend on the generator.
#include <nlohmann/json.hpp>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

/// Every world of this scenario fails, because it elects a leader.
void write_failing_swarm(const Scratch& scratch) {
  scratch.file("s.json", R"({"format": 3, "story": "Nobody leads.", "swarm": true,
    "duration": "200ms", "expect": {"events_max": {"became_leader": 0}}})");
}

/// Checks that the scenario `name` has a world of its own, which fails. Returns its digest.
std::string check_spelled_out(const Scratch& scratch, const std::string& name) {
  const std::string text = read_whole_file(scratch.path(name));
  INFO(text);
  const auto file = nlohmann::json::parse(text);
  CHECK(file.at("format") == 3);
  for (const char* key : {"swarm", "generator", "inconclusive"}) CHECK_FALSE(file.contains(key));
  const Ran ran = snowflk(scratch, "sim run --json --failures none " + name);
  REQUIRE(ran.exit == 3);
  const auto result = nlohmann::json::parse(ran.out);
  CHECK(result.at("property") == "expectation");
  CHECK(result.at("mode") == "scenario");
  return result.at("digest");
}

TEST_CASE("the trace of a generated world spells it out, and replays") {
  const Scratch scratch;
  write_failing_swarm(scratch);
  const Ran failed = snowflk(scratch, "sim run s.json --seeds 1..4 --json");
  REQUIRE(lines_of(failed.out).size() == 4);
  for (const std::string& line : lines_of(failed.out)) {
    const auto result = nlohmann::json::parse(line);
    const std::string trace = result.at("failure_file");
    CAPTURE(trace);
    REQUIRE_FALSE(trace.empty());
    const auto header = nlohmann::json::parse(lines_of(read_whole_file(scratch.path(trace))).at(0));
    CHECK_FALSE(header.contains("generator"));
    scratch.file("embedded.json", header.at("scenario_text"));
    CHECK(result.at("digest") == check_spelled_out(scratch, "embedded.json"));
    const Ran replayed = snowflk(scratch, "sim replay --json " + trace);
    REQUIRE(replayed.exit == 3);
    CHECK(nlohmann::json::parse(replayed.out).at("digest") == result.at("digest"));
  }
}

TEST_CASE("a shrunk file spells out its world") {
  const Scratch scratch;
  write_failing_swarm(scratch);
  REQUIRE(snowflk(scratch, "sim run s.json --seed 2").exit == 3);
  for (const std::string source : {"s.json --seed 2", "snowflk-s-seed2.trace"}) {
    CAPTURE(source);
    REQUIRE(snowflk(scratch, "sim shrink " + source + " --runs 5 --out small.json").exit == 0);
    check_spelled_out(scratch, "small.json");
  }
}

TEST_CASE("a file that sim explore saves spells out its world") {
  const Scratch scratch;
  write_failing_swarm(scratch);
  REQUIRE(snowflk(scratch, "sim explore --priorities s.json --budget-runs 1 --save none").exit ==
          3);
  check_spelled_out(scratch, "snowflk-s-seed1.priorities.json");
}

}  // namespace
}  // namespace snowflk::testing
