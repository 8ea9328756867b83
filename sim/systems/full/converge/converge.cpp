#include "sim/systems/full/converge/converge.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/node/membership/type_versions.hpp"
#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/full/converge/operator_duties.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_cluster.hpp"
#include "sim/systems/raft/liveness.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Waits for the cluster to adopt the newest state machine version. Members announce their versions
/// over streams, which may take a while to reconnect.
bool await_version_switch(RunState& run, VirtualTime limit) {
  const World& world = run.world;
  if (world.options().safety_only || participant_count(world) != world.member_ids().size()) {
    return true;
  }
  if (world.options().type->newest_version() > 1) run.checks->checked().note("type_switch");
  if (!check_version_switch(world)) return true;
  while (check_version_switch(world) && world.now() < limit) {
    if (!run.run_for(world.options().node.heartbeat_interval)) return false;
  }
  run.violation = check_version_switch(world);
  return !run.violation && await_quiescence(run, limit);
}

/// The resource bounds that the probes check assume a healthy cluster. They do not hold with
/// corrupt disks, permanent faults, diverged state or one segment per entry.
std::optional<SkipReason> reason_to_skip_probes(const RunState& run) {
  const World& world = run.world;
  if (world.options().safety_only) return SkipReason::beyond_bounds;
  if (participant_count(world) != world.member_ids().size()) return SkipReason::members_missing;
  if (!why_not_converged(run).empty()) return SkipReason::not_at_rest;
  if (no_state_has_majority(world)) return SkipReason::tampered;
  if (world.options().node.compacts_on_request || !run.settings.runs_probes) {
    return SkipReason::no_feature;
  }
  return std::nullopt;
}

bool finish_without_majority(RunState& run) {
  skip_quiescent_probes(SkipReason::no_majority, run.checks->checked());
  return check_quorum_loss_is_justified(run);
}

bool passes_quiescent_probes(RunState& run) {
  if (const auto why = reason_to_skip_probes(run)) {
    skip_quiescent_probes(*why, run.checks->checked());
    return true;
  }
  return run.run_probe(probe_quiescent_cluster);
}

}  // namespace

bool full_nodes_converge(RunState& run, VirtualTime limit) {
  if (!admit_new_directories(run, limit)) return false;
  if (!await_quiescence(run, limit)) return false;
  const auto awaits_readmission = [&](NodeId node) {
    const bool has_new_directory = run.world.host(node).rolled_back ||
                                   run.world.host(node).lost_directory_id ||
                                   node.value > initial_member_count(run.world.options());
    return has_new_directory && waits_for_replacement(run.world, node);
  };
  // Repeat for nodes that only just detected a rolled-back directory or were only just added.
  if (std::ranges::any_of(run.world.nodes(), awaits_readmission)) {
    if (!admit_new_directories(run, limit) || !await_quiescence(run, limit)) return false;
  }
  if (!majority_is_possible(run.world)) {
    return finish_without_majority(run);
  }
  if (!await_version_switch(run, limit) || !check_writes_accepted(run, limit)) return false;
  if (!majority_is_possible(run.world)) return finish_without_majority(run);
  if (run.world.options().workload.clients > 0) {
    if (!final_reads(run, limit)) return false;
  }
  if (run.world.options().safety_only && !why_not_converged(run).empty()) {
    run.narrate(
        fmt::format("the cluster is not quiescent, which is not a failure because the injected "
                    "faults are outside the fault model: {}",
                    why_not_converged(run)));
  } else if (majority_is_possible(run.world)) {
    report_quiescence(run);
  }
  return passes_quiescent_probes(run);
}

}  // namespace snowflk::sim::scenario

namespace snowflk::sim {

Finding check_version_switch(const World& world) {
  const u32 newest_version_number = world.options().type->newest_version();
  const NodeId leader = world.leader();
  if (leader.nobody()) return {};
  const u32 active_version = full_node(world, leader).replica().machine().type_version();
  if (active_version == newest_version_number) return {};
  std::string message = fmt::format(
      "all members have version {} of {}, but the cluster stays in version {}",
      newest_version_number, kv::service_of(world.options().type).name(), active_version);
  for (const NodeId member : world.member_ids()) {
    const std::string& failure = full_node(world, member).type_versions().failure();
    if (failure.empty()) continue;
    message += ": " + failure;
    break;
  }
  return violation_of("type_switch", message);
}

}  // namespace snowflk::sim
