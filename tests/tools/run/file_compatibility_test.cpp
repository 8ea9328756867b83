// Files that version 0.1.0 wrote are still read by the commands for them. tests/kept/make shows how
// they were made; the *.out files among them hold what that version printed.
#include <filesystem>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

/// The runs of tests/kept, unpacked.
class ArchivedRuns {
 public:
  ArchivedRuns() {
    const std::string archive = SNOWFLK_SOURCE_DIR "/tests/kept/runs.tar.gz";
    REQUIRE(run_program(scratch_, "tar", "-xzf " + archive).exit == 0);
  }
  /// Runs the command in their directory.
  [[nodiscard]] Ran snowflk(const std::string& arguments) const {
    return run_program(scratch_, "cd runs &&", SNOWFLK_BINARY_DIR "/bin/snowflk " + arguments);
  }
  [[nodiscard]] std::string path(const std::string& name) const {
    return scratch_.path("runs/" + name);
  }
  [[nodiscard]] std::string last_line_of(const std::string& name) const {
    return lines_of(read_whole_file(path(name))).back();
  }
  /// The merged results as they are written today.
  [[nodiscard]] std::string merged_without_generator() const {
    return run_program(scratch_, "sed", R"('s/,"generator":6//g' runs/merged.ndjson)").out;
  }

 private:
  Scratch scratch_;
};

// Frames, metadata and the core have changed since these runs were recorded. So a replay differs
// from an early event on. It says where, and which build has made the recording.
TEST_CASE("snowflk.trace/1: a trace is replayed up to the first event that differs") {
  const ArchivedRuns runs;
  const Ran ran = runs.snowflk("sim replay short.trace");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 9);
  CHECK(contains(ran.out, "recorded by build 0.1.0+38bd20e61ff5, replayed by build "));
  CHECK(
      contains(ran.out, "the first event that differs: recorded event 26 at 0.000835s on node 2"));
  CHECK(lines_of(ran.out).back() == "verdict=diverged seed=3");
}

TEST_CASE("snowflk.trace/1: the trace of a failure is read, and explained by a new run") {
  const ArchivedRuns runs;
  const Ran ran = runs.snowflk("sim replay snowflk-fails-seed1.trace");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 9);
  CHECK(contains(ran.out, "the first event that differs: recorded event 28"));
  const Ran explained = runs.snowflk("sim explain snowflk-fails-seed1.trace");
  CHECK(explained.exit == 0);
  CHECK(contains(explained.out, "steps=7 needed=5 "));
}

TEST_CASE("snowflk.chain/1: a chain file is replayed up to the first digest that differs") {
  const ArchivedRuns runs;
  const Ran ran = runs.snowflk("sim replay short.chain");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 9);
  CHECK(lines_of(ran.out).back().starts_with("verdict=diverged"));
}

TEST_CASE("a history in NDJSON is checked") {
  const ArchivedRuns runs;
  const Ran ran = runs.snowflk("sim check short.ndjson");
  CHECK(ran.exit == 0);
  CHECK(ran.out.starts_with("verdict=linearizable operations=13 "));
}

TEST_CASE("snowflk.campaign/2: the results of a campaign are merged and reported") {
  const ArchivedRuns runs;
  const Ran merged = runs.snowflk("sim campaign merge campaigns --into again.ndjson");
  INFO(merged.out << merged.err);
  CHECK(merged.exit == 42);
  CHECK(
      contains(merged.out, "failures=7 first=1 last=10 kind=safety/expectation build=0.1.0+38bd"));
  CHECK(lines_of(merged.out).back() == runs.last_line_of("merge.out"));
  CHECK(read_whole_file(runs.path("again.ndjson")) == runs.merged_without_generator());
  CHECK(runs.snowflk("sim campaign report campaigns").exit == 0);
  const std::string shard = "campaigns/kept/shard-00000-of-00001/";
  CHECK(runs.snowflk("sim replay " + shard + "fail-1.trace").exit == 9);
}

TEST_CASE("snowflk.campaign.merged/2: a merged file is merged again") {
  const ArchivedRuns runs;
  const Ran merged = runs.snowflk("sim campaign merge merged.ndjson --into again.ndjson");
  CHECK(merged.exit == 42);
  CHECK(read_whole_file(runs.path("again.ndjson")) == runs.merged_without_generator());
}

// The same seed may give a different run in another build, so only the same build may resume.
TEST_CASE("a campaign or search from another build is rejected and left unchanged") {
  const ArchivedRuns runs;
  const auto refused = [&](const std::string& arguments, const std::string& file,
                           const std::string& why) {
    CAPTURE(arguments);
    const std::string before = read_whole_file(runs.path(file));
    const Ran ran = runs.snowflk(arguments);
    CHECK(ran.exit == 1);
    CHECK(lines_of(ran.err).size() == 1);
    CHECK(contains(ran.err, why));
    CHECK(read_whole_file(runs.path(file)) == before);
  };
  refused("sim campaign run sometimes.json --seeds 1..12 --name kept --ledger",
          "campaigns/kept/shard-00000-of-00001/results.ndjson",
          "holds results of build 0.1.0+38bd20e61ff5, not ");
  refused("sim explore --priorities --resume priorities.search --budget-runs 1",
          "priorities.search",
          "the checkpoint was saved by build 0.1.0+38bd20e61ff5, but this is build ");
  refused("sim explore --exhaustive --resume exhaustive.search", "exhaustive.search",
          "the search was saved by another build");
}

TEST_CASE("disk format 0: inspect reads the data directories, and their nodes would start") {
  const Scratch scratch;
  const std::string archive = SNOWFLK_SOURCE_DIR "/tests/kept/data.tar.gz";
  REQUIRE(run_program(scratch, "tar", "-xzf " + archive).exit == 0);
  int truncations = 0;
  for (const std::string node : {"1", "2", "3"}) {
    const Ran ran = snowflk(scratch, "inspect data/node" + node);
    CHECK(ran.exit == 0);
    CHECK(lines_of(ran.out).back() == "verdict=starts entries=477 commit=477");
    truncations += contains(ran.out, " trunc_from=") ? 1 : 0;
  }
  CHECK(truncations == 1);
}

TEST_CASE("a scenario that sim explore found fails again") {
  const ArchivedRuns runs;
  const Ran ran = runs.snowflk("sim run snowflk-calm-seed1.priorities.json");
  CHECK(ran.exit == 3);
  CHECK(contains(ran.out, "property=expectation"));
}

}  // namespace
}  // namespace snowflk::testing
