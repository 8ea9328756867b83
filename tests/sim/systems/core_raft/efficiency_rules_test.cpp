#include "sim/systems/core_raft/efficiency_rules.hpp"
#include "core/wire/frame.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

WorldOptions lossless_world() {
  WorldOptions options;
  options.nodes = 3;
  options.workload.clients = 1;
  options.workload.operations = 200;
  return options;
}

/// A world of three nodes whose leader has served for a while.
World with_leader() {
  World world{lossless_world()};
  while (world.step(VirtualTime{} + seconds(2))) {
  }
  REQUIRE(!world.leader().nobody());
  return world;
}

/// A step of `node` without events, with the node as it is in `world` now.
StepView view_of(const World& world, NodeId node) {
  StepView view;
  view.node = node;
  view.at = Instant{world.now().value};
  view.state = &full_node(world, node);
  view.raft = full_node(world, node).raft();
  view.term = full_node(world, node).raft()->hard_state().current_term;
  view.log = &full_node(world, node).raft()->log();
  return view;
}

std::vector<std::byte> promise_of(NodeId node, Term term) {
  std::vector<std::byte> frame;
  wire::encode(wire::Sender{.cluster = ClusterId{9}, .self = node},
               raft::Message{raft::PreVoteReply{.term = term, .vote_granted = true}}, frame);
  return frame;
}

NodeId follower_in(const World& world) {
  return world.leader() == NodeId{1} ? NodeId{2} : NodeId{1};
}

TEST_CASE("an election that no pre-vote has preceded is detected") {
  PreVoteRules rules;
  StepView view;
  view.node = NodeId{2};
  const node::Event asks{raft::Event{raft::PreVoteStarted{.term = Term{4}}}};
  const node::Event stands{raft::Event{raft::ElectionStarted{.term = Term{4}}}};
  view.events = {&asks, 1};
  CHECK(!rules.observe(view));
  view.events = {&stands, 1};
  CHECK(!rules.observe(view));
  const node::Event again{raft::Event{raft::ElectionStarted{.term = Term{5}}}};
  view.events = {&again, 1};
  const Finding finding = rules.observe(view);
  REQUIRE(finding);
  CHECK(finding->property == "pre_vote_first");
}

TEST_CASE("a leader that grants a pre-vote is detected, and a follower may grant one") {
  const World world = with_leader();
  const NodeId follower = follower_in(world);
  for (const NodeId node : {world.leader(), follower}) {
    PreVoteRules rules;
    StepView view = view_of(world, node);
    static_cast<void>(rules.observe(view));
    const auto frame = promise_of(node, view.term.next());
    const node::Send send{.to = NodeId{3}, .frame = frame};
    view.sends = {&send, 1};
    const Finding finding = rules.observe(view);
    CHECK(finding.has_value() == (node == world.leader()));
    if (finding) CHECK(finding->property == "no_promise_by_a_leader");
  }
}

TEST_CASE("a granted pre-vote that delays the node's own election is detected") {
  const World before = with_leader();
  const NodeId follower = follower_in(before);
  World after = before;
  while (full_node(after, follower).raft()->deadline() ==
         full_node(before, follower).raft()->deadline()) {
    REQUIRE(after.step(before.now() + seconds(1)));
  }
  PreVoteRules rules;
  static_cast<void>(rules.observe(view_of(before, follower)));
  StepView view = view_of(after, follower);
  const auto frame = promise_of(follower, view.term.next());
  const node::Send send{.to = NodeId{3}, .frame = frame};
  view.sends = {&send, 1};
  const Finding finding = rules.observe(view);
  REQUIRE(finding);
  CHECK(finding->property == "promise_changes_nothing");
}

TEST_CASE("a leader that forgets which entries a follower has is detected") {
  World early{lossless_world()};
  while (early.step(VirtualTime{} + seconds(2)) && early.leader().nobody()) {
  }
  const NodeId leader = early.leader();
  REQUIRE(!leader.nobody());
  World late = early;
  while (late.step(early.now() + seconds(1))) {
  }
  REQUIRE(late.leader() == leader);
  MonotonicMatchIndex rises;
  CHECK(!rises.observe(view_of(early, leader)));
  CHECK(!rises.observe(view_of(late, leader)));
  const Finding finding = rises.observe(view_of(early, leader));
  REQUIRE(finding);
  CHECK(finding->property == "match_index_rises");
}

}  // namespace
}  // namespace snowflk::sim
