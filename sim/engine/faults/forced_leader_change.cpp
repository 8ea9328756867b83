#include "sim/engine/faults/forced_leader_change.hpp"

#include <algorithm>

#include "sim/base/system.hpp"

namespace snowflk::sim {
namespace {

constexpr i64 kPollsPerTimeout = 128;

Duration leader_change_poll_interval(const World& world) {
  return world.options().scope.scaled_timeout(world.options().node.election_timeout_max) /
         kPollsPerTimeout;
}

}  // namespace

/// The number of polls after which an incomplete phase aborts the fault.
u32 ForcedLeaderChange::poll_budget(Phase part) {
  constexpr u32 kElectionTimeoutsPerPhase[] = {1, 6, 3, 5};
  return kElectionTimeoutsPerPhase[part] * static_cast<u32>(kPollsPerTimeout);
}

bool ForcedLeaderChange::begin(World& world, const Fault& fault, StepRecord& /*record*/) {
  if (fault.node.nobody() || world.size() < 3) return false;
  Fault first = fault;
  first.part = awaiting_entries;
  first.nth = poll_budget(awaiting_entries);
  world.ongoing().add({.fault = first, .next_phase_duration = Duration{0}},
                      leader_change_poll_interval(world), world.event_context());
  return false;
}

void ForcedLeaderChange::begin_phase(Phase part) {
  fault_.part = part;
  fault_.nth = poll_budget(part);
}

void ForcedLeaderChange::schedule_poll() {
  world_.ongoing().reschedule(
      fault_index_, {.fault = fault_, .cut = cut_handle_, .next_phase_duration = Duration{0}},
      leader_change_poll_interval(world_), world_.event_context());
}

bool ForcedLeaderChange::is_phase_complete() const {
  const NodeId first = fault_.node;
  const Host& host = world_.host(first);
  const auto raft = host.running ? host.replica().view() : std::nullopt;
  if (!raft) return false;
  const NodeId leader = world_.leader();
  switch (part()) {
    case awaiting_entries: return leader == first && raft->log->last_index() > raft->commit;
    case deposed: return !leader.nobody() && leader != first;
    case rejoined:
      return !leader.nobody() && leader != first &&
             raft->log->last_term() == world_.raft(leader)->log->last_term();
    case successor_isolated: return leader == first;
  }
  return false;
}

std::vector<Cut> ForcedLeaderChange::cuts() const {
  const u32 all = (1U << world_.size()) - 1;
  const u32 first = node_mask_of(fault_.node);
  const u32 delayed_follower = world_.size() < 5 ? 0 : node_mask_of(NodeId{fault_.order.ids[1]});
  const bool can_hold_messages = world_.system().faults->may_hold_messages(world_.options());
  std::vector<Cut> cuts{Cut{.from = delayed_follower,
                            .to = first,
                            .state = can_hold_messages ? LinkState::jam : LinkState::drop}};
  if (part() == deposed) {  // Partition a minority that includes the leader.
    u32 side = 0;
    for (const u8 id : fault_.order.all().first((world_.size() - 1) / 2)) {
      side |= node_mask_of(NodeId{id});
    }
    cuts.push_back({.from = side, .to = all & ~side, .both_ways = true});
    return cuts;
  }
  // Reconnect all nodes except the follower whose replies are being delayed.
  cuts.push_back(
      {.from = delayed_follower, .to = all & ~first & ~delayed_follower, .both_ways = true});
  cuts.push_back({.from = first, .to = delayed_follower});
  if (part() == rejoined) return cuts;
  // Only the old leader can reach the other nodes. The new leader is fully isolated.
  cuts.push_back({.from = all & ~first, .to = all & ~first});
  cuts.push_back({.from = node_mask_of(world_.leader()), .to = first, .both_ways = true});
  return cuts;
}

bool ForcedLeaderChange::advance(StepRecord& record) {
  const bool phase_complete = is_phase_complete();
  if (!phase_complete && fault_.nth > 1) {
    fault_.nth -= 1;
    schedule_poll();
    return false;
  }
  if (!phase_complete || part() == successor_isolated) {
    if (cut_handle_ == 0) return false;
    world_.links().remove_cut(cut_handle_, world_.event_context());
    record.what = LinksChanged{.from = fault_.node, .to = {}, .open = true, .both_ways = true};
    return true;
  }
  if (part() == awaiting_entries) world_.faults().count(FaultClass::forced_leader_change);
  begin_phase(static_cast<Phase>(part() + 1));
  cut_handle_ = world_.links().cut(cuts(), world_.event_context(), cut_handle_);
  record.what = ClusterSplit{
      .side = node_mask_of(part() == successor_isolated ? world_.leader() : fault_.node)};
  schedule_poll();
  return true;
}

}  // namespace snowflk::sim
