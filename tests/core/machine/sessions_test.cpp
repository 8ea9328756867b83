// The session table: duplicate detection, expiry, limits and snapshot encoding.
#include "core/machine/sessions.hpp"

#include "core/machine/index_epoch.hpp"
#include "tests/catch.hpp"

namespace snowflk::machine {
namespace {

using Verdict = Sessions::Verdict;

/// A session table with helpers that apply log entries to it.
struct SessionLog {
  SessionBounds bounds{.sessions = 100, .bytes = 1000, .idle_ms = 50};
  Sessions sessions{};
  LogIndex index{};
  WallTime time{1000};

  u64 open(u16 version = kEpochsMinVersion) {
    index = index.next();
    return sessions.open(bounds, index, time, version);
  }
  void record(u64 session, u64 sequence, std::string_view reply) {
    index = index.next();
    sessions.record({.session = session, .sequence = sequence}, as_bytes(reply), index, time);
  }
  [[nodiscard]] Verdict classify(u64 session, u64 sequence = 9) const {
    return sessions.classify({.session = session, .sequence = sequence}, time);
  }
};

TEST_CASE("a session knows its last call, and no call before it runs") {
  SessionLog log;
  const u64 id = log.open();
  const u64 other = log.open();
  CHECK(log.classify(id, 1) == Verdict::is_new);
  log.record(id, 2, "two");
  CHECK(log.classify(id, 1) == Verdict::outdated);
  CHECK(log.classify(id, 2) == Verdict::repeated);
  CHECK(as_text(log.sessions.reply_of(id)) == "two");
  CHECK(log.classify(id, 3) == Verdict::is_new);
  CHECK(log.classify(other, 2) == Verdict::is_new);
  CHECK(log.classify(id + 1) == Verdict::expired);
  CHECK(log.sessions.close(id, log.time));
  CHECK_FALSE(log.sessions.close(id, log.time));
  CHECK(log.classify(id, 2) == Verdict::expired);
  CHECK(log.sessions.bytes() == 0);
}

TEST_CASE("session ids of a later epoch are below 2^53, from the version that has epochs") {
  SessionLog log{.index = first_index_of_epoch(1)};
  const u64 old_id = log.open(kEpochsMinVersion - 1);
  CHECK(old_id >> 16 == log.index.value);
  const u64 id = log.open();
  CHECK(id < u64{1} << 53);
  CHECK(log.classify(old_id) == Verdict::is_new);
  CHECK(log.classify(id) == Verdict::is_new);
}

TEST_CASE("an idle session expires by log time, and no later bound revives it") {
  SessionLog log;
  const u64 idle = log.open();
  const u64 busy = log.open();
  log.time.value += 50;
  CHECK(log.classify(idle) == Verdict::is_new);
  log.record(busy, 1, "one");
  log.time.value += 1;
  CHECK(log.classify(idle) == Verdict::expired);
  log.bounds.idle_ms = 1'000'000;
  log.open();
  CHECK(log.classify(idle) == Verdict::expired);
  CHECK(log.classify(busy, 1) == Verdict::repeated);
  CHECK(log.sessions.size() == 2);
}

TEST_CASE("above the session limit, the least recently used sessions expire") {
  SessionLog log{.bounds = {.sessions = 3, .bytes = 1000, .idle_ms = 50}};
  const u64 first = log.open();
  const u64 second = log.open();
  log.open();
  log.record(first, 1, "one");
  log.open();
  CHECK(log.classify(second) == Verdict::expired);
  CHECK(log.classify(first, 1) == Verdict::repeated);
  for (int i = 0; i < 100; ++i) log.open();
  CHECK(log.sessions.size() == 3);
}

TEST_CASE("above the byte limit, only the most recently used session is sure to stay") {
  SessionLog log{.bounds = {.sessions = 100, .bytes = 8, .idle_ms = 50}};
  const u64 first = log.open();
  const u64 second = log.open();
  log.record(first, 1, "1234");
  log.record(second, 1, "5678");
  CHECK(log.classify(first, 1) == Verdict::repeated);
  log.record(second, 2, "more than the bound");
  CHECK(log.classify(first, 1) == Verdict::expired);
  CHECK(log.classify(second, 2) == Verdict::repeated);
  CHECK(log.sessions.bytes() == 19);
}

TEST_CASE("sessions that are saved and loaded continue like the original") {
  SessionLog log{.bounds = {.sessions = 2, .bytes = 1000, .idle_ms = 50}};
  std::vector<std::byte> saved;
  log.sessions.save(saved);
  CHECK(saved.empty());
  const u64 first = log.open();
  const u64 second = log.open();
  log.time.value += 10;
  log.record(first, 4, "four");
  log.sessions.save(saved);
  const auto loaded = Sessions::load(saved);
  REQUIRE(loaded.has_value());
  log.sessions = *loaded;
  CHECK(log.sessions.bytes() == 4);
  CHECK(as_text(log.sessions.reply_of(first)) == "four");
  SECTION("in time") { log.time.value += 45; }
  SECTION("in the order of their use") { log.open(); }
  CHECK(log.classify(first, 4) == Verdict::repeated);
  CHECK(log.classify(second) == Verdict::expired);
  CHECK_FALSE(Sessions::load(Bytes{saved}.first(saved.size() - 1)));
  CHECK_FALSE(Sessions::load(Bytes{saved}.first(1)));
}

}  // namespace
}  // namespace snowflk::machine
