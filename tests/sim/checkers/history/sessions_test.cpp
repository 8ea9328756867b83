// All attempts of a call in a session are one operation.
#include "core/machine/sessions.hpp"
#include "sim/checkers/history/sessions.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/history/history_builder.hpp"

namespace snowflk::sim {
namespace {

MergedCalls with_merged_calls(const testing::HistoryBuilder& built) {
  auto merged = merge_calls(built.history(), [](std::string_view name) { return name == "GET"; });
  REQUIRE(merged);
  return std::move(*merged);
}

TEST_CASE("a call begins with its first attempt, and ends with its first reply") {
  testing::HistoryBuilder built;
  const OperationId first = built.invoke(1, "SNOWFLK.CALL 7 1 INCR x");
  built.unknown(first);
  const OperationId second = built.done(1, "SNOWFLK.CALL 7 1 INCR x", ":1");
  const OperationId third = built.done(1, "SNOWFLK.CALL 7 1 INCR x", ":1");
  const OperationId next = built.done(1, "SNOWFLK.CALL 7 2 INCR x", ":2");
  const auto [history, conflicting_attempts] = with_merged_calls(built);
  CHECK(!conflicting_attempts);
  const Operation& call = history.operation(first);
  CHECK(history.word(call, 0) == "INCR");
  CHECK(call.outcome == Outcome::ok);
  CHECK(history.reply(call) == ":1\r\n");
  CHECK(call.returned_event == built.history().operation(second).returned_event);
  CHECK(history.operation(second).outcome == Outcome::failed);
  CHECK(history.operation(third).outcome == Outcome::failed);
  CHECK(history.reply(history.operation(next)) == ":2\r\n");
}

TEST_CASE("two replies to one call must be equal, unless it only reads") {
  testing::HistoryBuilder built;
  built.done(1, "SNOWFLK.CALL 7 1 GET x", "nil");
  built.done(1, "SNOWFLK.CALL 7 1 GET x", "1");
  CHECK(!with_merged_calls(built).conflicting_attempts);
  const OperationId first = built.done(1, "SNOWFLK.CALL 7 2 INCR x", ":2");
  const OperationId second = built.done(1, "SNOWFLK.CALL 7 2 INCR x", ":3");
  CHECK(with_merged_calls(built).conflicting_attempts == std::pair{first, second});
}

TEST_CASE("the end of a session says nothing about an earlier attempt") {
  const std::string expired = "-" + std::string{machine::kNoSessionText};
  testing::HistoryBuilder built;
  const OperationId unknown = built.invoke(1, "SNOWFLK.CALL 7 1 INCR x");
  built.unknown(unknown);
  built.done(1, "SNOWFLK.CALL 7 1 INCR x", expired);
  const OperationId refused = built.done(1, "SNOWFLK.CALL 7 2 INCR x", expired);
  const History history = with_merged_calls(built).history;
  CHECK(history.operation(unknown).outcome == Outcome::unknown);
  CHECK(history.operation(refused).outcome == Outcome::failed);
}

}  // namespace
}  // namespace snowflk::sim
