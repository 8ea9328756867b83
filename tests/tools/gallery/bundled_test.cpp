// Bundled scenarios: `sim list` lists them, and other commands accept them by name.
#include <filesystem>
#include <set>
#include <string>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("sim list names every scenario but the regression tests, and each name once") {
  const Scratch scratch;
  const Ran text = snowflk(scratch, "sim list");
  const Ran json = snowflk(scratch, "sim list --json");
  CHECK(text.exit == 0);
  CHECK(text.out.starts_with("The course:\n  election  "));
  CHECK(json.err.empty());
  CHECK(contains(json.out, R"({"name":"figure8","topic":"replication","title":"Figure 8",)"
                           R"("lesson":6,"story":")"));
  std::set<std::string> names;
  for (const auto& file :
       std::filesystem::recursive_directory_iterator{SNOWFLK_SOURCE_DIR "/scenarios"}) {
    if (!file.is_regular_file() || file.path().parent_path().filename() == "bugs") continue;
    const std::string name = file.path().stem().string();
    CAPTURE(name);
    CHECK(names.insert(name).second);
    CHECK(contains(text.out, "\n  " + name + "  "));
  }
  CHECK(lines_of(json.out).size() == names.size());
  for (const std::string& line : lines_of(text.out)) CHECK(line.size() <= 100);
}

TEST_CASE("a bundled scenario runs by its name as its file does") {
  const Scratch scratch;
  const Ran named = snowflk(scratch, "sim run figure8 --seed 3");
  const Ran file = snowflk(
      scratch, "sim run " SNOWFLK_SOURCE_DIR "/scenarios/replication/figure8.json --seed 3");
  CHECK(named.exit == 0);
  REQUIRE(named.out.starts_with("scenario=figure8 hash="));
  CHECK(named.out.substr(named.out.find(" hash=")) == file.out.substr(file.out.find(" hash=")));
}

TEST_CASE("every command that takes a scenario takes a bundled one") {
  const Scratch scratch;
  for (const char* arguments :
       {"sim replay write --at 50", "sim bisect write", "sim gallery pages write",
        "sim campaign run write --seeds 1..2 --out results"}) {
    CAPTURE(arguments);
    CHECK(snowflk(scratch, arguments).exit == 0);
  }
  CHECK(contains(snowflk(scratch, "sim explore --crash-points write --budget-runs 2").out,
                 "explored write, seed 1"));
  for (const char* arguments : {"sim shrink write", "sim explain write"}) {
    const Ran ran = snowflk(scratch, arguments);
    CHECK(contains(ran.out + ran.err, "seed 1 of write"));
  }
}

TEST_CASE("a file overrides the bundled scenario of its name, and a directory does not") {
  const Scratch scratch;
  scratch.file("figure8", R"({"story": "My own.", "script": [{"until": "leader"}]})");
  CHECK(contains(snowflk(scratch, "sim run figure8").out, "\nMy own.\n"));
  std::filesystem::create_directory(scratch.path("election"));
  CHECK(snowflk(scratch, "sim run election").exit == 0);
}

TEST_CASE("an unknown name is answered with the nearest one and with sim list") {
  const Scratch scratch;
  const std::string advice = "the nearest is \"figure8\" (see snowflk sim list)";
  check_refused(scratch, "sim run figur8", advice);
  check_refused(scratch, "sim shrink scenarios/figure8.json", advice);
  check_refused(scratch, "sim run zzz", "no bundled scenario has this name (see snowflk sim list)");
  CHECK(snowflk(scratch, "sim run my/zzz.json").err ==
        "snowflk: my/zzz.json: No such file or directory\n");
}

}  // namespace
}  // namespace snowflk::testing
