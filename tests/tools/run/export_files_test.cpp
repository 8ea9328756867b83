// Exporting a run in the formats of other tools.
#include <map>

#include <nlohmann/json.hpp>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

constexpr const char* kExported = R"({"format": 3, "story": "x", "nodes": 3, "script": [
  {"until": "leader"}, {"propose": ["SET", "k;#<b>", "1"]}, {"until": "answered"}, {"crash": 1}]})";

}  // namespace

TEST_CASE("a run can be written for Perfetto, ShiViz and Mermaid") {
  const Scratch scratch;
  scratch.file("run.json", kExported);
  const Ran ran =
      snowflk(scratch, "sim run run.json --trace t --chrome c.json --shiviz s.txt --mermaid m");
  REQUIRE(ran.exit == 0);
  const std::size_t events =
      lines_of(read_whole_file(scratch.path("t"))).size() - 2;  // minus header and trailer

  const auto chrome = nlohmann::json::parse(read_whole_file(scratch.path("c.json")));
  std::size_t slices = 0;
  std::size_t begun = 0;
  std::size_t ended = 0;
  for (const auto& event : chrome) {
    slices += event["ph"] == "X" ? 1U : 0U;
    begun += event["ph"] == "s" ? 1U : 0U;
    ended += event["ph"] == "f" ? 1U : 0U;
  }
  CHECK(slices == events);
  CHECK(begun > 10);
  CHECK(begun == ended);

  // ShiViz format: two header lines, then two lines per event: its text, and its node with a vector
  // clock that includes the event.
  const auto lines = lines_of(read_whole_file(scratch.path("s.txt")));
  REQUIRE(lines.size() == 2 + events * 2);
  CHECK(lines[0] == R"((?<event>.*)\n(?<host>\S+) (?<clock>{.*}))");
  CHECK(lines[1].empty());
  std::map<std::string, int> counts;
  for (std::size_t at = 3; at < lines.size(); at += 2) {
    const std::string node = lines[at].substr(0, lines[at].find(' '));
    const auto clock = nlohmann::json::parse(lines[at].substr(node.size() + 1));
    CHECK(clock[node] == ++counts[node]);
  }

  const std::string diagram = read_whole_file(scratch.path("m"));
  CHECK(diagram.starts_with("sequenceDiagram\n  participant n1\n"));
  CHECK(diagram.find("->>n1: request_vote") != std::string::npos);
  CHECK(diagram.find("  Note over n1: its process is killed, ") != std::string::npos);
  CHECK(diagram.find_first_of(";#<&") == std::string::npos);
}

}  // namespace snowflk::testing
