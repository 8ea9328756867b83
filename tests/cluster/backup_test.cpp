// A backup has every acknowledged write, or fails. It is as private as its source.
#include <signal.h>

#include <filesystem>
#include <thread>

#include "real/os/clock.hpp"
#include "snowflk/bitcask.hpp"
#include "tests/cluster/growing_cluster.hpp"
#include "tests/cluster/restoring.hpp"

namespace snowflk::real::test {
namespace {

bool any_file_contains(const std::string& directory, const std::string& text) {
  return std::ranges::any_of(std::filesystem::directory_iterator{directory}, [&](const auto& file) {
    return testing::read_whole_file(file.path()).contains(text);
  });
}

bool is_owner_only(const std::filesystem::path& path) {
  using std::filesystem::perms;
  return (status(path).permissions() & (perms::group_all | perms::others_all)) == perms::none;
}

TEST_CASE("a backup waits for the writes that its node has missed") {
  const testing::Scratch scratch;
  TestCluster cluster{{"segment_size: 4MiB"}};
  LocalNode& paused = GENERATE(true, false) ? cluster.leader() : cluster.follower();
  REQUIRE(answers(paused, {"SET", "key", "old"}, "OK"));
  paused.process->signal(SIGSTOP);
  REQUIRE(answers(cluster.nodes()[paused.id.value % 3], {"SET", "key", "missed value"}, "OK"));
  REQUIRE_FALSE(any_file_contains(paused.data, "missed value"));
  const std::jthread resume{[&] {
    sleep_for(seconds(1));
    paused.process->signal(SIGCONT);
  }};
  const testing::Ran ran = testing::snowflk(scratch, "backup " + paused.data + " copy");
  CHECK(ran.err.empty());
  REQUIRE(ran.exit == 0);
  CHECK(any_file_contains(scratch.path("copy"), "missed value"));
}

TEST_CASE("a backup of a member that is cut off or stopped needs --allow-stale") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  cluster.kill(2);
  cluster.kill(3);
  CHECK(cluster.fails("backup n1 copy", 2, "cannot confirm that it is current"));
  CHECK(cluster.fails("backup n2 copy", 2, "its node is not running"));
  CHECK(cluster.fails("restore n2 copy --cluster-id 8", 2, "--allow-stale"));
  CHECK(!std::filesystem::exists(cluster.path("copy")));
  CHECK(cluster.run("backup n1 copy --allow-stale").exit == 0);
  CHECK(cluster.run("backup copy copy-of-copy").exit == 0);
}

TEST_CASE("a learner is backed up, even if its path is too long for a socket address") {
  GrowingCluster cluster;
  cluster.node(2).data = cluster.path(std::string(120, 'd'));
  cluster.join(2, 1);
  REQUIRE(cluster.ends_with_line(1, "member add 2 --learner", "voters: 1"));
  REQUIRE(answers(cluster.node(1), {"SET", "key", "latest value"}, "OK"));
  REQUIRE(cluster.run("backup " + cluster.node(2).data + " copy").exit == 0);
  CHECK(any_file_contains(cluster.path("copy"), "latest value"));
}

TEST_CASE("the new directory of a sole initial member is not taken for the whole cluster") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  cluster.kill(1);
  std::filesystem::remove_all(cluster.node(1).data);
  REQUIRE(answers(cluster.node(2), {"SET", "key", "value"}, "OK"));
  cluster.start(1, {"--join", cluster.at(2), "--node-id", "1"});
  REQUIRE(tells(cluster.node(1), "raft_state:waiting"));
  cluster.kill(1);
  CHECK(cluster.fails("backup n1 copy", 2, "may lack acknowledged writes"));
}

TEST_CASE("an embedded store is backed up while it is open, and restored under its own id") {
  const testing::Scratch scratch;
  Bitcask store{scratch.path("store")};
  store.put("key", "value");
  store.sync();
  REQUIRE(testing::snowflk(scratch, "backup store copy").exit == 0);
  REQUIRE(testing::snowflk(scratch, "restore copy restored").exit == 0);
  for (const char* key : {"first", "second"}) {
    Bitcask restored{scratch.path("restored")};
    CHECK(restored.get("key") == "value");
    restored.put(key, "start");
    restored.merge();
  }
  CHECK(Bitcask{scratch.path("restored")}.get("first") == "start");
}

TEST_CASE("a restored directory remembers how its source was protected") {
  const testing::Scratch scratch;
  Bitcask{scratch.path("store")}.sync();
  scratch.file("store/PROTECTION", "tls_peers:on\n");
  REQUIRE(testing::snowflk(scratch, "backup store copy").exit == 0);
  REQUIRE(testing::snowflk(scratch, "restore copy restored").exit == 0);
  CHECK(testing::read_whole_file(scratch.path("restored/PROTECTION")) == "tls_peers:on\n");
  CHECK(is_owner_only(scratch.path("restored/PROTECTION")));
}

TEST_CASE("backups, restored directories and the node's socket are private") {
  const testing::Scratch scratch;
  TestCluster cluster{{"segment_size: 4MiB"}, "counter"};
  const LocalNode& source = cluster.follower();
  const std::string id = std::to_string(configured_cluster_id(source) + 1);
  const auto run = [&](const std::string& arguments) {
    return testing::run_program(scratch, "umask 0; mkdir -p copy restored; " + program("counter"),
                                arguments);
  };
  REQUIRE(run("backup " + source.data + " copy").exit == 0);
  REQUIRE(run("restore copy restored --cluster-id " + id).exit == 0);
  CHECK(is_owner_only(source.data + "/SOCKET"));
  for (const char* name : {"copy", "restored"}) {
    CHECK(is_owner_only(scratch.path(name)));
    for (const auto& file : std::filesystem::directory_iterator{scratch.path(name)}) {
      CAPTURE(file.path());
      CHECK(is_owner_only(file.path()));
    }
  }
}

}  // namespace
}  // namespace snowflk::real::test
