// A restored cluster neither accepts nor repeats a token that was issued before the restore.
#include "tests/cluster/growing_cluster.hpp"
#include "tests/cluster/restoring.hpp"

namespace snowflk::real::test {
namespace {

constexpr i64 kExactInDoubleMax = i64{1} << 53;

/// Retries until `node` replies without an error.
wire::RespValue reply_of(const LocalNode& node, std::initializer_list<std::string_view> words) {
  wire::RespValue value;
  REQUIRE(wait_until(kEnough, [&] {
    auto client = RespClient::connect({"127.0.0.1", node.port}, seconds(1));
    const auto reply = client ? client->call(words, seconds(5)) : std::unexpected{client.error()};
    if (reply) value = *reply;
    return reply && !reply->is_error();
  }));
  return value;
}

i64 watch_token(const LocalNode& node) {
  return reply_of(node, {"SNOWFLK.WATCH", "key"}).items.at(0).integer;
}

bool token_passes(const LocalNode& node, i64 token) {
  return !reply_of(node, {"SNOWFLK.EXEC", "3", "UNCHANGED", "key", std::to_string(token), "3",
                          "SET", "other", "1"})
              .items.empty();
}

std::string open_session(const LocalNode& node) {
  const i64 id = reply_of(node, {"SNOWFLK.SESSION", "OPEN"}).integer;
  CHECK(id > 0);
  CHECK(id < kExactInDoubleMax);
  return std::to_string(id);
}

TEST_CASE("three restored nodes reject old tokens and sessions, and issue higher tokens") {
  const testing::Scratch scratch;
  TestCluster cluster{{"segment_size: 64KiB", "batch_size: 16KiB"}};
  auto& nodes = cluster.nodes();
  const u64 id = configured_cluster_id(nodes[0]);
  const auto back_up = [&](const std::string& name) {
    REQUIRE(testing::snowflk(scratch, "backup " + nodes[1].data + " " + name).exit == 0);
  };
  for (int key = 0; key < 60; ++key) reply_of(nodes[0], {"SET", std::to_string(key), "value"});
  reply_of(nodes[0], {"SET", "key", "backed up", "EXAT", "4000000000"});
  std::vector<std::string> sessions{open_session(nodes[0])};
  back_up("original");
  testing::check_refused(scratch, "restore original lone --node-id 1 --members 1",
                         "needs a --cluster-id");
  reply_of(nodes[0], {"SET", "key", "lost"});
  std::vector<i64> tokens{watch_token(nodes[0])};

  const auto check_restore = [&](u64 new_id, const std::string& backup) {
    CAPTURE(new_id - id, backup);
    const std::string cursor = reply_of(nodes[0], {"SCAN", "0", "COUNT", "1"}).items.at(0).text;
    restore_all_as(new_id, scratch, cluster, backup);
    const i64 token = watch_token(nodes[0]);
    CHECK(token > tokens.back());
    CHECK(token < kExactInDoubleMax);
    for (const LocalNode& node : nodes) {
      CHECK(answers(node, {"GET", "key"}, "backed up"));
      CHECK(reply_of(node, {"EXPIRETIME", "key"}).integer == 4'000'000'000);
      CHECK(token_passes(node, token));
      for (const i64 old : tokens) CHECK_FALSE(token_passes(node, old));
    }
    CHECK(ask(nodes[0], {"SCAN", cursor}) == "ERR invalid cursor");
    const std::string session = open_session(nodes[0]);
    for (const std::string& old : sessions) {
      CHECK(ask(nodes[0], {"SNOWFLK.CALL", old, "1", "SET", "a", "1"}).starts_with("NOSESSION"));
    }
    CHECK(answers(nodes[2], {"SNOWFLK.CALL", session, "1", "SET", "a", "1"}, "OK"));
    sessions.push_back(session);
    tokens.push_back(watch_token(nodes[2]));
  };
  check_restore(id + 1, "original");
  check_restore(id + 2, "original");
  back_up("restored");
  check_restore(id + 3, "restored");
  check_restore(id + 100, "original");
}

TEST_CASE("a restored node keeps its sessions and data across snapshots, restarts and growth") {
  GrowingCluster cluster;
  reply_of(cluster.node(1), {"APPEND", "computed", "x"});
  REQUIRE(cluster.run("backup n1 saved").exit == 0);
  const i64 old_token = watch_token(cluster.node(1));
  cluster.kill(1);
  for (const std::string id : {"6", "108"}) {
    CHECK(cluster.fails("restore saved n1 --cluster-id " + id, 1, "--cluster-id from 8 to 107"));
  }
  std::filesystem::remove_all(cluster.node(1).data);
  REQUIRE(cluster.run("restore saved n1").exit == 0);
  CHECK(cluster.run("inspect --verify n1").exit == 0);
  cluster.restart_first();
  CHECK(watch_token(cluster.node(1)) > old_token);
  CHECK_FALSE(token_passes(cluster.node(1), old_token));
  std::vector<std::string> sessions;
  while (sessions.size() < 8) sessions.push_back(open_session(cluster.node(1)));
  cluster.grow_to_three();
  REQUIRE(cluster.run(1, "merge").exit == 0);
  cluster.kill(1);
  cluster.restart_first();
  for (const std::string& session : sessions) {
    CHECK(answers(cluster.node(1), {"SNOWFLK.CALL", session, "1", "SET", "a", "1"}, "OK"));
  }
  for (const u32 id : {1U, 2U, 3U}) CHECK(answers(cluster.node(id), {"GET", "computed"}, "x"));
  CHECK(cluster.becomes_healthy(1));
}

}  // namespace
}  // namespace snowflk::real::test
