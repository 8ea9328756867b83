// `snowflk sim migrate` end to end.
#include <filesystem>

#include <nlohmann/json.hpp>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

const std::string kOldScenario = R"({"story": "Old.", "release": "current", "heal": false,
  // The backup keeps this comment.
  "script": [{"until": "leader"}, {"lie": 1}, {"run": "50ms"}, {"honest": 1}]})";

nlohmann::json json_file(const Scratch& scratch, const std::string& name) {
  return nlohmann::json::parse(read_whole_file(scratch.path(name)));
}

std::string digest_of_run(const Scratch& scratch, const std::string& arguments) {
  const Ran ran = snowflk(scratch, "sim run --json " + arguments);
  INFO(ran.out << ran.err);
  REQUIRE(ran.exit == 0);
  return nlohmann::json::parse(ran.out)["digest"];
}

TEST_CASE("sim migrate rewrites a file without changing its run, and keeps a backup") {
  const Scratch scratch;
  scratch.file("s.json", kOldScenario);
  const std::string digest = digest_of_run(scratch, "s.json");
  const Ran ran = snowflk(scratch, "sim migrate s.json");
  CHECK(ran.exit == 0);
  CHECK(ran.out == "s.json: migrated, without its comments: copy them from the backup\n");
  CHECK(contains(ran.err, "s.json.~1~"));
  CHECK(read_whole_file(scratch.path("s.json.~1~")) == kOldScenario);
  auto file = json_file(scratch, "s.json");
  CHECK(file["format"] == 3);
  CHECK_FALSE(file.contains("release"));
  CHECK(file["script"][1].contains("ignore_syncs"));
  CHECK(file["script"][3].contains("resume_syncs"));
  CHECK(digest_of_run(scratch, "s.json") == digest);
}

TEST_CASE("sim migrate leaves a file in the current format alone") {
  const Scratch scratch;
  scratch.file("s.json", kOldScenario);
  REQUIRE(snowflk(scratch, "sim migrate s.json").exit == 0);
  const std::string migrated = read_whole_file(scratch.path("s.json"));
  const Ran again = snowflk(scratch, "sim migrate s.json");
  CHECK(again.exit == 0);
  CHECK(again.out == "s.json: already in the current format\n");
  CHECK(read_whole_file(scratch.path("s.json")) == migrated);
  CHECK_FALSE(std::filesystem::exists(scratch.path("s.json.~2~")));
}

TEST_CASE("sim migrate says what is wrong with a file, and does not touch it") {
  const Scratch scratch;
  const std::pair<std::string, std::string> cases[] = {
      {R"({"story": "s", "bogus": 1})", "bogus"},
      {R"({"story": "s", "script": [{"lie": 7}]})", "script[0]"},
      {R"({"story": "s", "format": 4})", "format 4 needs a newer snowflk"},
      {R"({"story": )", "bad.json"},
      {"", "bad.json"}};
  for (const auto& [text, why] : cases) {
    CAPTURE(text);
    scratch.file("bad.json", text);
    check_refused(scratch, "sim migrate bad.json", why);
    CHECK(read_whole_file(scratch.path("bad.json")) == text);
    CHECK_FALSE(std::filesystem::exists(scratch.path("bad.json.~1~")));
  }
  check_refused(scratch, "sim migrate missing.json", "missing.json: No such file");
  check_refused(scratch, "sim migrate -", "expected a file to rewrite");
  check_refused(scratch, "sim migrate", "FILE");
}

TEST_CASE("sim migrate continues after a bad file") {
  const Scratch scratch;
  scratch.file("bad.json", "[]");
  scratch.file("s.json", kOldScenario);
  const Ran ran = snowflk(scratch, "sim migrate bad.json s.json");
  CHECK(ran.exit == 1);
  CHECK(contains(ran.err, "bad.json"));
  CHECK(ran.out == "s.json: migrated, without its comments: copy them from the backup\n");
}

TEST_CASE("sim migrate --node rewrites a scenario for a user's program") {
  const Scratch scratch;
  const std::string arguments =
      "s.json --node 'python3 -B " SNOWFLK_SOURCE_DIR "/examples/my_raft.py'";
  scratch.file("s.json", R"({"story": "Old.", "by_hand": ["timers"], "heal": false,
    "script": [{"run": "50ms"}, {"campaign": 1}, {"until": "leader"}]})");
  const std::string digest = digest_of_run(scratch, arguments);
  const Ran ran = snowflk(scratch, "sim migrate " + arguments);
  CHECK(ran.exit == 0);
  CHECK(ran.out == "s.json: migrated\n");
  const auto file = json_file(scratch, "s.json");
  CHECK(file.contains("manual"));
  CHECK(digest_of_run(scratch, arguments) == digest);

  // Only full nodes have a bootstrap to switch off.
  scratch.file("s.json", R"({"story": "Old.", "script": [{"until": "leader"}]})");
  CHECK(snowflk(scratch, "sim migrate " + arguments).exit == 0);
  CHECK_FALSE(json_file(scratch, "s.json")["node"].contains("bootstraps"));
}

}  // namespace
}  // namespace snowflk::testing
