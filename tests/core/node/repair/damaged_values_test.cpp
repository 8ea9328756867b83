// A corrupt value on a single node fails only that key, which never reads as missing or valid.
#include <string>

#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {
namespace {

using Call = std::vector<std::string_view>;

/// A node that keeps no values in memory. It has the keys "victim" and "other".
class SingleNodeFixture {
 public:
  SingleNodeFixture()
      : cluster{1, 64ULL << 10, [](Host& host) { host.options.value_cache_bytes = 0; }} {
    cluster.elect();
    REQUIRE(ask({"MSET", "victim", "41", "other", "fine"}) == "+OK");
  }

  std::string ask(const Call& words) { return cluster.ask(1, words); }
  bool is_refused(const Call& words) {
    return ask(words).starts_with("-MISCONF the value of a key is damaged");
  }
  node::Node& node() { return cluster.node(1); }
  bitcask::RecordLocation place() {
    return node().replica().records().find(as_bytes("victim")).location;
  }
  /// Writes until the segment holding both keys is no longer part of the log. It stays mostly live.
  void age() {
    const u64 segment = place().segment;
    for (const char* key : {"filler1", "filler2"}) ask({"SET", key, std::string(38'000, 'f')});
    cluster.run(milliseconds(200));
    REQUIRE(place().segment == segment);
    REQUIRE(node().store().floor() > LogIndex{3});
  }
  /// Flips a bit in the record of "victim". Its key begins at byte 16, and its value at 22.
  void damage(const bitcask::RecordLocation& record, u64 byte = 22) {
    auto& file = cluster.host(1).disk.contents().at(bitcask::data_file(record.segment));
    file.at(record.offset + byte) ^= std::byte{2};
  }
  void restart() {
    cluster.boot(1);
    cluster.elect();
  }
  void check_only_the_victim_fails() {
    CHECK(is_refused({"GET", "victim"}));
    CHECK(is_refused({"INCR", "victim"}));
    CHECK(ask({"EXISTS", "victim"}) == ":1");
    CHECK(ask({"GET", "other"}) == bulk("fine"));
  }

  BenchCluster cluster;
};

TEST_CASE_METHOD(SingleNodeFixture, "commands that need a damaged value fail, and are not logged") {
  age();
  const bitcask::RecordLocation damaged = place();
  damage(damaged);
  const LogIndex last = node().store().last_index();
  for (const Call& words :
       std::vector<Call>{{"APPEND", "victim", "x"},
                         {"INCR", "victim"},
                         {"GETDEL", "victim"},
                         {"GETSET", "victim", "x"},
                         {"SET", "victim", "x", "IFEQ", "41"},
                         {"RENAME", "victim", "other"},
                         {"DELIFEQ", "victim", "41"},
                         {"SNOWFLK.EXEC", "2", "GETDEL", "other", "2", "GET", "victim"},
                         {"STRLEN", "victim"},
                         {"MGET", "other", "victim"}}) {
    CAPTURE(words[0]);
    CHECK(is_refused(words));
  }
  CHECK(node().store().last_index() == last);
  CHECK(ask({"GET", "victim"}).contains(file_name(bitcask::data_file(damaged.segment))));
  check_only_the_victim_fails();
  CHECK(ask({"SETNX", "victim", "x"}) == ":0");

  SECTION("the disk returns the right bytes again") {
    damage(damaged);
    CHECK(ask({"INCR", "victim"}) == ":42");
  }
  SECTION("it is deleted") {
    CHECK(ask({"DEL", "victim"}) == ":1");
    restart();
    CHECK(ask({"GET", "victim"}) == "$-1");
  }
  SECTION("it is overwritten") {
    CHECK(ask({"SET", "victim", "7"}) == "+OK");
    restart();
    CHECK(ask({"INCR", "victim"}) == ":8");
  }
}

TEST_CASE_METHOD(SingleNodeFixture, "pipelined writes to a damaged key keep their order") {
  age();
  damage(place());
  cluster.host(1).disk_stopped = true;
  const auto early = cluster.request(1, {"INCR", "victim"});
  const auto set = cluster.request(1, {"SET", "victim", "1"});
  const auto late = cluster.request(1, {"INCR", "victim"});
  const auto last = cluster.request(1, {"APPEND", "victim", "0"});
  cluster.run(milliseconds(5));
  cluster.host(1).disk_stopped = false;
  cluster.run(milliseconds(5));
  CHECK(cluster.reply(early).starts_with("-MISCONF"));
  CHECK(cluster.reply(set) == "+OK");
  CHECK(cluster.reply(late) == ":2");
  CHECK(cluster.reply(last) == ":2");
  CHECK(ask({"GET", "victim"}) == bulk("20"));
}

TEST_CASE_METHOD(SingleNodeFixture, "a merge keeps a damaged value marked, also after a restart") {
  age();
  const bitcask::RecordLocation damaged = place();
  damage(damaged, GENERATE(as<u64>{}, 0, 4, 17, 22));
  REQUIRE(ask({"DEL", "filler1", "filler2"}) == ":2");
  cluster.run(milliseconds(300));
  CHECK_FALSE(cluster.host(1).disk.contents().contains(bitcask::data_file(damaged.segment)));
  check_only_the_victim_fails();
  restart();
  check_only_the_victim_fails();
  CHECK(ask({"DBSIZE"}) == ":2");
  CHECK(ask({"SET", "victim", "new"}) == "+OK");
  CHECK(ask({"GET", "victim"}) == bulk("new"));
}

TEST_CASE_METHOD(SingleNodeFixture, "a replay without a value leaves its key right or damaged") {
  struct Replayed {
    Call command;
    std::string value;  // empty: damaged
  };
  const Replayed replayed = GENERATE(values<Replayed>({
      {{"INCR", "victim"}, bulk("42")},
      {{"APPEND", "victim", "0"}, bulk("410")},
      {{"GETSET", "victim", "new"}, bulk("new")},
      {{"GETDEL", "victim"}, "$-1"},
      {{"SET", "victim", "new", "NX", "GET"}, ""},
      {{"SET", "victim", "new", "IFEQ", "41"}, ""},
      {{"SET", "victim", "new", "IFEQ", "40"}, ""},
  }));
  CAPTURE(replayed.command);
  age();
  const bitcask::RecordLocation old = place();
  REQUIRE_FALSE(ask(replayed.command).starts_with("-"));
  REQUIRE(ask({"SET", "later", "1"}) == "+OK");  // This batch persists the computed value.
  cluster.run(milliseconds(100));
  damage(old);
  restart();
  CHECK(ask({"GET", "later"}) == bulk("1"));
  CHECK(events_of<node::CorruptValueSkipped>(cluster.host(1)) == 1);
  if (replayed.value.empty()) return check_only_the_victim_fails();
  CHECK(ask({"GET", "victim"}) == replayed.value);
}

TEST_CASE_METHOD(SingleNodeFixture,
                 "a computed value that was not written yet is damaged with its source") {
  age();
  const bitcask::RecordLocation old = place();
  REQUIRE(ask({"INCR", "victim"}) == ":42");
  damage(old);
  restart();
  check_only_the_victim_fails();
  cluster.step(1, node::Compact{});
  cluster.run(milliseconds(300));
  restart();
  check_only_the_victim_fails();
}

TEST_CASE_METHOD(SingleNodeFixture,
                 "a value that is found damaged in the log does not stop the next start") {
  cluster.run(milliseconds(GENERATE(0, 100)));
  damage(place());
  check_only_the_victim_fails();
  cluster.run(milliseconds(200));
  restart();
  check_only_the_victim_fails();
}

TEST_CASE("a snapshot brings the mark of a damaged value to a follower") {
  BenchCluster cluster{3, 64ULL << 10};
  const u32 leader = cluster.elect();
  const u32 away = leader % 3 + 1;
  cluster.run(milliseconds(100));
  cluster.host(away).cut_off = true;
  for (const u32 id : {1U, 2U, 3U}) {  // as after a restore
    const bitcask::Records& records = cluster.node(id).replica().records();
    const_cast<bitcask::Records&>(records).put_uncached(as_bytes("victim"),
                                                        bitcask::kCorruptValueLocation);
  }
  cluster.run(seconds(2));
  for (int i = 0; i < 8; ++i) cluster.ask(leader, {"SET", "filler", std::string(38'000, 'f')});
  cluster.run(milliseconds(200));
  cluster.host(away).cut_off = false;
  cluster.run(seconds(1));
  REQUIRE(events_of<node::SnapshotReceived>(cluster.host(away)) == 1);
  CHECK(cluster.ask(away, {"GET", "victim"}).starts_with("-MISCONF the value of a key is damaged"));
  CHECK(cluster.ask(away, {"INCR", "victim"}).starts_with("-MISCONF the value of a key is"));
}

}  // namespace
}  // namespace snowflk::test
