// `snowflk sim shrink` on scenarios that fail their own expectations, or cannot be recorded.
#include <filesystem>
#include <string>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

/// Two writes among steps that do not matter, and then `rest`.
std::string two_writes(const std::string& rest) {
  return R"({"story": "Two writes.", "script": [
    {"until": "leader", "as": "first"},
    {"propose": ["SET", "x", 1]}, {"run": "100ms"},
    {"propose": ["SET", "y", 5]}, {"run": "100ms"},
    {"propose": ["SET", "x", 2]}, {"until": "answered"}, {"run": "100ms"})" +
         rest;
}

/// Shrinks s.json, and returns the file of the result, which must fail with `finding`.
std::string shrunk_claim(const Scratch& scratch, const std::string& finding, int exit) {
  const Ran ran = snowflk(scratch, "sim shrink s.json --out less.json --page less.html");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK(contains(ran.out, finding));
  CHECK(contains(ran.out, "if it is wrong, correct $."));
  CHECK(lines_of(ran.out).back().ends_with(" minimal=yes"));
  CHECK(read_whole_file(scratch.path("less.html")).starts_with("<!doctype html>"));
  const Ran again = snowflk(scratch, "sim run less.json --failures none");
  CHECK(again.exit == exit);
  CHECK(contains(again.out, finding));
  return read_whole_file(scratch.path("less.json"));
}

TEST_CASE("a false expectation keeps the steps that lead to what it finds") {
  for (const char* rest : {R"(, {"expect": {"value": {"x": 1}}}, {"crash": "first"}],
                              "expect": {"role": {"first": "leader"}}})",
                           R"(], "expect": {"value": {"x": 1}, "role": {"first": "leader"}}})"}) {
    const Scratch scratch;
    scratch.file("s.json", two_writes(rest));
    const std::string less = shrunk_claim(scratch, R"(has "2" for key x, expected "1")", 3);
    CAPTURE(less);
    const Ran explained = snowflk(scratch, "sim explain less.json");
    CHECK((explained.exit == 0 && !contains(explained.out, "fails alike")));
    CHECK(contains(less, "\n    {\"propose\": [\"SET\", \"x\", 2]}"));
    for (const char* gone : {R"("x", 1])", R"("y")", R"("crash")", R"("role")"}) {
      CHECK(!contains(less, gone));
    }
  }
}

TEST_CASE("a script that no schedule can repeat loses its needless steps") {
  const Scratch scratch;
  scratch.file("s.json",
               R"({"story": "Disks lie.", "script": [{"until": "leader"}, {"ignore_syncs": "all"},
    {"propose": ["SET", "x", "süß"]}, {"until": "answered"},
    {"power_cut": "all", "unsynced": "lost"}, {"restart": "all"}, {"run": "2s"}]})");
  CHECK(contains(snowflk(scratch, "sim shrink s.json --out less.json").out, " events=5 "));
  CHECK(contains(read_whole_file(scratch.path("less.json")), "süß"));
  CHECK(snowflk(scratch, "sim run less.json --failures none").exit == 3);
}

TEST_CASE("shrinking an until step that times out keeps the step that blocks it") {
  const Scratch scratch;
  scratch.file("s.json", R"({"story": "Nobody leads.", "script": [{"run": "1ms"},
    {"cut": ["1<->2", "1<->3", "2<->3"]}, {"run": "1s"}, {"until": "leader", "within": "2s"}]})");
  const std::string less = shrunk_claim(scratch, "not met within 2s: no node leads", 4);
  CHECK(contains(less, R"({"cut": )"));
  CHECK(!contains(less, R"({"run": )"));
}

TEST_CASE("sim shrink says what to do with an expectation that fails without any step") {
  const Scratch scratch;
  scratch.file("s.json", two_writes(R"(], "expect": {"value": {"z": 1}}})"));
  const Ran ran = snowflk(scratch, "sim shrink s.json");
  CHECK(ran.exit == 0);
  CHECK(contains(ran.out, "cannot show a cause: correct $.expect.value.z (line 5) in s.json, or "));
}

TEST_CASE("sim shrink writes its HTML report when its runs are used up") {
  const Scratch scratch;
  scratch.file("s.json", two_writes(R"(], "expect": {"value": {"x": 1}}})"));
  const Ran ran = snowflk(scratch, "sim shrink s.json --runs 1 --page less.html");
  CHECK(ran.exit == 0);
  CHECK(lines_of(ran.out).back().ends_with(" minimal=no"));
  CHECK(read_whole_file(scratch.path("less.html")).starts_with("<!doctype html>"));
}

}  // namespace
}  // namespace snowflk::testing
