// core/raft/membership.cpp: thesis §4, changes of the configuration.
#include "tests/catch.hpp"
#include "tests/support/raft_cluster.hpp"

namespace snowflk::testing {
namespace {

using Refused = raft::ChangeRefusal::Reason;

/// n1 leads the voters 1 to `voters`. The other servers are learners that have caught up.
RaftCluster with_learners(u32 voters, u32 learners, const raft::Options& options = {}) {
  RaftCluster cluster{voters + learners, options, learners};
  cluster.elect(n1);
  std::vector<u32> voting;
  std::vector<u32> learning;
  for (const NodeId id : cluster.ids()) {
    (id.value <= voters ? voting : learning).push_back(id.value);
  }
  REQUIRE_FALSE(cluster.change(n1, configuration_of(voting, learning)));
  cluster.settle();
  REQUIRE_FALSE(cluster.server(n1).is_changing());
  return cluster;
}

std::optional<Refused> reason_of(const std::optional<raft::ChangeRefusal>& refusal) {
  return refusal ? std::optional{refusal->reason} : std::nullopt;
}

bool has_committed_all(const RaftCluster& cluster, NodeId id) {
  return cluster.server(id).commit_index() == cluster.server(id).log().last_index();
}

bool is_leader(const RaftCluster& cluster, NodeId id) {
  return cluster.server(id).role() == raft::Role::leader;
}

/// Whether `id` asks for pre-votes when its election timeout has passed.
bool campaigns_at_timeout(RaftCluster& cluster, NodeId id) {
  cluster.time_out(id);
  return cluster.server(id).role() != raft::Role::follower;
}

/// All five servers have a joint configuration from {1, 2, 3} to {3, 4, 5}. None knows that it is
/// committed.
RaftCluster in_joint_change() {
  RaftCluster cluster = with_learners(3, 2);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({3, 4, 5})));
  cluster.deliver_round();
  cluster.drop_all();
  for (const NodeId id : cluster.ids()) REQUIRE(cluster.server(id).configuration().is_joint());
  return cluster;
}

TEST_CASE("a learner gets the log, and neither campaigns nor counts for a commit") {
  RaftCluster cluster = with_learners(2, 2);
  CHECK(terms_of(cluster.server(n4).log()) == terms_of(cluster.server(n1).log()));
  cluster.isolate(n2);
  cluster.propose(n1);
  cluster.settle();
  CHECK(cluster.server(n3).log().last_index() == cluster.server(n1).log().last_index());
  CHECK_FALSE(has_committed_all(cluster, n1));
  CHECK_FALSE(campaigns_at_timeout(cluster, n3));
  cluster.campaign(n3);
  CHECK(cluster.server(n3).role() == raft::Role::follower);
}

TEST_CASE("a learner reads through its leader, and confirms no read") {
  RaftCluster cluster = with_learners(2, 2);
  cluster.read(n3, raft::ReadId{1});
  cluster.settle();
  CHECK(cluster.reads(n3).size() == 1);
  cluster.isolate(n2);
  cluster.read(n1, raft::ReadId{2});
  for (const NodeId id : {n3, n4}) cluster.receive(n1, id, raft::ReadRoundReply{Term{1}, 2});
  CHECK(cluster.reads(n1).empty());
}

TEST_CASE("the votes of learners and non-members elect nobody") {
  RaftCluster cluster = with_learners(3, 1);
  cluster.campaign(n2);
  cluster.drop_all();
  for (const NodeId id : {n4, n5}) cluster.receive(n2, id, raft::RequestVoteReply{Term{2}, true});
  CHECK_FALSE(is_leader(cluster, n2));
  cluster.receive(n2, n3, raft::RequestVoteReply{Term{2}, true});
  CHECK(is_leader(cluster, n2));
}

TEST_CASE("a learner that does not know of its promotion yet gives its vote") {
  RaftCluster cluster = with_learners(2, 1, {.self = {}, .voters = {}, .joint_changes = false});
  cluster.isolate(n3);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 2, 3})));
  cluster.settle();
  cluster.crash(n1);
  cluster.heal();
  REQUIRE_FALSE(cluster.server(n3).configuration().votes(n3));
  cluster.run(seconds(2));
  CHECK(is_leader(cluster, n2));
}

TEST_CASE("a server votes for, and follows, one that its configuration does not list") {
  RaftCluster cluster{4, {}, 1};
  cluster.receive(n1, n4, raft::RequestVote{Term{1}, {}, {}});
  CHECK(cluster.server(n1).hard_state().voted_for == n4);
  cluster.receive(n1, n4, append_entries(1, 0, 0, 1), log_of({1}));
  CHECK(cluster.server(n1).leader() == n4);
  CHECK(cluster.server(n1).log().last_index() == LogIndex{1});
}

