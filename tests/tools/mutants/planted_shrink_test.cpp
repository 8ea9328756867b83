// Failures of a mutant of the core shrink to small scenarios, whichever seed found them.
#include <filesystem>
#include <string>

#include <nlohmann/json.hpp>

#include "tests/support/cases.hpp"
#include "tests/tools/mutants/failing_seeds.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("failures of one mutant shrink to a few steps, whichever seed finds them") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B27";
  scratch.file("any.json", R"({"format": 3, "story": "Any.", "swarm": true})");
  for (const std::string& seed : failing_seeds(scratch, mutant, "run any.json",
                                               "commit_restriction", iteration_count(2, 2, 4))) {
    CAPTURE(seed);
    const Ran small = run_program(
        scratch, mutant, "sim shrink any.json --out small.json --jobs 2 --json --seed " + seed);
    CHECK(small.exit == 0);
    const auto object = nlohmann::json::parse(small.out);
    CHECK(object["minimal"] == true);
    CHECK(object["steps"].get<int>() <= 40);
    CHECK(object["faults"].get<int>() <= 10);
    CHECK(std::filesystem::file_size(scratch.path("small.json")) < 4096);
  }
}

TEST_CASE("a run of four seconds can be recorded as a schedule") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B27";
  scratch.file("long.json", R"({"format": 3, "story": "Long.", "swarm": true, "duration": "4s"})");
  for (const std::string& seed :
       failing_seeds(scratch, mutant, "run long.json", "commit_restriction", 3)) {
    CAPTURE(seed);
    const Ran small =
        run_program(scratch, mutant, "sim shrink long.json --seed " + seed + " --runs 40");
    CHECK(small.exit == 0);
    CHECK(contains(small.out, "shrunk nodes="));
  }
}

TEST_CASE("a run that cannot be a schedule is shrunk to a smaller world") {
  const Scratch scratch;
  scratch.file("busy.json", R"({"format": 3, "story": "No schedule has this expectation.",
    "nodes": 5, "duration": "8s", "workload": {"clients": 4, "operations": 400},
    "network": {"loss": "5%"}, "faults": {"process_crash_every": "2s", "pause_every": "2s"},
    "node": {"read_ahead_max": 2}, "expect": {"events_max": {"became_leader": 1}}})");
  const Ran small = snowflk(scratch, "sim shrink busy.json --seed 1 --out small.json");
  INFO(small.out << small.err);
  REQUIRE(small.exit == 0);
  CHECK(contains(small.out, "correct $.expect.events_max.became_leader"));
  const auto file = nlohmann::json::parse(read_whole_file(scratch.path("small.json")));
  CHECK(file["nodes"] == 3);
  CHECK(file["workload"]["clients"] == 1);
  // Of the node's settings, only the one that shortens the run remains.
  CHECK(file["node"] == nlohmann::json{{"bootstraps", false}});
  const Ran again = snowflk(scratch, "sim run small.json --failures none");
  CHECK(again.exit == 3);
  CHECK(contains(again.out, "expectation does not hold"));

  const Ran brief = snowflk(scratch, "sim shrink busy.json --seed 1 --out brief.json --runs 1");
  REQUIRE(brief.exit == 0);
  CHECK(nlohmann::json::parse(read_whole_file(scratch.path("brief.json")))["nodes"] == 5);
}

}  // namespace
}  // namespace snowflk::testing
