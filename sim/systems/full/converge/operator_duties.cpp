#include "sim/systems/full/converge/operator_duties.hpp"

#include <algorithm>

#include "sim/check/convergence/participants.hpp"
#include "sim/systems/full/converge/divergence.hpp"
#include "sim/systems/full/faults/replacement.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Returns true if the node has yet to finish booting from a wiped or rolled-back directory.
bool starts_with_new_directory(const World& world, NodeId node) {
  const Host& host = world.host(node);
  if ((!(host.wiped && host.starts_with_bootstrap) && !host.rolled_back) ||
      host.rejected_directory) {
    return false;
  }
  return !world.is_up(node) || host.node->phase() == node::Phase::booting;
}

}  // namespace

bool upgrade_outdated_members(RunState& run) {
  if (!run.world.healing().may_have_outdated_members()) return true;
  u16 target_version = 0;
  for (const NodeId id : run.world.nodes()) {
    target_version = std::max(target_version, run.world.host(id).newest_version);
  }
  for (const NodeId id : run.world.nodes()) {
    const bool is_older = run.world.host(id).next_version < target_version;
    if (is_older && !run.world.has_permanent_fault(id)) run.controls().upgrade(id, target_version);
  }
  return run.run_scripted_events();
}

bool stop_outdated_state_machines(RunState& run) {
  bool stopped_any = false;
  for (const NodeId id : run.world.nodes()) {
    if (!run.world.is_up(id) ||
        !run.world.host(id).replica().runs_older_state_machine(run.world.options())) {
      continue;
    }
    if (run.world.has_permanent_fault(id)) continue;
    run.controls().upgrade(id, run.world.host(id).next_version);
    stopped_any = true;
  }
  return !stopped_any || run.run_scripted_events();
}

bool admit_new_directories(RunState& run, VirtualTime limit) {
  constexpr Duration kRetryInterval = milliseconds(500);
  for (const NodeId node : run.world.nodes()) {
    if (run.world.has_permanent_fault(node) || !run.world.members().has(node)) continue;
    while (starts_with_new_directory(run.world, node) && run.world.now() < limit) {
      if (!run.run_for(kRetryInterval)) return false;
    }
    while (waits_for_replacement(run.world, node) && majority_is_possible(run.world)) {
      if (run.world.now() >= limit) return true;  // await_quiescence() reports the failure.
      request_member_replace(run.world, run.controls(), node, directory_of(run.world, node));
      if (!run.run_for(kRetryInterval)) return false;
      // Committing the replacement may require sending a snapshot, which a leader does not do while
      // it suspects divergence.
      if (waits_for_replacement(run.world, node) && !resolve_divergence(run)) return false;
    }
  }
  return true;
}

}  // namespace snowflk::sim::scenario