TEST_CASE("a change of voters is a joint configuration, and then the new one") {
  RaftCluster cluster = with_learners(1, 2);
  const LogIndex before = cluster.server(n1).log().last_index();
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 2, 3})));
  CHECK(cluster.server(n1).configuration().is_joint());
  CHECK_FALSE(has_committed_all(cluster, n1));
  cluster.settle();
  for (const NodeId id : cluster.ids()) {
    CHECK(cluster.server(id).configuration() == configuration_of({1, 2, 3}));
    CHECK(cluster.server(id).commit_index() == before + 2);
  }
}

TEST_CASE("a joint configuration commits nothing with only one of its majorities") {
  RaftCluster cluster = with_learners(3, 2);
  const bool old_ones = GENERATE(false, true);
  const LogIndex committed = cluster.server(n1).commit_index();
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 4, 5})));
  cluster.isolate(old_ones ? n4 : n2);
  cluster.isolate(old_ones ? n5 : n3);
  cluster.settle();
  CHECK(cluster.server(n1).commit_index() == committed);
  CHECK(cluster.server(n1).configuration().is_joint());
}

TEST_CASE("a joint configuration elects nobody with only one of its majorities") {
  RaftCluster cluster = in_joint_change();
  const bool old_ones = GENERATE(false, true);
  cluster.campaign(n3);
  cluster.drop_all();
  const raft::RequestVoteReply vote{Term{2}, true};
  cluster.receive(n3, old_ones ? n1 : n4, vote);
  cluster.receive(n3, old_ones ? n2 : n5, vote);
  CHECK_FALSE(is_leader(cluster, n3));
  cluster.receive(n3, old_ones ? n4 : n1, vote);
  CHECK(is_leader(cluster, n3));
}

TEST_CASE("a joint configuration ends only when it is committed") {
  RaftCluster cluster = with_learners(3, 2);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 4, 5})));
  cluster.isolate(n2);
  cluster.isolate(n3);
  cluster.settle();
  CHECK(cluster.server(n4).configuration().is_joint());
  cluster.heal();
  cluster.run(milliseconds(100));
  CHECK(cluster.server(n4).configuration() == configuration_of({1, 4, 5}));
}

TEST_CASE("the next leader finishes a joint change") {
  RaftCluster cluster = in_joint_change();
  cluster.crash(n1);
  cluster.advance(milliseconds(200));
  cluster.elect(n4);
  for (const NodeId id : {n3, n4, n5}) {
    CHECK(cluster.server(id).configuration() == configuration_of({3, 4, 5}));
    CHECK_FALSE(cluster.server(id).is_changing());
  }
}

TEST_CASE("log truncation rolls back a configuration") {
  RaftCluster cluster = with_learners(3, 1);
  cluster.isolate(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 2, 3, 4})));
  REQUIRE(cluster.server(n1).configuration().is_joint());
  cluster.advance(milliseconds(200));
  cluster.elect(n2);
  cluster.heal();
  cluster.run(milliseconds(100));
  REQUIRE(cluster.server(n1).leader() == n2);
  CHECK(cluster.server(n1).configuration() == configuration_of({1, 2, 3}, {4}));
}

TEST_CASE("a leader that removes itself stops counting itself, then transfers leadership") {
  RaftCluster cluster{3, {.self = {}, .voters = {}, .joint_changes = false}};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({2, 3})));
  cluster.isolate(n3);
  cluster.settle();
  CHECK(is_leader(cluster, n1));
  CHECK_FALSE(has_committed_all(cluster, n1));
  cluster.heal();
  cluster.run(milliseconds(100));  // less than an election timeout
  CHECK((is_leader(cluster, n2) || is_leader(cluster, n3)));
  cluster.run(milliseconds(400));
  CHECK_FALSE(is_leader(cluster, n1));
  CHECK_FALSE(campaigns_at_timeout(cluster, n1));
}

TEST_CASE("a removed leader whose transfer fails steps down") {
  RaftCluster cluster{2, {.self = {}, .voters = {}, .check_quorum = false}};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({2})));
  while (cluster.server(n1).transferee().nobody() && !cluster.wire.empty()) cluster.deliver(0);
  REQUIRE(cluster.server(n1).transferee() == n2);
  cluster.crash(n2);
  cluster.run(milliseconds(301));
  CHECK_FALSE(is_leader(cluster, n1));
}

