// core/raft/election.cpp: votes, pre-votes, check-quorum and leader stickiness, beyond the paper's
// own statements (tests/paper).

#include "tests/catch.hpp"
#include "tests/support/raft_cluster.hpp"

namespace snowflk::testing {
namespace {

using raft::PreVote;
using raft::PreVoteReply;
using raft::RequestVote;
using raft::RequestVoteReply;
using raft::Role;

RequestVote ask(u64 term, u64 index = 0, u64 last_term = 0) {
  return {.term = Term{term}, .last_log_index = LogIndex{index}, .last_log_term = Term{last_term}};
}

PreVote would_you(u64 term, u64 index = 0, u64 last_term = 0) {
  return {.term = Term{term}, .last_log_index = LogIndex{index}, .last_log_term = Term{last_term}};
}

raft::AppendEntriesReply newer_term(u64 term) {
  raft::AppendEntriesReply reply;
  reply.term = Term{term};
  return reply;
}

TEST_CASE("a repeated vote counts once") {
  RaftCluster cluster{5};
  cluster.campaign(n1);
  const RequestVoteReply yes{.term = Term{1}, .vote_granted = true};
  cluster.receive(n1, n2, yes);
  cluster.receive(n1, n2, yes);
  cluster.receive(n1, n2, yes);
  CHECK(cluster.server(n1).role() == Role::candidate);
  cluster.receive(n1, n3, yes);
  CHECK(cluster.server(n1).role() == Role::leader);
}

TEST_CASE("a vote for an older election does not count in this one") {
  RaftCluster cluster{3};
  cluster.campaign(n1);
  cluster.campaign(n1);
  cluster.receive(n1, n2, RequestVoteReply{.term = Term{1}, .vote_granted = true});
  CHECK(cluster.server(n1).role() == Role::candidate);
}

TEST_CASE("a pre-vote does not count as a vote") {
  RaftCluster cluster{3};
  cluster.campaign(n1);
  cluster.receive(n1, n2, PreVoteReply{.term = Term{1}, .vote_granted = true});
  cluster.receive(n1, n2, PreVoteReply{.term = Term{2}, .vote_granted = true});
  CHECK(cluster.server(n1).role() == Role::candidate);
}

TEST_CASE("a vote does not count as a pre-vote") {
  RaftCluster cluster{3};
  cluster.campaign(n1);
  cluster.drop_all();
  cluster.time_out(n1);
  REQUIRE(cluster.server(n1).role() == Role::pre_candidate);
  cluster.receive(n1, n2, RequestVoteReply{.term = Term{1}, .vote_granted = true});
  CHECK(cluster.server(n1).role() == Role::pre_candidate);
  CHECK(cluster.server(n1).hard_state().current_term == Term{1});
}

TEST_CASE("a pre-vote changes nobody's term or vote and restarts no timeout") {
  RaftCluster cluster{3};
  const Instant deadline = cluster.server(n2).deadline();
  cluster.receive(n2, n1, would_you(9));
  CHECK(cluster.last<PreVoteReply>(n2, n1)->vote_granted);
  CHECK(cluster.last<PreVoteReply>(n2, n1)->term == Term{9});
  CHECK(cluster.server(n2).hard_state() == raft::HardState{});
  CHECK(cluster.server(n2).deadline() == deadline);
}

TEST_CASE("a server whose log is behind gets no pre-vote") {
  RaftCluster cluster{3};
  cluster.start(
      n2, {.hard_state = {.current_term = Term{2}, .voted_for = {}}, .entries = log_of({1, 2})});
  cluster.receive(n2, n1, would_you(3, 5, 1));
  CHECK(!cluster.last<PreVoteReply>(n2, n1)->vote_granted);
  cluster.receive(n2, n1, would_you(3, 2, 2));
  CHECK(cluster.last<PreVoteReply>(n2, n1)->vote_granted);
}

TEST_CASE("a pre-candidate that learns of a newer term adopts it and asks for the next one") {
  // B20: the only electable log is at the lower term.
  RaftCluster cluster{3};
  cluster.start(n1,
                {.hard_state = {.current_term = Term{5}, .voted_for = {}}, .entries = log_of({1})});
  cluster.start(
      n2, {.hard_state = {.current_term = Term{2}, .voted_for = {}}, .entries = log_of({1, 2})});
  cluster.crash(n3);
  cluster.run(seconds(3));
  CHECK(cluster.leader() == n2);
  CHECK(cluster.server(n2).hard_state().current_term > Term{5});
}

TEST_CASE("a server that hears its leader refuses pre-votes and ignores candidates") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.advance(milliseconds(149));
  cluster.receive(n2, n3, would_you(2, 9, 1));
  CHECK(!cluster.last<PreVoteReply>(n2, n3)->vote_granted);
  cluster.receive(n2, n3, ask(2, 9, 1));
  CHECK(cluster.last<RequestVoteReply>(n2, n3) == nullptr);
  CHECK(cluster.server(n2).hard_state().current_term == Term{1});

