// Maps choices to actions, and checks what must hold after each one. See raft_walk.hpp.
#include "tests/support/raft_walk.hpp"

#include <algorithm>

namespace snowflk::testing {
namespace {

/// Upper bounds of each action's range in [0, 100): network actions first, then server actions.
constexpr u64 kDeliver = 52;
constexpr u64 kDuplicate = 56;
constexpr u64 kDrop = 62;
constexpr u64 kPropose = 70;
constexpr u64 kFinishWrite = 84;
constexpr u64 kPassTime = 89;
constexpr u64 kTimeOut = 93;
constexpr u64 kRead = 95;
constexpr u64 kCrash = 96;
constexpr u64 kRestart = 98;
constexpr u64 kCut = 99;  // else: all links are healed

}  // namespace

RaftWalk::RaftWalk(u32 servers, const raft::Options& options, u32 joining_nodes)
    : cluster_(servers, options, joining_nodes) {
  cluster_.slow_disks = true;
}

void RaftWalk::step(u64 choice) {
  if (violation_) return;
  const u64 action = choice % 100;
  const u64 draw = choice / 100;
  if (action < kDrop) {
    network_action(action, draw);
  } else {
    server_action(action, pick(draw), draw / cluster_.ids().size());
  }
  observe();
}

void RaftWalk::admin_step(u64 choice) {
  if (violation_) return;
  const u64 action = choice % 8;
  const u64 draw = choice / 8;
  if (action < 3) return run_without_faults(draw % 40);
  // Include deposed leaders that have not noticed yet.
  const auto leads = [&](NodeId id) {
    return cluster_.is_up(id) && cluster_.server(id).role() == raft::Role::leader;
  };
  const NodeId leader = leads(pick(draw)) ? pick(draw) : cluster_.leader();
  if (leader.nobody()) return run_without_faults(draw % 40);
  const NodeId target = pick(draw / 16);
  if (action < 7) {
    change(leader, draw / 16);
  } else if (target != leader && cluster_.server(leader).configuration().stays_voter(target)) {
    cluster_.transfer(leader, target);
  }
  observe();
}

/// Moves each server selected by `draw` to its next stage: non-member, learner, voter, removed.
void RaftWalk::change(NodeId leader, u64 draw) {
  const raft::Configuration now = cluster_.server(leader).configuration();
  std::vector<raft::Member> members;
  NodeId highest = now.highest();
  for (const NodeId id : cluster_.ids()) {
    const bool moves = draw % 3 == 0;
    draw /= 3;
    if (!now.has(id) && moves && id > highest) {
      highest = id;
      members.push_back({.id = id});
    } else if (now.has(id) && !(moves && now.votes(id))) {
      members.push_back({.id = id, .is_voter = moves || now.votes(id)});
    }
  }
  if (const auto next = raft::Configuration::of(members, highest)) cluster_.change(leader, *next);
}

void RaftWalk::run_without_faults(u64 steps) {
  for (u64 step = 0; step < steps; ++step) {
    const NodeId id = pick(step);
    if (cluster_.writes_in_flight(id) > 0) cluster_.finish_write(id);
    observe();
    if (!cluster_.wire.empty()) cluster_.deliver(0);
    observe();
  }
}

NodeId RaftWalk::pick(u64 draw) const { return cluster_.ids()[draw % cluster_.ids().size()]; }

void RaftWalk::network_action(u64 action, u64 draw) {
  if (cluster_.wire.empty()) return;
  // Half of the time the oldest message is taken. Otherwise the cluster would seldom make progress.
  const bool oldest = action < kDeliver / 2;
  const std::size_t position = oldest ? 0 : draw % cluster_.wire.size();
  if (action < kDeliver) return cluster_.deliver(position);
  if (action < kDuplicate) return cluster_.duplicate(position);
  cluster_.drop(position);
}

void RaftWalk::server_action(u64 action, NodeId id, u64 draw) {
  if (!cluster_.is_up(id)) {
    if (action >= kPassTime) restart(id);
    return;
  }
  if (action < kPropose) {
    cluster_.propose(id, static_cast<u32>(draw % 1000));
  } else if (action < kFinishWrite) {
    if (cluster_.writes_in_flight(id) > 0) cluster_.finish_write(id);
  } else if (action < kPassTime) {
    cluster_.advance(milliseconds(static_cast<i64>(draw % 60)));
  } else if (action < kTimeOut) {
    cluster_.time_out(id);
  } else if (action < kRead) {
    read(id);
  } else if (action < kCrash) {
    crash(id);
  } else if (action >= kCut) {
    cluster_.heal();
  } else if (action >= kRestart) {
    cluster_.cut(id, pick(draw));
  }
}

/// Real storage persists the commit index with each batch, so a restarted server keeps its commit
/// index as far as its entries are durable.
void RaftWalk::crash(NodeId id) {
  const raft::Raft& server = cluster_.server(id);
  const auto& stored = cluster_.stored(id).entries;
  LogIndex known;
  while (known < server.commit_index() && known.value < stored.size() &&
         stored[known.value] == server.log().entry(known.next())) {
    known = known.next();
  }
  known_commit_[id] = known;
  cluster_.crash(id);
}

void RaftWalk::restart(NodeId id) { cluster_.restart(id, known_commit_[id]); }

void RaftWalk::read(NodeId id) {
  reads_ += 1;
  if (cluster_.read(id, raft::ReadId{reads_})) committed_at_read_[reads_] = figure3_.committed();
}

void RaftWalk::observe() {
  if (!violation_) violation_ = figure3_.observe(cluster_);
  for (const NodeId id : cluster_.ids()) check_reads(id);
}

// §8: a read sees everything that was committed before it was requested.
void RaftWalk::check_reads(NodeId id) {
  for (const raft::ReadOutcome& outcome : cluster_.reads(id)) {
    if (!outcome.confirmed) continue;
    answered_[outcome.read.value] = true;
    const auto asked = committed_at_read_.find(outcome.read.value);
    if (asked == committed_at_read_.end()) continue;  // answered synchronously
    expect(outcome.index.value >= asked->second, "a read sees what was committed before it");
  }
}

void RaftWalk::heal() {
  cluster_.heal();
  cluster_.slow_disks = false;
  for (const NodeId id : cluster_.ids()) {
    if (!cluster_.is_up(id)) restart(id);
  }
  cluster_.run(seconds(5));
  observe();
  const NodeId leader = cluster_.leader();
  expect(!leader.nobody(), "a healed cluster has a leader within five seconds");
  if (violation_) return;
  cluster_.propose(leader);
  const std::vector<NodeId> members = cluster_.server(leader).configuration().ids();
  for (const NodeId id : members) read(id);
  const u64 reads = reads_;
  cluster_.run(milliseconds(500));
  observe();
  for (u64 id = reads + 1 - members.size(); id <= reads; ++id) {
    expect(answered_[id], "in a healed cluster every read is answered");
  }
  check_healed();
}

void RaftWalk::check_healed() {
  const raft::Raft& leader = cluster_.server(cluster_.leader());
  expect(leader.commit_index() == leader.log().last_index(), "in the end everything is committed");
  expect(!leader.is_changing(), "in the end no change is under way");
  expect(leader.configuration().votes(cluster_.leader()), "in the end the leader is a voter");
  for (const NodeId id : leader.configuration().ids()) {
    const raft::Raft& server = cluster_.server(id);
    expect(server.leader() == cluster_.leader(), "in the end everybody follows one leader");
    expect(server.log().last_index() == leader.log().last_index(), "in the end all logs are equal");
    expect(server.commit_index() == leader.commit_index(), "in the end all know the commit");
    expect(server.configuration() == leader.configuration(),
           "in the end all have one configuration");
  }
}

}  // namespace snowflk::testing
