#include "sim/systems/full/check/causes/damage_record.hpp"

#include <algorithm>

#include "sim/systems/full/faults/tampering.hpp"

namespace snowflk::sim {

bool was_corrupted(const Host& host) {
  const DiskCounters& counters = host.disk.counters();
  return counters.bits_flipped + counters.damaged_ranges + counters.sector_fault_reads != 0;
}

bool has_intact_files(const Disk& disk) {
  return disk.counters().ignored_syncs == 0 && disk.damages().empty();
}

bool may_find_corruption(const World& world, const Host& host) {
  return host.disk.has_had_data_fault() || any_node_has_diverged(world);
}

bool may_fail_reads(const Host& host) {
  return host.disk.has_had_data_fault() || host.disk.counters().short_reads != 0;
}

// A scripted error may have been a lack of space.
bool may_lack_space(const Host& host) {
  return host.disk.counters().no_space + host.disk.counters().scripted_errors != 0;
}

bool any_node_may_lack_space(const World& world) {
  return std::ranges::any_of(world.supervisor().hosts(), may_lack_space);
}

bool may_have_unknown_directory(const World& world, NodeId node) {
  const Host& host = world.host(node);
  // The node has yet to be added, or was removed before it got to start.
  const bool awaits_admission =
      !host.has_started && (node.value > initial_member_count(world.options()) ||
                            world.membership().index() != LogIndex{});
  return awaits_admission || host.may_have_other_directory();
}

bool may_have_run_older_version(const World& world) {
  return std::ranges::any_of(world.supervisor().hosts(), [&](const Host& host) {
    return std::min(host.version, initial_version(world.options(), host.id)) <
           wire::kProtocolVersion;
  });
}

void DamageRecord::observe(const StepView& view) {
  if (view.raft == nullptr || !view.raft->configuration().is_only_voter(view.node)) return;
  sole_voter_mask_ |= node_mask_of(view.node);
  if (view.raft->configuration().ids().size() > 1 &&
      has_event<bitcask::CorruptionFound>(view.events)) {
    learner_may_have_diverged_ = true;
  }
}

bool DamageRecord::states_may_differ(const World& world) const {
  return learner_may_have_diverged_ || any_node_has_diverged(world);
}

// A sole voter that has lost a value passes the damage marker on in its snapshots.
bool DamageRecord::may_have_lost_values(const World& world, NodeId node) const {
  return std::ranges::any_of(world.supervisor().hosts(), [&](const Host& host) {
    return (host.id == node || (sole_voter_mask_ & node_mask_of(host.id)) != 0) &&
           was_corrupted(host);
  });
}

}  // namespace snowflk::sim
