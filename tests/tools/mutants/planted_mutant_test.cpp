// Mutants of the core: the searches find them, and `sim shrink` and `sim explain` handle the
// failure.
#include <filesystem>
#include <regex>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "tests/tools/mutants/failing_seeds.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("priorities and forks find a mutant, and the failure can be shrunk") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B27";
  scratch.file("short.json",
               R"({"format": 3, "story": "Short.", "swarm": true, "duration": "4s"})");
  for (const std::string strategy : {"forks", "priorities"}) {
    CAPTURE(strategy);
    const Ran found = run_program(
        scratch, mutant,
        "sim explore --" + strategy + " short.json --budget-runs 5000 --jobs 2 --save none");
    CHECK(found.exit == 3);
    CHECK(contains(found.out, "commit_restriction does not hold: "));
    std::smatch command;
    const std::regex to_shrink{"to shrink it: snowflk (sim shrink [^\\n]+)"};
    REQUIRE(std::regex_search(found.out, command, to_shrink));
    const Ran small =
        run_program(scratch, mutant, command[1].str() + " --runs 200 --out small.json");
    CHECK(small.exit == 0);
    CHECK(run_program(scratch, mutant, "sim run small.json").exit == 3);
    CHECK(snowflk(scratch, "sim run small.json").exit == 0);
  }
}

TEST_CASE("the story says so if a check fails only in a quiescent probe") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B27";
  scratch.file("late.json", R"({"format": 3, "story": "Late.", "swarm": true, "duration": "4s",
      "priorities": {"depth": 3, "steps": 2000, "window": "20ms"}})");
  const std::string run = "sim run late.json --failures none --seed ";
  const std::string told = "the run continues on a copy, where a probe ";
  // About one failure in ten comes in a probe.
  const auto is_told = [&](const std::string& seed) {
    return contains(run_program(scratch, mutant, run + seed).out, told);
  };
  const auto seeds =
      failing_seeds(scratch, mutant, "run late.json", "commit_restriction", 1, is_told);
  CHECK_FALSE(contains(snowflk(scratch, run + seeds.front()).out, told));
}

TEST_CASE("Raft-only nodes find a mutant of Raft, and the shrunk failure passes without it") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B43";
  const Ran found =
      run_program(scratch, mutant, "sim swarm --mode protocol --seeds 1..20 --jobs all");
  CHECK(found.exit == 3);
  std::smatch command;
  const std::regex to_shrink{"to shrink it: snowflk (sim shrink [^\\n]+)"};
  REQUIRE(std::regex_search(found.out, command, to_shrink));
  CHECK(run_program(scratch, mutant, command[1].str() + " --runs 200 --out small.json").exit == 0);
  CHECK(contains(read_whole_file(scratch.path("small.json")), R"("mode": "protocol")"));
  CHECK(run_program(scratch, mutant, "sim run small.json").exit == 3);
  CHECK(snowflk(scratch, "sim run small.json").exit == 0);
}

TEST_CASE("sim explain says which classes of faults a failing seed needs, and until when") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B27";
  const std::string seed = failing_seeds(scratch, mutant, "swarm", "commit_restriction", 1).front();
  const Ran found = run_program(scratch, mutant, "sim swarm --json --seeds " + seed);
  CHECK(found.exit == 3);
  const std::string explain = "sim explain snowflk-swarm-seed" + seed + ".trace --jobs 2";
  const Ran told = run_program(scratch, mutant, explain);
  CHECK(told.exit == 0);
  CHECK(contains(told.out, "commit_restriction does not hold: "));
  CHECK(contains(told.out, "class of faults      without it\n"));
  CHECK(contains(told.out, "fails alike\n"));
  CHECK(contains(told.out, "these faults alone reproduce the failure: "));
  std::smatch counts;
  const std::regex counted{
      "classes=(\\d+) needed=(\\d+) enough=(\\d+) decided_at=([^ ]+) runs=\\d+\n$"};
  REQUIRE(std::regex_search(told.out, counts, counted));
  CHECK(std::stoi(counts[2].str()) > 0);
  CHECK(std::stoi(counts[3].str()) < std::stoi(counts[1].str()));
  const Ran json = run_program(scratch, mutant, explain + " --json");
  const auto object = nlohmann::json::parse(json.out);
  CHECK(object["property"] == "commit_restriction");
  CHECK(object["classes"].size() == std::stoul(counts[1].str()));
  CHECK(object["enough"].size() == std::stoul(counts[3].str()));
  CHECK(object["decided_at_ns"] > 0);
  CHECK(object["decided_at_ns"] <= nlohmann::json::parse(found.out)["virtual_ns"]);
}

