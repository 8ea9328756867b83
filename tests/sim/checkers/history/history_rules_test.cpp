// Key expiry and WATCH in histories that come without their Raft log.
#include "sim/checkers/history/linearizability.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/history/history_builder.hpp"

namespace snowflk::sim {
namespace {

using snowflk::sim::testing::HistoryBuilder;

constexpr HistoryRules kTimedRules{.expiry = {.has_times = true}, .checks_watches = true};
constexpr HistoryRules kConfirmingRules{.expiry = {.has_times = true, .needs_confirmation = true}};

bool is_accepted(const HistoryBuilder& h, const HistoryRules& rules = kTimedRules) {
  const Linearizability verdict = check_linearizable(h.history(), {}, rules).linearizability;
  REQUIRE(verdict != Linearizability::undecided);
  return verdict == Linearizability::linearizable;
}

/// `h`, followed by a pause and one more operation.
HistoryBuilder followed_by(HistoryBuilder h, i64 pause_ms, std::string_view command,
                           std::string_view reply) {
  h.wait(pause_ms);
  h.done(9, command, reply);
  return h;
}

}  // namespace

TEST_CASE("a key does not expire before its TTL, less the documented tolerance") {
  HistoryBuilder h;
  h.done(0, "SET x a NX PX 30000", "OK");
  CHECK(!is_accepted(followed_by(h, 0, "SET x b NX PX 30000", "OK")));
  CHECK(!is_accepted(followed_by(h, 29'600, "GET x", "nil")));
  CHECK(is_accepted(followed_by(h, 29'700, "GET x", "nil")));
  CHECK(is_accepted(followed_by(h, 29'600, "GET x", "nil"),
                    {.expiry = {.has_times = true, .clock_skew_ms = 100}}));
  CHECK(is_accepted(followed_by(h, 0, "GET x", "nil"), {}));
  const OperationId slow_read = h.invoke(1, "GET x");
  h.wait(30'000);
  h.ok(slow_read, "nil");
  CHECK(is_accepted(h));
}

TEST_CASE("a key's expiry time follows the commands that keep, move or change it") {
  HistoryBuilder h;
  h.done(0, "SET x 1 EX 10", "OK");
  h.done(0, "APPEND x 2", ":2");
  h.done(0, "RENAME x y", "OK");
  h.done(0, "SET y 3 KEEPTTL", "OK");
  CHECK(!is_accepted(followed_by(h, 5000, "DBSIZE", ":0")));
  CHECK(is_accepted(followed_by(h, 10'000, "DBSIZE", ":0")));
  CHECK(!is_accepted(followed_by(followed_by(h, 0, "EXPIRE y 20", ":1"), 10'000, "GET y", "nil")));
  CHECK(is_accepted(followed_by(followed_by(h, 0, "EXPIRE y 1 LT", ":1"), 1000, "GET y", "nil")));
  CHECK(!is_accepted(followed_by(followed_by(h, 0, "EXPIRE y 1 GT", ":0"), 1000, "GET y", "nil")));
  CHECK(!is_accepted(followed_by(h, 0, "EXPIRE y 1 GT", ":1"), kConfirmingRules));
}

TEST_CASE("a reported TTL agrees with the times") {
  HistoryBuilder h;
  h.done(0, "SET x 1 EX 10", "OK");
  CHECK(is_accepted(followed_by(h, 4000, "TTL x", ":6"), kConfirmingRules));
  CHECK(is_accepted(followed_by(h, 4000, "PTTL x", ":5998"), kConfirmingRules));
  CHECK(!is_accepted(followed_by(h, 4000, "PTTL x", ":3000")));
  CHECK(is_accepted(followed_by(h, 4000, "TTL x", ":10")));
  CHECK(!is_accepted(followed_by(h, 4000, "TTL x", ":10"), kConfirmingRules));
}

TEST_CASE("a late expiry is possible, but not confirmed") {
  HistoryBuilder h;
  h.done(0, "SET x 1 PX 100", "OK");
  CHECK(is_accepted(followed_by(h, 60'000, "GET x", "1")));
  CHECK(!is_accepted(followed_by(h, 60'000, "GET x", "1"), kConfirmingRules));
  CHECK(is_accepted(followed_by(h, 1000, "GET x", "1"), kConfirmingRules));
  CHECK(is_accepted(followed_by(h, 60'000, "GET x", "nil"), kConfirmingRules));
}

TEST_CASE("an absolute expiry time is checked only against Unix times") {
  HistoryBuilder relative;
  relative.done(0, "SET x 1 EXAT 1700000060", "OK");
  CHECK(is_accepted(followed_by(relative, 0, "GET x", "nil")));
  CHECK(!is_accepted(followed_by(relative, 0, "GET x", "nil"), kConfirmingRules));
  HistoryBuilder absolute;
  absolute.wait(1'700'000'000'000);
  absolute.done(0, "SET x 1 EXAT 1700000060", "OK");
  CHECK(!is_accepted(followed_by(absolute, 0, "GET x", "nil")));
  CHECK(is_accepted(followed_by(absolute, 60'000, "GET x", "nil"), kConfirmingRules));
  CHECK(is_accepted(followed_by(absolute, 0, "EXPIRETIME x", ":1700000060"), kConfirmingRules));
  CHECK(!is_accepted(followed_by(absolute, 0, "EXPIRETIME x", ":1700000030")));
}

TEST_CASE("a transaction does not commit after a write to a watched key") {
  const std::string exec = "SNOWFLK.EXEC 3 UNCHANGED x 7 3 SET y 1";
  HistoryBuilder h;
  h.done(0, "SET x 0", "OK");
  HistoryBuilder concurrent = h;
  h.done(1, "SNOWFLK.WATCH x", "*1\r\n:7");
  CHECK(is_accepted(followed_by(h, 0, exec, "*1\r\n+OK")));
  h.done(0, "SET x 0", "OK");
  CHECK(!is_accepted(followed_by(h, 0, exec, "*1\r\n+OK")));
  CHECK(is_accepted(followed_by(h, 0, exec, "*1\r\n+OK"), {}));
  CHECK(is_accepted(followed_by(h, 0, exec, "*-1")));
  // The same token again does not hide the write.
  const HistoryBuilder again = followed_by(h, 0, "SNOWFLK.WATCH x", "*1\r\n:7");
  CHECK(!is_accepted(followed_by(again, 0, exec, "*1\r\n+OK")));
  h.unknown(h.invoke(1, exec));
  CHECK(is_accepted(h));
  CHECK(!is_accepted(followed_by(h, 0, "GET y", "1")));

  const OperationId watch = concurrent.invoke(1, "SNOWFLK.WATCH x");
  concurrent.done(0, "SET x 1", "OK");
  concurrent.ok(watch, "*1\r\n:7");
  CHECK(is_accepted(followed_by(concurrent, 0, exec, "*1\r\n+OK")));
}

}  // namespace snowflk::sim
