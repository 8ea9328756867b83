// Files that release 0.4 wrote still open; make_release_0_4 shows how they were made. That release
// saved a generated world as its seed, which gives another world today.
#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

const std::string kLostWorld = "the world that an earlier release generated from seed 1";

void unpack_release_0_4(const Scratch& scratch) {
  const std::string archive = SNOWFLK_SOURCE_DIR "/tests/tools/run/release_0_4.tar.gz";
  REQUIRE(run_program(scratch, "tar", "-xzf " + archive).exit == 0);
}

TEST_CASE("0.4: the trace and the chain file of a script are compared, and fail again") {
  const Scratch scratch;
  unpack_release_0_4(scratch);
  for (const std::string file : {"lies.trace", "lies.chain"}) {
    const Ran replayed = snowflk(scratch, "sim replay " + file);
    INFO(replayed.out << replayed.err);
    CHECK(replayed.exit == 9);
    CHECK(contains(replayed.out, "recorded by build 0.4.0"));
    CHECK_FALSE(contains(replayed.out, kLostWorld));
    const Ran again = snowflk(scratch, "sim replay " + file + " --page run.html");
    CHECK(again.exit == 3);
    CHECK(contains(again.out, "property=leader_completeness"));
  }
}

TEST_CASE("0.4: the trace and the chain file of a generated world say that it is lost") {
  const Scratch scratch;
  unpack_release_0_4(scratch);
  for (const std::string file : {"random.trace", "random.chain"}) {
    const Ran replayed = snowflk(scratch, "sim replay " + file);
    INFO(replayed.out << replayed.err);
    CHECK(replayed.exit == 9);
    CHECK(contains(replayed.out, kLostWorld));
    const Ran again = snowflk(scratch, "sim replay " + file + " --page run.html");
    CHECK(again.exit == 8);
    CHECK(contains(again.err, kLostWorld));
  }
}

TEST_CASE("0.4: a shrunk scenario fails again") {
  const Scratch scratch;
  unpack_release_0_4(scratch);
  const Ran ran = snowflk(scratch, "sim run lies.min.json");
  CHECK(ran.exit == 3);
  CHECK(contains(ran.out, "property=leader_completeness"));
}

TEST_CASE("0.4: a scenario that was saved for a generated world never passes") {
  const Scratch scratch;
  unpack_release_0_4(scratch);
  const std::string saved = "snowflk-leaderless-seed1.priorities.json";
  CHECK(snowflk(scratch, "sim run " + saved).exit == 3);

  // Without its expectation, it stands for a failure that today's world does not show.
  std::string text = read_whole_file(scratch.path(saved));
  const std::string expectation = R"("became_leader": 0)";
  text.erase(text.find(expectation), expectation.size());
  scratch.file("fixed.json", text);
  const auto check_inconclusive = [&](const std::string& flags) {
    const Ran ran = snowflk(scratch, "sim run fixed.json " + flags);
    INFO(ran.out << ran.err);
    CHECK(ran.exit == 8);
    CHECK(contains(ran.err, kLostWorld));
  };
  check_inconclusive("");
  check_inconclusive("--seeds 1..2");
  REQUIRE(snowflk(scratch, "sim migrate fixed.json").exit == 0);
  check_inconclusive("");
}

TEST_CASE("0.4: a hunt continues from a corpus") {
  const Scratch scratch;
  unpack_release_0_4(scratch);
  REQUIRE(contains(run_program(scratch, "cat", "corpus/*").out, " g14"));
  const Ran ran = snowflk(scratch, "sim hunt --corpus corpus --runs 3");
  CHECK(ran.exit == 0);
  CHECK(ran.err.empty());
  CHECK(ran.out.starts_with("runs=3 failed=0 "));
}

TEST_CASE("0.4: the results of a campaign are merged and reported") {
  const Scratch scratch;
  unpack_release_0_4(scratch);
  const Ran merged = snowflk(scratch, "sim campaign merge campaigns");
  CHECK(merged.exit == 42);
  CHECK(contains(merged.out, "failures=2 first=1 last=2 kind=safety/expectation build=0.4.0"));
  CHECK(snowflk(scratch, "sim campaign report campaigns").exit == 0);
}

TEST_CASE("0.4: a command with --generator is rejected with advice") {
  const Scratch scratch;
  for (const std::string command : {"swarm --seeds 1 --generator 14", "swarm --generator=14",
                                    "run s.json --generator 14", "campaign run --generator 14"}) {
    check_refused(scratch, "sim " + command, "--generator was removed after release 0.4");
  }
}

}  // namespace
}  // namespace snowflk::testing
