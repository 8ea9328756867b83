#include "sim/faults/forced_leader_change.hpp"

#include <algorithm>
#include "sim/base/system.hpp"

namespace snowflk::sim {
namespace {

constexpr i64 kPollsPerTimeout = 128;

Duration coup_poll_interval(const World& world) {
  return world.options().scope.stretched(world.options().node.election_timeout_max) /
         kPollsPerTimeout;
}

}  // namespace

/// The number of polls after which an incomplete phase aborts the fault.
u32 ForcedLeaderChange::poll_budget(Phase part) {
  constexpr u32 kTimeouts[] = {1, 6, 3, 5};
  return kTimeouts[part] * static_cast<u32>(kPollsPerTimeout);
}

bool ForcedLeaderChange::begin(World& world, const Fault& fault, StepRecord& /*record*/) {
  if (fault.node.nobody() || world.size() < 3) return false;
  Fault first = fault;
  first.part = waits;
  first.nth = poll_budget(waits);
  world.ongoing().add({.fault = first, .begins = Duration{0}}, coup_poll_interval(world),
                      world.present());
  return false;
}

void ForcedLeaderChange::begin_part(Phase part) {
  fault_.part = part;
  fault_.nth = poll_budget(part);
}

void ForcedLeaderChange::schedule_poll() {
  world_.ongoing().renew(fault_index_, {.fault = fault_, .cut = cut_, .begins = Duration{0}},
                         coup_poll_interval(world_), world_.present());
}

bool ForcedLeaderChange::is_over() const {
  const NodeId first = fault_.node;
  const Host& host = world_.host(first);
  const auto raft = host.running ? host.node->view() : std::nullopt;
  if (!raft) return false;
  const NodeId leader = world_.leader();
  switch (part()) {
    case waits: return leader == first && raft->log->last_index() > raft->commit;
    case deposed: return !leader.nobody() && leader != first;
    case back:
      return !leader.nobody() && leader != first &&
             raft->log->last_term() == world_.raft(leader)->log->last_term();
    case again: return leader == first;
  }
  return false;
}

std::vector<Cut> ForcedLeaderChange::cuts() const {
  const u32 all = (1U << world_.size()) - 1;
  const u32 first = set_of(fault_.node);
  const u32 delayed_follower = world_.size() < 5 ? 0 : set_of(NodeId{fault_.order.ids[1]});
  const bool holds = world_.system().may_hold_messages(world_.options());
  std::vector<Cut> cuts{Cut{
      .from = delayed_follower, .to = first, .state = holds ? LinkState::jam : LinkState::drop}};
  if (part() == deposed) {  // a minority with the leader on one side
    u32 side = 0;
    for (const u8 id : fault_.order.all().first((world_.size() - 1) / 2)) {
      side |= set_of(NodeId{id});
    }
    cuts.push_back({.from = side, .to = all & ~side, .both_ways = true});
    return cuts;
  }
  // Reconnect all nodes except the follower whose replies are being delayed.
  cuts.push_back(
      {.from = delayed_follower, .to = all & ~first & ~delayed_follower, .both_ways = true});
  cuts.push_back({.from = first, .to = delayed_follower});
  if (part() == back) return cuts;
  // Only the old leader can reach the other nodes. The new leader is fully isolated.
  cuts.push_back({.from = all & ~first, .to = all & ~first});
  cuts.push_back({.from = set_of(world_.leader()), .to = first, .both_ways = true});
  return cuts;
}

bool ForcedLeaderChange::advance(StepRecord& record) {
  const bool over = is_over();
  if (!over && fault_.nth > 1) {
    fault_.nth -= 1;
    schedule_poll();
    return false;
  }
  if (!over || part() == again) {
    if (cut_ == 0) return false;
    world_.links().mend(cut_, world_.present());
    record.what = LinksChanged{.from = fault_.node, .to = {}, .open = true, .both_ways = true};
    return true;
  }
  if (part() == waits) world_.faults().count(FaultClass::coup);
  begin_part(static_cast<Phase>(part() + 1));
  cut_ = world_.links().cut(cuts(), world_.present(), cut_);
  record.what = ClusterSplit{.side = set_of(part() == again ? world_.leader() : fault_.node)};
  schedule_poll();
  return true;
}

}  // namespace snowflk::sim
