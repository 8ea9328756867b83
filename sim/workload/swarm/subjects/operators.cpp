// Generator steps and stress profiles for operator actions: restarts, upgrades, membership changes
// and mistakes.
#include <algorithm>

#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

constexpr u32 kLargestCluster = 9;

/// Adds disk wipes, because replacing a lost machine is a common reason for a membership change.
void enable_disk_wipes(Prng& prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.wipe_every = log_uniform(prng, milliseconds(500), seconds(4));
  faults.wrong_bootstrap_ppm = kMillion;
}

/// Starts with a subset of the nodes, sometimes just one, and enables membership changes.
void change_members(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  const u32 cluster_size = options.nodes;
  const u32 reduced_initial_member_count =
      prng.chance({1, 2}) ? 1 : static_cast<u32>(1 + prng.below(cluster_size));
  const u32 initial_members = prng.chance({1, 3}) ? reduced_initial_member_count : cluster_size;
  options.node.initial_members = initial_members;
  options.nodes = std::clamp(initial_members + static_cast<u32>(1 + prng.below(8)), cluster_size,
                             kLargestCluster);
  options.node.joint_changes = prng.chance({5, 6});
  faults.membership_change_every =
      options.chaos / static_cast<i64>(log_uniform(prng, u64{8}, u64{128}));
  // Joining nodes receive their snapshots one at a time, and each may span several segments.
  if (const u64 rate = options.network.bytes_per_second; rate != 0) {
    const u64 bytes = u64{options.nodes - initial_members} * 6 * options.node.segment_bytes;
    options.converge_within = options.converge_within + seconds(static_cast<i64>(bytes / rate));
  }
  // A membership change takes two round trips, so untargeted faults would rarely hit one.
  const Duration targeted_interval = log_uniform(prng, milliseconds(100), seconds(1));
  if (prng.chance({1, 2})) faults.targeted_fault_every = targeted_interval;
  if (prng.chance({1, 4})) enable_disk_wipes(prng, options);
}

}  // namespace

void draw_graceful_restarts(GeneratorState& state) {
  state.options.faults.stop_every = state.sample_or_zero(seconds(1), seconds(16));
}

void draw_operator_commands(GeneratorState& state) {
  state.options.faults.command_every = state.sample_or_zero(milliseconds(250), seconds(4));
}

void draw_member_changes(GeneratorState& state) {
  WorldOptions& options = state.options;
  if (!state.sample_enabled() || needs_stable_leader(options) || corrupts_sole_node(options)) {
    return;
  }
  change_members(state.prng, options);
}

void draw_leadership_transfers(GeneratorState& state) {
  const Duration every = log_uniform(state.prng, milliseconds(100), seconds(4));
  if (state.sample_enabled() && !needs_stable_leader(state.options)) {
    state.options.faults.transfer_every = every;
  }
}

void draw_mistaken_bootstraps(GeneratorState& state) {
  const u32 probability = state.sample_or_zero(500'000, 1'000'000);
  if (state.options.faults.wipe_every != Duration{0}) {
    state.options.faults.wrong_bootstrap_ppm = probability;
  }
}

void draw_wrong_member_lists(GeneratorState& state) {
  state.options.faults.wrong_members_ppm = state.sample_or_zero(10'000, 100'000);
}

void draw_mistaken_replacements(GeneratorState& state) {
  state.options.faults.operator_error_every = state.sample_or_zero(seconds(2), seconds(16));
}

void draw_upgrades(GeneratorState& state) {
  state.options.faults.upgrade_every = state.sample_or_zero(milliseconds(500), seconds(8));
}

/// An operator restarts one healthy node after another, as for an upgrade.
void do_rolling_restarts(Prng prng, WorldOptions& options) {
  options.faults.stop_every = log_uniform(prng, milliseconds(250), seconds(2));
  options.faults.stop_one_by_one = true;
  options.faults.down_mean = log_uniform(prng, milliseconds(20), milliseconds(500));
  // All messages take the same time, which is less than half a heartbeat.
  options.network.delay_min = log_uniform(prng, milliseconds(3), milliseconds(24));
  options.network.delay_mean = Duration{0};
  // Requests are rare enough that some node forwards none between two leader changes.
  options.workload.clients = 6;
  options.workload.pinned_client_ppm = 1'000'000;
  options.workload.think_mean = log_uniform(prng, milliseconds(50), milliseconds(800));
  options.node.request_timeout = options.node.election_timeout_max * 12;
  options.workload.timeout = options.node.request_timeout;
  options.workload.pipeline = static_cast<u32>(log_uniform(prng, 1, 4));
}

/// A cluster with both releases is upgraded while nodes crash.
void mix_versions(Prng prng, WorldOptions& options) {
  options.versions.assign(options.nodes, wire::kProtocolVersion);
  options.versions[prng.below(options.nodes)] = wire::kPreviousProtocolVersion;
  for (u16& version : options.versions) {
    if (prng.chance({1, 3})) version = wire::kPreviousProtocolVersion;
  }
  options.faults.upgrade_every = log_uniform(prng, seconds(1), seconds(8));
  options.faults.process_crash_every = log_uniform(prng, seconds(2), seconds(16));
}

/// Nodes lose votes and directory ids, and an operator replaces members, sometimes healthy ones.
void lose_metadata(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.lost_vote_every = log_uniform(prng, milliseconds(50), milliseconds(800));
  faults.lost_vote_file_ppm = 500'000;
  faults.wipe_every = log_uniform(prng, milliseconds(500), seconds(4));
  faults.wrong_bootstrap_ppm = 800'000;
  faults.lost_file_every = log_uniform(prng, seconds(1), seconds(4));
  faults.lost_ids_ppm = 800'000;
  faults.operator_error_every = log_uniform(prng, milliseconds(500), seconds(4));
}

/// An operator restores a follower from stale copies of its data directory.
void restore_stale_backups(Prng prng, WorldOptions& options) {
  use_steady_write_workload(prng, options);
  options.faults.corruptible_nodes_max = 1;
  options.faults.roll_back_every = log_uniform(prng, milliseconds(100), milliseconds(800));
}

}  // namespace snowflk::sim::swarm