  cluster.advance(milliseconds(1));
  cluster.receive(n2, n3, would_you(2, 9, 1));
  CHECK(cluster.last<PreVoteReply>(n2, n3)->vote_granted);
  cluster.receive(n2, n3, ask(2, 9, 1));
  CHECK(cluster.last<RequestVoteReply>(n2, n3)->vote_granted);
}

TEST_CASE("a leader ignores candidates, but steps down for a newer term in a reply") {
  // Thesis 4.2.3: a server that was cut off cannot disrupt the leader that the others hear.
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.receive(n1, n3, ask(7, 9, 1));
  CHECK(cluster.server(n1).role() == Role::leader);
  cluster.receive(n1, n3, newer_term(7));
  CHECK(cluster.server(n1).role() == Role::follower);
}

TEST_CASE("a server in a newer term does not protect the leader of the older one") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  // n2 starts an election. It knows no leader of its new term, so it must answer other candidates.
  cluster.campaign(n2);
  cluster.receive(n2, n3, ask(3, 9, 1));
  REQUIRE(cluster.last<RequestVoteReply>(n2, n3) != nullptr);
  CHECK(cluster.last<RequestVoteReply>(n2, n3)->vote_granted);
}

TEST_CASE("a leader that hears no majority for an election timeout steps down") {
  RaftCluster cluster{5};
  cluster.elect(n1);
  cluster.isolate(n1);
  cluster.run(milliseconds(299));
  CHECK(cluster.server(n1).role() == Role::leader);
  cluster.run(milliseconds(301));
  CHECK(cluster.server(n1).role() != Role::leader);
}

TEST_CASE("a leader that hears a bare majority keeps leading") {
  RaftCluster cluster{5};
  cluster.elect(n1);
  cluster.crash(NodeId{4});
  cluster.crash(NodeId{5});
  cluster.run(seconds(10));
  CHECK(cluster.server(n1).role() == Role::leader);
  CHECK(cluster.server(n1).hard_state().current_term == Term{1});
}

TEST_CASE("a leader that can send but not receive steps down within two election timeouts") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.cut(n2, n1);
  cluster.cut(n3, n1);
  cluster.run(milliseconds(1500));
  CHECK(cluster.leader() != n1);
  CHECK(!cluster.leader().nobody());
}

TEST_CASE("a single voter leads as soon as its own vote is durable") {
  RaftCluster cluster{1};
  cluster.slow_disks = true;
  CHECK(cluster.server(n1).deadline() == cluster.now());  // there is no leader to wait for
  cluster.time_out(n1);
  CHECK(cluster.server(n1).role() == Role::candidate);
  cluster.finish_write(n1);
  CHECK(cluster.server(n1).role() == Role::leader);
  CHECK(cluster.server(n1).hard_state().current_term == Term{1});
}

TEST_CASE("a candidate's own vote and its requests wait until the vote is durable") {
  RaftCluster cluster{3};
  cluster.slow_disks = true;
  cluster.campaign(n1);
  CHECK(cluster.wire.empty());
  cluster.receive(n1, n2, RequestVoteReply{.term = Term{1}, .vote_granted = true});
  CHECK(cluster.server(n1).role() == Role::candidate);
  cluster.finish_write(n1);
  CHECK(cluster.server(n1).role() == Role::leader);
}

TEST_CASE("a voter sends its vote, and also a refusal, only when the vote is durable") {
  RaftCluster cluster{3};
  cluster.slow_disks = true;
  cluster.receive(n2, n1, ask(1));
  cluster.receive(n2, n3, ask(1));
  CHECK(cluster.wire.empty());
  cluster.finish_writes(n2);
  CHECK(cluster.last<RequestVoteReply>(n2, n1)->vote_granted);
  CHECK(!cluster.last<RequestVoteReply>(n2, n3)->vote_granted);
}

TEST_CASE("a server outside the configuration does not disturb those that hear their leader") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  for (const NodeId id : cluster.ids()) {
    cluster.receive(id, NodeId{9}, ask(8));
    CHECK(cluster.server(id).hard_state() == raft::HardState{Term{1}, n1});
  }
  CHECK(cluster.wire.empty());
}

TEST_CASE("a leader that steps down keeps its term and its vote") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.step_down(n1);
  CHECK(cluster.server(n1).role() == Role::follower);
  CHECK(cluster.server(n1).leader().nobody());
  CHECK(cluster.server(n1).hard_state() ==
        raft::HardState{.current_term = Term{1}, .voted_for = n1});
  CHECK(cluster.server(n1).deadline() > cluster.now());
}

TEST_CASE("a timer that fires early is harmless") {
  const RaftCluster cluster{3};
  raft::Raft follower = cluster.server(n1);
  raft::Output out;
  const Instant deadline = follower.deadline();
  follower.on_deadline(deadline - nanoseconds(1), out);
  CHECK(out.messages.empty());
  CHECK(follower.deadline() == deadline);
}

}  // namespace
}  // namespace snowflk::testing
