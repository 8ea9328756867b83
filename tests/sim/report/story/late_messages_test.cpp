// Which messages a story marks as late.
#include "sim/report/story/late_messages.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::story {
namespace {

TEST_CASE("a message is late once four later ones on its link have overtaken it") {
  LateMessages messages;
  const auto is_late = [&](u64 sent_in, u32 to = 2) {
    return messages.is_late(NodeId{1}, NodeId{to}, EventId{sent_in});
  };
  for (const u64 sent_in : {10U, 30U, 40U, 50U, 20U, 60U}) CHECK_FALSE(is_late(sent_in));
  CHECK(is_late(21));
  CHECK_FALSE(is_late(30));
  CHECK_FALSE(is_late(22, 3));
}

}  // namespace
}  // namespace snowflk::sim::story
