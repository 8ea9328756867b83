// core/raft/transfer.cpp: thesis §3.10, leadership transfer.
#include "tests/catch.hpp"
#include "tests/support/raft_cluster.hpp"

namespace snowflk::testing {
namespace {

using raft::TimeoutNow;

TEST_CASE("a transfer makes the target leader without any timeout") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.transfer(n1, n3);
  cluster.settle();
  for (const NodeId id : cluster.ids()) {
    CHECK(cluster.server(id).leader() == n3);
    CHECK(cluster.server(id).hard_state().current_term == Term{2});
  }
  CHECK(cluster.server(n1).transferee().nobody());
}

TEST_CASE("the target of a transfer gets the whole log before it is told to campaign") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.isolate(n3);
  cluster.propose(n1);
  cluster.settle();
  cluster.heal();
  cluster.transfer(n1, n3);
  CHECK(cluster.count<TimeoutNow>(n1, n3) == 0);
  cluster.run(milliseconds(100));
  CHECK(cluster.leader() == n3);
}

TEST_CASE("a leader transfers leadership only when its log is committed") {
  RaftCluster cluster{5};
  cluster.elect(n1);
  for (const NodeId id : {n3, n4, n5}) cluster.isolate(id);
  cluster.propose(n1);
  cluster.settle();
  cluster.transfer(n1, n2);
  CHECK(cluster.count<TimeoutNow>(n1, n2) == 0);
  cluster.heal();
  cluster.run(milliseconds(100));
  CHECK(cluster.leader() == n2);
}

TEST_CASE("a leader rejects proposals during a transfer, and aborts it after a timeout") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.crash(n3);
  cluster.transfer(n1, n3);
  cluster.run(milliseconds(299));
  CHECK_FALSE(cluster.propose(n1));
  CHECK(cluster.change(n1, configuration_of({1, 2})).has_value());
  cluster.run(milliseconds(1));
  CHECK(cluster.server(n1).transferee().nobody());
  CHECK(cluster.propose(n1).has_value());
}

TEST_CASE("a TimeoutNow that is lost is sent again") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.transfer(n1, n2);
  REQUIRE(cluster.count<TimeoutNow>(n1, n2) == 1);
  cluster.drop_all();
  cluster.run(milliseconds(50));
  CHECK(cluster.leader() == n2);
}

TEST_CASE("only the TimeoutNow of the present leader counts") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.transfer(n1, n2);
  cluster.settle();
  cluster.receive(n3, n1, TimeoutNow{Term{2}});
  cluster.receive(n3, n2, TimeoutNow{Term{1}});
  CHECK(cluster.server(n3).role() == raft::Role::follower);
  cluster.receive(n3, n2, TimeoutNow{Term{2}});
  CHECK(cluster.server(n3).role() == raft::Role::candidate);
}

TEST_CASE("the best transfer target is responsive, healthy, and has the longest log") {
  RaftCluster cluster{5};
  cluster.elect(n1);
  cluster.isolate(n2);
  cluster.propose(n1);
  cluster.settle();
  const auto best_without = [&](std::initializer_list<NodeId> unfit) {
    return cluster.server(n1).successor(
        cluster.now(), [&](NodeId id) { return std::ranges::count(unfit, id) == 0; });
  };
  CHECK(best_without({}) == n3);
  CHECK(best_without({n3, n4, n5}) == n2);
  cluster.run(milliseconds(200));
  CHECK(best_without({n3, n4, n5}).nobody());
}

}  // namespace
}  // namespace snowflk::testing
