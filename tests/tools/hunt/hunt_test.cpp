// `sim hunt` on the unmodified core: reproducibility, saved state, and rejected input.
#include <nlohmann/json.hpp>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

nlohmann::json hunted(const Scratch& scratch, const std::string& arguments) {
  const Ran ran = snowflk(scratch, "sim hunt --json " + arguments);
  INFO(ran.out << ran.err);
  REQUIRE(ran.exit == 0);
  return nlohmann::json::parse(ran.out);
}

TEST_CASE("a hunt depends on its seed and its shard, and not on its jobs") {
  const Scratch scratch;
  const std::string hunt = "--without corpus,whole --runs 200 ";
  const auto first = hunted(scratch, hunt);
  CHECK(first["runs"] == 200);
  CHECK(hunted(scratch, hunt + "--jobs 3") == first);
  CHECK(hunted(scratch, hunt + "--seed 2")["digest"] != first["digest"]);
  CHECK(hunted(scratch, hunt + "--shard 1/4")["digest"] !=
        hunted(scratch, hunt + "--shard 2/4")["digest"]);
  CHECK(hunted(scratch, "--runs 20") == hunted(scratch, "--runs 20 --jobs 2"));
}

TEST_CASE("a corpus reproduces its hunt's coverage, even after distilling") {
  const Scratch scratch;
  const std::string hunt = "--without corpus,whole ";
  const auto first = hunted(scratch, hunt + "--runs 200 --corpus all");
  CHECK(first["kept"] < 200);
  CHECK(hunted(scratch, hunt + "--seed 9 --corpus all --runs " + first["kept"].dump())["states"] ==
        first["states"]);
  REQUIRE(snowflk(scratch, "sim hunt " + hunt + "--corpus all --distil few/a.corpus").exit == 0);
  const std::size_t worlds = lines_of(read_whole_file(scratch.path("few/a.corpus"))).size() - 2;
  CHECK(worlds < first["kept"]);
  CHECK(hunted(scratch, hunt + "--corpus few --runs " + std::to_string(worlds))["states"] ==
        first["states"]);
}

TEST_CASE("new worlds take turns with the built-in corpus, but follow the user's corpus") {
  const Scratch scratch;
  const auto new_worlds = [&](const std::string& arguments) {
    const nlohmann::json summary = hunted(scratch, "--without whole " + arguments);
    int runs = 0;
    for (const auto& method : summary["methods"]) runs += method["worlds"].get<int>();
    return runs;
  };
  CHECK(new_worlds("--runs 12") == 3);
  scratch.file("a.corpus", "snowflk corpus 1\np1\np2\np3\np4\np5\np6\np7\np8\n");
  CHECK(new_worlds("--runs 12 --corpus .") == 1);
}

TEST_CASE("a hunt warns if it ends before the user's corpus does") {
  const Scratch scratch;
  scratch.file("a.corpus", "snowflk corpus 1\np1\np2\np3\n");
  const std::string hunt = "--without corpus,whole --corpus . ";
  CHECK(hunted(scratch, hunt + "--runs 3")["warnings"].empty());
  const Ran ran = snowflk(scratch, "sim hunt " + hunt + "--runs 2 --json");
  CHECK(ran.exit == 8);
  CHECK(ran.out.contains("1 of the 3 entries of --corpus were not run; raise --runs"));
}

TEST_CASE("a hunt credits a new seed to no mutation method") {
  const nlohmann::json summary = hunted(Scratch{}, "--without corpus,whole --runs 16");
  for (const auto& method : summary["methods"]) {
    CHECK(method["worlds"] == (method["name"] == "seed" ? 16 : 0));
  }
}

TEST_CASE("a hunt that uses up its budget exits with 0") {
  CHECK(hunted(Scratch{}, "--without corpus,whole --budget 2s")["failures"].empty());
}

TEST_CASE("a hunt refuses invalid arguments and corpora before it begins") {
  const Scratch scratch;
  check_refused(scratch, "sim hunt --runs 0", "--runs");
  check_refused(scratch, "sim hunt --runs 5 --budget 1s", "--budget");
  check_refused(scratch, "sim hunt --budget 0s", "--budget");
  check_refused(scratch, "sim hunt --shard 4/4", "--shard");
  check_refused(scratch, "sim hunt --without whole,protocol", "every kind of node");
  check_refused(scratch, "sim hunt --corpus ''", "--corpus");
  check_refused(scratch, "sim hunt --corpus missing --distil b.corpus", "no such directory");
  check_refused(scratch, "sim hunt --example-raft=bogus", "must be timer, vote");
  scratch.file("._a.corpus", "hidden");
  scratch.file("0.corpus", "");
  scratch.file("a.corpus", "w1\n");
  check_refused(scratch, "sim hunt --distil a.corpus", "is not overwritten");
  check_refused(scratch, "sim hunt --corpus .", "a.corpus:1: not a corpus file");
  const std::string head =
      "\xef\xbb\xbf"
      "snowflk corpus 1\r\nw1 r2\r\n";
  for (const std::string line : {"x1", "w", "w1 q2", "w99999999999", "w1 f1"}) {
    scratch.file("a.corpus", head + line);
    check_refused(scratch, "sim hunt --corpus .", "a.corpus:3: invalid corpus entry");
  }
  scratch.file("a.corpus", head);
  CHECK(hunted(scratch, "--without corpus --corpus . --runs 1")["kept"] == 1);
}

}  // namespace
}  // namespace snowflk::testing
