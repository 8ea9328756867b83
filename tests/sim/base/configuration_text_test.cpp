// The canonical text form of a membership configuration.
#include "sim/base/text/raft_text.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {

TEST_CASE("the text of a configuration names voters, outgoing voters and learners") {
  const auto members = parse_configuration("voters n2 n4 (joint with n1 n2), learners n5", 5);
  REQUIRE(members);
  CHECK(members->is_joint());
  CHECK(!members->find(NodeId{1})->is_voter);
  CHECK(members->find(NodeId{1})->is_outgoing);
  CHECK(members->find(NodeId{2})->is_voter);
  CHECK(members->find(NodeId{3}) == nullptr);
  CHECK(!members->find(NodeId{5})->votes());
}

TEST_CASE("malformed configuration text is rejected") {
  for (const char* text : {"", "voters", "voters, learners n1", "voters n2 n1", "voters n1 n1",
                           "voters n1 n4", "voters n1, learners n1", "voters n1 (joint with)"}) {
    CAPTURE(text);
    CHECK(!parse_configuration(text, 3));
  }
}

}  // namespace snowflk::sim
