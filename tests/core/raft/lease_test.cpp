// core/raft/lease.cpp: thesis §6.4.1, reads without a round of messages.
#include "tests/catch.hpp"
#include "tests/support/raft_cluster.hpp"

namespace snowflk::testing {
namespace {

constexpr Duration kPromise = milliseconds(150);

/// n1 has just been elected and holds its first lease. Only lease promises block votes.
RaftCluster leased(u32 drift_ppm = 0) {
  RaftCluster cluster{
      3, {.self = {}, .voters = {}, .leader_stickiness = false, .drift_ppm_max = drift_ppm}};
  for (const NodeId id : cluster.ids()) {
    cluster.settings(id).use_leases();
    cluster.settings(id).allow_promises(kPromise);
  }
  cluster.elect(n1);
  REQUIRE(cluster.server(n1).has_lease(cluster.now()));
  return cluster;
}

TEST_CASE("a leader with a lease answers a read without a message") {
  RaftCluster cluster = leased();
  cluster.read(n1, raft::ReadId{1});
  CHECK(cluster.wire.empty());
  REQUIRE(cluster.reads(n1).size() == 1);
  CHECK(cluster.reads(n1).front().index == LogIndex{1});
  cluster.advance(kPromise);
  cluster.read(n1, raft::ReadId{2});
  CHECK(cluster.reads(n1).size() == 1);
  CHECK(cluster.count<raft::ReadRound>(n1, n2) == 1);
}

TEST_CASE("there is no lease unless the leader wants one and the voters may promise") {
  RaftCluster cluster{3};
  const bool wants = GENERATE(false, true);
  if (wants) cluster.settings(n1).use_leases();
  if (!wants) cluster.settings(n2).allow_promises(kPromise);
  cluster.elect(n1);
  cluster.run(milliseconds(100));
  CHECK_FALSE(cluster.server(n1).has_lease(cluster.now()));
  CHECK_FALSE(cluster.server(n2).is_promised(cluster.now()));
}

TEST_CASE("a lease on the slowest clock expires before its promise on the fastest clock") {
  const RaftCluster cluster = leased(200'000);
  // The promise lasts 150 ms / 1.2 of real time. Meanwhile the leader's clock shows 0.8 times that.
  CHECK(cluster.server(n1).has_lease(cluster.now() + milliseconds(99)));
  CHECK_FALSE(cluster.server(n1).has_lease(cluster.now() + milliseconds(100)));
}

TEST_CASE("a lease counts from the sending of the request, however late the answer comes") {
  RaftCluster cluster = leased();
  cluster.time_out(n1);
  const Instant sent = cluster.now();
  cluster.deliver_round();
  cluster.advance(milliseconds(140));
  cluster.settle();
  CHECK(cluster.server(n1).has_lease(sent + milliseconds(149)));
  CHECK_FALSE(cluster.server(n1).has_lease(sent + kPromise));
}

TEST_CASE("a lease is no longer than the promise that was given") {
  RaftCluster cluster = leased();
  cluster.advance(kPromise);
  for (const NodeId id : {n2, n3}) cluster.settings(id).allow_promises(milliseconds(20));
  cluster.time_out(n1);
  cluster.settle();
  CHECK(cluster.server(n1).has_lease(cluster.now() + milliseconds(19)));
  CHECK_FALSE(cluster.server(n1).has_lease(cluster.now() + milliseconds(20)));
}

TEST_CASE("a new leader uses no lease before it has committed an entry of its term") {
  RaftCluster cluster = leased();
  cluster.transfer(n1, n2);
  while (cluster.server(n2).role() != raft::Role::leader) cluster.deliver(0);
  cluster.slow_disks = true;
  while (!cluster.wire.empty()) cluster.deliver(0);
  REQUIRE(cluster.server(n2).progress(n3).promised_until > cluster.now());
  CHECK_FALSE(cluster.server(n2).has_lease(cluster.now()));
  cluster.settle();
  CHECK(cluster.server(n2).has_lease(cluster.now()));
}

TEST_CASE("a voter bound by a lease neither votes nor campaigns, even on request") {
  RaftCluster cluster = leased();
  const raft::RequestVote request{Term{2}, LogIndex{1}, Term{1}};
  cluster.advance(milliseconds(149));
  cluster.campaign(n2);
  cluster.receive(n2, n3, request);
  CHECK(cluster.server(n2).hard_state().current_term == Term{1});
  cluster.receive(n2, n3, raft::PreVote{Term{2}, LogIndex{1}, Term{1}});
  CHECK_FALSE(cluster.last<raft::PreVoteReply>(n2, n3)->vote_granted);
  cluster.advance(milliseconds(1));
  cluster.receive(n2, n3, request);
  CHECK(cluster.server(n2).hard_state().voted_for == n3);
}

TEST_CASE("a promise outlasts the term in which it was given") {
  RaftCluster cluster = leased();
  cluster.receive(n2, n3, raft::PreVoteReply{Term{2}, false});
  REQUIRE(cluster.server(n2).hard_state().current_term == Term{2});
  cluster.receive(n2, n3, raft::RequestVote{Term{2}, LogIndex{1}, Term{1}});
  CHECK_FALSE(cluster.last<raft::RequestVoteReply>(n2, n3)->vote_granted);
}

TEST_CASE("a leadership transfer releases lease promises") {
  RaftCluster cluster = leased();
  cluster.transfer(n1, n2);
  cluster.crash(n1);
  cluster.settle();
  CHECK(cluster.leader() == n2);
}

TEST_CASE("a leader that has sent TimeoutNow uses no lease for the rest of its term") {
  RaftCluster cluster = leased();
  cluster.cut(n1, n2);
  cluster.transfer(n1, n2);
  CHECK_FALSE(cluster.server(n1).has_lease(cluster.now()));
  cluster.run(seconds(1));
  REQUIRE(cluster.server(n1).transferee().nobody());
  CHECK_FALSE(cluster.server(n1).has_lease(cluster.now()));
}

TEST_CASE("a promise for an earlier term, or from the future, gives no lease") {
  RaftCluster cluster = leased();
  cluster.transfer(n1, n2);
  cluster.settle();
  cluster.advance(kPromise);
  cluster.receive(n2, n3, raft::LeaseGrant{Term{1}, cluster.now(), kPromise});
  cluster.receive(n2, n3, raft::LeaseGrant{Term{2}, kNever, kPromise});
  CHECK_FALSE(cluster.server(n2).has_lease(cluster.now()));
  cluster.receive(n2, n3, raft::LeaseGrant{Term{2}, cluster.now(), kPromise});
  CHECK(cluster.server(n2).has_lease(cluster.now()));
}

}  // namespace
}  // namespace snowflk::testing
