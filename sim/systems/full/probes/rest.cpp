#include "sim/systems/full/probes/rest.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/idling.hpp"
#include "sim/systems/full/probes/leftovers.hpp"
#include "sim/systems/full/probes/little_room.hpp"
#include "sim/systems/full/probes/memory.hpp"
#include "sim/systems/full/probes/older_programs.hpp"
#include "sim/systems/full/probes/repair_in_place.hpp"
#include "sim/systems/full/probes/request_cost.hpp"
#include "sim/systems/full/probes/rest_trial.hpp"
#include "sim/systems/full/probes/restart.hpp"
#include "sim/systems/full/probes/timely_expiry.hpp"
#include "sim/systems/full/probes/whole_scan.hpp"

namespace snowflk::sim {
namespace {

constexpr Duration kReconnecting = seconds(30);

/// A node may notice late that a peer has lost its power, and connects to it only then.
bool serves_again(RestTrial& trial, NodeId node) {
  const World& world = trial.world();
  const VirtualTime end = world.now() + kReconnecting;
  while (world.now() < end && !trial.violation()) {
    // A user's type refuses this write by itself, also without a leader.
    if (trial.ask(node, kRestWrite)) {
      const raft::Raft* const raft = world.host(node).node->raft();
      if (raft != nullptr && !raft->leader().nobody()) return true;
    }
    trial.run_for(trial.heartbeat());
  }
  return false;
}

void finish_requests(RestTrial& trial) {
  const World& world = trial.world();
  // Nodes that wait to be added introduce themselves all the time, and one that is down or cut
  // off may not know of its removal.
  for (const NodeId node : world.nodes()) {
    const bool is_removed = world.is_up(node) && full_node(world, node).directories().is_removed();
    if (world.members().has(node) || is_removed) continue;
    if (world.is_left_out(node)) {
      trial.controls().crash(node, CrashKind::process);
    } else {
      trial.controls().leave_out(node, LastingFault::down);
    }
  }
  for (const NodeId node : world.member_ids()) {
    trial.expect(serves_again(trial, node), fmt::format("n{} takes no write", node.value));
  }
  // By then each request was answered or refused, and the last batch has its witness.
  const i64 repairs = trial.options().repairs ? limits::kRepairWaitTimeouts + 1 : 0;
  trial.run_for(std::max({trial.options().request_timeout, trial.options().park_timeout,
                          trial.options().election_timeout_max * repairs}));
}

/// A message from before an upgrade looks like a downgrade. Its sender then gets no entries until
/// it has answered the next heartbeat.
void finish_old_messages(RestTrial& trial) {
  const World& world = trial.world();
  if (world.options().faults.upgrade_every == Duration{0}) return;
  VirtualTime last = world.now();
  for (const Pending& pending : world.schedule().in_order()) {
    if (pending.kind == EventKind::datagram) last = pending.at;
  }
  trial.run_for(last - world.now() + trial.heartbeat() * 2);
}

void finish_doubts(RestTrial& trial) {
  const World& world = trial.world();
  // A node stores the end of a doubt, which takes a comparison of all keys.
  const auto is_in_doubt = [&](NodeId id) {
    return full_node(world, id).directories().doubt() != 0;
  };
  trial.expect(trial.wait(world.options().converge_within,
                          [&] { return std::ranges::none_of(world.member_ids(), is_in_doubt); }),
               "the state of a node stays in doubt");
  trial.run_for(kSettling);
}

}  // namespace

void excuse_rest(SkipReason why, Judged& judged) {
  constexpr Property kOfRest[] = {"rest",   "space_at_rest", "same_knowledge", "repair_in_place",
                                  "memory", "little_room",   "timely_expiry",  "whole_scan"};
  for (const Property property : kOfRest) judged.skip(property, why);
}

Finding judge_rest(const World& world, Checks& checks) {
  RestTrial trial{world, checks};
  finish_old_messages(trial);
  finish_requests(trial);
  if (!trial.finding()) trial.keep(judge_expiry(trial));
  finish_doubts(trial);
  keeps_nothing(trial);
  keeps_older_programs_out(trial);
  for (const NodeId node : trial.world().member_ids()) stays_small(trial, node);
  idles_cheaply(trial);
  answers_cheaply(trial);
  keeps_nothing(trial);
  if (trial.is_judged()) trial.keep(judge_scan(trial));
  if (trial.is_judged()) {
    trial.judged().note("rest");
    trial.judged().note("memory");
    trial.keep(judge_memory(trial.world()));
  }
  if (trial.is_judged()) trial.keep(judge_little_room(trial));
  if (trial.is_judged()) trial.keep(judge_restart(trial));
  if (trial.is_judged()) trial.keep(judge_repair_in_place(trial));
  if (trial.options().compacts) gives_space_back(trial);
  if (trial.found_damage()) excuse_rest(SkipReason::damaged_disk, trial.judged());
  return trial.finding() ? trial.finding() : trial.violation();
}

}  // namespace snowflk::sim
