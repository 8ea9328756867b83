// A story reports the outcome of each client command, and why it failed.
#include "tests/sim/report/story/teller.hpp"

namespace snowflk::sim::story {
namespace {

TEST_CASE("a command that a node refuses is reported with the node's error") {
  const std::string text = told(file("election/isolated_leader.json"), 7);
  CHECK(has(text, "client 1 gets OK for SET x everybody\n"));
  CHECK(has(text, "client 2 learns that SET x alone failed: ABORTED "));
}

TEST_CASE("a command fails if its node is down, and has an unknown outcome if its node crashes") {
  const std::string text = told(R"({"format": 3, "story": "s", "script": [
      {"until": "leader", "as": "old"}, {"run": "100ms"},
      {"hold": "append_entries"}, {"propose": ["SET", "x", 1], "to": "old"}, {"run": "20ms"},
      {"crash": "old"}, {"propose": ["SET", "x", 2], "to": "old"}, {"until": "answered"},
      {"release": "append_entries"}]})",
                                1);
  CHECK(has(text, "client 1 does not learn whether SET x 1 took effect\n"));
  CHECK(has(text, "client 2 learns that SET x 2 failed: its node is down\n"));
}

}  // namespace
}  // namespace snowflk::sim::story
