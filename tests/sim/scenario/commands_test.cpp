// Commands that read, sent to the leader and to its followers.
#include <fmt/format.h>

#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Steps that ask each of three nodes for `words`, and wait for `reply`.
std::string ask_all(std::string_view words, std::string_view reply, int round) {
  std::string steps;
  for (int node = 1; node <= 3; ++node) {
    const std::string name = fmt::format("round {} of n{}", round, node);
    steps += fmt::format(R"({{"propose": [{}], "to": {}, "as": "{}"}},)", words, node, name);
    steps += fmt::format(R"({{"until": {{"reply": {{"{}": "{}"}}}}}},)", name, reply);
  }
  return steps;
}

/// Whether every node answers `words` with `reply`, also after a power cut, when the value must be
/// read from disk.
bool all_answer(std::string_view words, std::string_view reply) {
  const std::string script =
      R"({"until": "leader", "as": "first"},
         {"propose": ["SET", "name", "snowflk"], "to": "first", "as": "w"},
         {"until": {"reply": {"w": "OK"}}},)" +
      ask_all(words, reply, 1) +
      R"({"power_cut": "all"}, {"restart": "all"}, {"until": "leader"},)" +
      ask_all(words, reply, 2) + R"({"run": "10ms"})";
  const RunResult result =
      run(scenario_of(R"("nodes": 3, "script": [)" + script + "]"), 1, nullptr);
  if (result.violation) UNSCOPED_INFO(result.violation->sentence);
  return !result.violation;
}

TEST_CASE("every node answers GETRANGE and SUBSTR") {
  CHECK(all_answer(R"("GETRANGE", "name", "0", "3")", "snow"));
  CHECK(all_answer(R"("GETRANGE", "name", "-3", "-1")", "flk"));
  CHECK(all_answer(R"("SUBSTR", "name", "2", "-2")", "owfl"));
  CHECK(all_answer(R"("GETRANGE", "absent", "0", "-1")", ""));
}

TEST_CASE("every node answers TYPE") {
  CHECK(all_answer(R"("TYPE", "name")", "string"));
  CHECK(all_answer(R"("TYPE", "absent")", "none"));
}

}  // namespace
}  // namespace snowflk::sim::scenario