TEST_CASE("if an assertion ends a run, every event before it can be shown") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B29";
  const std::string seed = failing_seeds(scratch, mutant, "swarm", "assertion", 1).front();
  const std::string trace = "snowflk-swarm-seed" + seed + ".trace";
  const Ran found = run_program(scratch, mutant, "sim swarm --seeds " + seed);
  CHECK(found.exit == 7);
  CHECK(contains(found.out, "its trace: ./" + trace + " "));
  CHECK(contains(found.out, "to shrink it: snowflk sim shrink ./" + trace + "\n"));
  CHECK(contains(found.out, "verdict=assertion seed=" + seed + " property=assertion\n"));
  const Ran shown = run_program(scratch, mutant, "sim replay " + trace + " --at 100ms");
  CHECK(shown.exit == 0);
  std::smatch last;
  const std::regex end{"the run ends after event (\\d+): assertion failed: "};
  REQUIRE(std::regex_search(shown.err, last, end));
  CHECK(run_program(scratch, mutant, "sim replay " + trace + " --at " + last[1].str()).exit == 0);
  CHECK(contains(run_program(scratch, mutant, "sim replay " + trace + " --at 99s").err,
                 last[1].str() + " is the last event: the run has none after it"));
  const Ran twice = run_program(scratch, mutant, "sim bisect " + trace);
  CHECK(twice.exit == 0);
  CHECK(contains(twice.out, "an assertion ends both runs: A after event " + last[1].str() +
                                ", B after event " + last[1].str() + "\n"));
  CHECK(contains(twice.out, "verdict=equal events=" + last[1].str() + "\n"));
}

TEST_CASE("sim explain needs every step of a schedule that sim shrink calls minimal") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B50";
  const std::string seed =
      failing_seeds(scratch, mutant, "swarm", "whole_terms_skipped", 1).front();
  CHECK(run_program(scratch, mutant, "sim swarm --failures . --seeds " + seed).exit == 4);
  // An output path that is a symbolic link must remain one.
  scratch.file("target.json", "before");
  std::filesystem::create_symlink("target.json", scratch.path("small.json"));
  const Ran small = run_program(scratch, mutant,
                                "sim shrink snowflk-swarm-seed" + seed + ".trace --out small.json");
  CHECK(contains(small.out, "minimal=yes"));
  CHECK(std::filesystem::is_symlink(scratch.path("small.json")));
  CHECK(contains(read_whole_file(scratch.path("target.json")), "whole_terms_skipped"));
  // A shrunk scenario is a schedule already, and is not recorded again.
  const Ran again = run_program(scratch, mutant, "sim shrink small.json --out again.json");
  std::smatch before;
  std::smatch after;
  const std::regex events{" events=(\\d+) "};
  REQUIRE(std::regex_search(small.out, before, events));
  REQUIRE(std::regex_search(again.out, after, events));
  CHECK(before[1].str() == after[1].str());
  const Ran explained = run_program(scratch, mutant, "sim explain small.json");
  std::smatch counts;
  const std::regex counted{"steps=(\\d+) needed=(\\d+) "};
  REQUIRE(std::regex_search(explained.out, counts, counted));
  CHECK(counts[1].str() == counts[2].str());
}

TEST_CASE("a mutant that only costs time is found in a few random worlds") {
  const Scratch scratch;
  const std::pair<std::string, std::string> mutants[] = {{"B50", "whole_terms_skipped"},
                                                         {"S01", "undisturbed_leader"}};
  for (const auto& [mutant, property] : mutants) {
    CAPTURE(mutant);
    const Ran found = run_program(scratch, SNOWFLK_BINARY_DIR "/tests/snowflk_planted_" + mutant,
                                  "sim swarm --seeds 1..50 --failures none");
    CHECK(found.exit == 4);
    CHECK(contains(found.out, property + " does not hold: "));
  }
}

// This mutant treats followers differently by node ID, which breaks symmetry.
TEST_CASE("a core that does not treat nodes alike is searched again without symmetry") {
  const Scratch scratch;
  const std::string mutant = SNOWFLK_BINARY_DIR "/tests/snowflk_planted_B43";
  const Ran found = run_program(scratch, mutant, "sim explore --exhaustive --nodes 3 --terms 2");
  CHECK(found.exit == 3);
  CHECK(contains(found.err, "the Raft code depends on node ids"));
  CHECK(contains(found.out, "symmetry=no"));
  CHECK(contains(found.out, "the shortest counterexample has "));
  CHECK(run_program(scratch, mutant, "sim run snowflk-explore.json").exit == 3);
  CHECK(snowflk(scratch, "sim run snowflk-explore.json").exit == 0);
}

}  // namespace
}  // namespace snowflk::testing