// Thesis §4.2.2, Figure 4.6.
TEST_CASE("a server that does not know that its removal is committed still campaigns") {
  RaftCluster cluster{2};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({2})));
  cluster.deliver_round();
  cluster.deliver_round();
  cluster.drop_all();
  REQUIRE(cluster.server(n1).configuration() == configuration_of({2}));
  REQUIRE(cluster.server(n2).configuration().is_joint());  // It cannot win without n1.
  cluster.restart(n1);
  cluster.run(seconds(3));
  CHECK(is_leader(cluster, n2));
  CHECK(cluster.server(n2).configuration() == configuration_of({2}));
}

TEST_CASE("the last voter leads only in a term of its own") {
  RaftCluster cluster{2};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({2})));
  while (cluster.server(n2).configuration() != configuration_of({2})) cluster.deliver(0);
  cluster.isolate(n1);
  cluster.time_out(n2);
  CHECK(is_leader(cluster, n2));
  CHECK(cluster.server(n2).hard_state().current_term == Term{2});
}

TEST_CASE("a removed server that keeps running disturbs nobody") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 2})));
  cluster.run(seconds(5));
  CHECK(is_leader(cluster, n1));
  for (const NodeId id : cluster.ids()) {
    CHECK(cluster.server(id).hard_state().current_term == Term{1});
  }
}

TEST_CASE("a leader changes nothing before it has committed an entry of its term") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.advance(milliseconds(200));
  cluster.campaign(n2);
  while (!is_leader(cluster, n2)) cluster.deliver(0);
  CHECK(reason_of(cluster.change(n2, configuration_of({2}, {4}))) == Refused::not_ready);
  CHECK(reason_of(cluster.change(n3, configuration_of({3}))) == Refused::not_ready);
  cluster.settle();
  CHECK_FALSE(cluster.change(n2, configuration_of({2, 3})));
}

TEST_CASE("a leader makes one change at a time") {
  RaftCluster cluster{3, {.self = {}, .voters = {}, .joint_changes = false}};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 2})));
  CHECK(reason_of(cluster.change(n1, configuration_of({1}))) == Refused::under_way);
  cluster.settle();
  CHECK_FALSE(cluster.change(n1, configuration_of({1})));
}

TEST_CASE("a change of two voters is joint, also where single changes are not") {
  RaftCluster cluster{3, {.self = {}, .voters = {}, .joint_changes = false}};
  cluster.elect(n1);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1})));
  CHECK(cluster.server(n1).configuration().is_joint());
}

TEST_CASE("only a learner that has caught up becomes a voter") {
  RaftCluster cluster{4, {}, 1};
  cluster.elect(n1);
  const raft::Configuration all = configuration_of({1, 2, 3, 4});
  CHECK(reason_of(cluster.change(n1, all)) == Refused::behind);
  cluster.isolate(n4);
  REQUIRE_FALSE(cluster.change(n1, configuration_of({1, 2, 3}, {4})));
  cluster.settle();
  const auto refusal = cluster.change(n1, all);
  REQUIRE(reason_of(refusal) == Refused::behind);
  CHECK(refusal->node == n4);
  cluster.heal();
  cluster.run(milliseconds(100));
  CHECK_FALSE(cluster.change(n1, all));
}

TEST_CASE("a change that leaves no majority among those that answer is refused") {
  RaftCluster cluster{3};
  cluster.elect(n1);
  cluster.crash(n3);
  cluster.run(milliseconds(200));
  CHECK(reason_of(cluster.change(n1, configuration_of({1, 3}))) == Refused::no_majority);
  CHECK_FALSE(cluster.change(n1, configuration_of({1, 2})));
}

TEST_CASE("a change is refused if the old and the new members are too many") {
  RaftCluster cluster{2};
  cluster.elect(n1);
  std::vector<u32> learners;
  for (u32 id = 3; learners.size() + 1 < raft::kMembersMax; ++id) learners.push_back(id);
  CHECK(reason_of(cluster.change(n1, configuration_of({1}, learners))) == Refused::too_many);
}

TEST_CASE("a server that started empty votes only for logs with the entry that admitted it") {
  RaftCluster cluster{3};
  cluster.settings(n1).require_entry(LogIndex{5}, Term{2});
  CHECK_FALSE(campaigns_at_timeout(cluster, n1));
  cluster.receive(n1, n2, raft::PreVote{Term{3}, LogIndex{4}, Term{2}});
  CHECK_FALSE(cluster.last<raft::PreVoteReply>(n1, n2)->vote_granted);
  cluster.receive(n1, n2, raft::RequestVote{Term{3}, LogIndex{9}, Term{1}});
  CHECK(cluster.server(n1).hard_state().voted_for.nobody());
  cluster.receive(n1, n3, raft::RequestVote{Term{3}, LogIndex{5}, Term{2}});
  CHECK(cluster.server(n1).hard_state().voted_for == n3);
}

}  // namespace
}  // namespace snowflk::testing
