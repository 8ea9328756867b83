// The second phase of a run: faults stop, and within a bounded time there must be one leader, equal
// logs, and answers for all clients.
//
// Some nodes may not take part. A node that found rot refuses; if nodes repair, it must come back
// once a leader can give it a snapshot. The healing leaves out other nodes, drawn or named by the
// script: they keep their fault. If these are fewer than half, the others must converge and serve.
// If not, there can be no majority: a certificate must prove that
// (sim/check/convergence/certificate.hpp), and only safety is checked. In a run beyond the bounds
// (safety_only) the cluster may converge, but need not.
#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/base/user/store_claims.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/type_switch.hpp"
#include "sim/check/convergence/unrest.hpp"
#include "sim/check/rest/rest.hpp"
#include "sim/scenario/converge/final_reads.hpp"
#include "sim/scenario/converge/final_writes.hpp"
#include "sim/scenario/converge/find_rest.hpp"
#include "sim/scenario/converge/operator_duties.hpp"
#include "sim/scenario/converge/protocol_trials.hpp"
#include "sim/scenario/converge/store_serves.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/world/script/replacement.hpp"

namespace snowflk::sim::scenario {
namespace {

/// After the healing each client begins this many operations, to show that the cluster works.
constexpr u32 kOperationsAfterHealing = 5;

void let_go(RunState& run) {
  ScriptControls controls = run.controls();
  controls.stop_holding_all();
  controls.hold_streams(false);
  std::vector<u64> held;
  for (const HeldMessage& message : run.world.links().holds().messages()) {
    held.push_back(message.number);
  }
  for (const u64 number : held) controls.deliver(number);
  for (const NodeId id : run.world.nodes()) {
    controls.hold_timers(id, false);
    controls.hold_disk(id, bitcask::Lane::log, false);
    controls.hold_disk(id, bitcask::Lane::background, false);
    controls.hold_reads(id, false);
    controls.fill_disk(id, false);
  }
}

bool leave_out_drawn(RunState& run) {
  for (const LeftOut& left_out : draw_left_out(run.change())) {
    run.controls().leave_out(left_out.node, left_out.fault);
  }
  return run.settle();
}

/// The members tell their versions on streams, which may take a while to recover.
bool switches_type(RunState& run, VirtualTime limit) {
  const World& world = run.world;
  if (world.options().safety_only || core_size(world) != world.member_ids().size()) return true;
  if (world.options().type->newest_version() > 1) run.checks.judged().note("type_switch");
  if (!missing_type_switch(world)) return true;
  while (missing_type_switch(world) && world.now() < limit) {
    if (!run.run_for(world.options().node.heartbeat_interval)) return false;
  }
  run.violation = missing_type_switch(world);
  return !run.violation && find_rest(run, limit);
}

/// A healthy cluster wastes nothing. Damaged disks, left-out nodes, a dispute and a segment for
/// each entry may cost more.
std::optional<Excuse> excuse_of_rest(const RunState& run) {
  const World& world = run.world;
  if (world.options().safety_only) return Excuse::beyond_bounds;
  if (core_size(world) != world.member_ids().size()) return Excuse::members_missing;
  if (!unrest_of(run).empty()) return Excuse::not_at_rest;
  if (is_split(world)) return Excuse::tampered;
  if (world.options().node.compacts_on_request || !run.manner.tries_rest) return Excuse::no_feature;
  return std::nullopt;
}

bool rests_well(RunState& run) {
  const World& world = run.world;
  if (const auto why = excuse_of_rest(run)) {
    excuse_rest(*why, run.checks.judged());
    return true;
  }
  return run.take_trial(judge_rest(world, run.checks));
}

}  // namespace

bool converge(RunState& run) {
  if (run.world.options().safety_only) {
    run.checks.judged().excuse("convergence", Excuse::beyond_bounds);
  }
  if (!leave_out_drawn(run) || !upgrade_given_up(run) || !end_older_types(run)) return false;
  run.say("faults stop: links are joined, and nodes that are down start");
  let_go(run);
  run.change().heal();
  run.change().limit_operations(kOperationsAfterHealing * run.world.options().workload.clients);
  // Each client must be able to end in time, however long it thought before.
  run.change().hurry_clients(run.world.options().converge_within / (8 * kOperationsAfterHealing));
  const VirtualTime limit = run.world.now() + run.world.options().converge_within;
  if (!run.settle()) return false;  // nodes that read wrong data from their disks start again
  if (store_of(run.world.options()) != nullptr) return store_serves(run, limit);
  if (run.world.options().protocol) return protocol_converges(run, limit);
  if (!admit_new_directories(run, limit)) return false;
  if (!find_rest(run, limit)) return false;
  const auto waits_as_copy = [&](NodeId node) {
    const bool is_new = run.world.host(node).rolled_back || run.world.host(node).lost_id ||
                        node.value > founders_of(run.world.options());
    return is_new && waits_for_replacement(run.world, node);
  };
  // An older copy may have learned only now what it is, and a node may have been added only now.
  if (std::ranges::any_of(run.world.nodes(), waits_as_copy)) {
    if (!admit_new_directories(run, limit) || !find_rest(run, limit)) return false;
  }
  if (!majority_is_possible(run.world)) {
    return is_excused(run);
  }
  if (!switches_type(run, limit) || !serves_writes(run, limit)) return false;
  if (!majority_is_possible(run.world)) return is_excused(run);
  if (run.world.options().workload.clients > 0) {
    if (!final_reads(run, limit)) return false;
  }
  if (run.world.options().safety_only && !unrest_of(run).empty()) {
    run.say(fmt::format("not at rest, which is allowed beyond the bounds: {}", unrest_of(run)));
  } else if (majority_is_possible(run.world)) {
    say_rest(run);
  }
  return rests_well(run);
}

}  // namespace snowflk::sim::scenario
