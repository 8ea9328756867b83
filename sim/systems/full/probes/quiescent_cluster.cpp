#include "sim/systems/full/probes/quiescent_cluster.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

constexpr Duration kReconnectTimeMax = seconds(30);

/// Waits until `node` accepts a write. It may take a while to notice that a peer lost power and to
/// reconnect.
bool await_write_accepted(QuiescentProbe& probe, NodeId node) {
  const World& world = probe.world();
  const VirtualTime end = world.now() + kReconnectTimeMax;
  while (world.now() < end && !probe.violation()) {
    // A user-defined state machine rejects this write locally, so also check for a leader.
    if (probe.request_succeeds(node, kProbeWrite)) {
      const raft::Raft* const raft = world.host(node).replica().raft();
      if (raft != nullptr && !raft->leader().nobody()) return true;
    }
    probe.run_for(probe.heartbeat());
  }
  return false;
}

void drain_requests(QuiescentProbe& probe) {
  const World& world = probe.world();
  // Stop non-members, which would generate traffic: a node waiting to join keeps sending
  // handshakes, and a node that was down or partitioned may not know that it was removed.
  for (const NodeId node : world.nodes()) {
    const bool is_removed = world.is_up(node) && full_node(world, node).directories().is_removed();
    if (world.members().has(node) || is_removed) continue;
    if (world.has_permanent_fault(node)) {
      probe.controls().crash(node, CrashKind::process);
    } else {
      probe.controls().fail_permanently(node, PermanentFault::down);
    }
  }
  for (const NodeId node : world.member_ids()) {
    probe.expect(await_write_accepted(probe, node),
                 fmt::format("n{} accepts no write", node.value));
  }
  // Wait until every request has been answered or rejected and the last batch has a sync marker.
  const i64 repair_timeouts = limits::kRepairWaitElectionTimeouts + 1;
  probe.run_for(std::max({probe.options().request_timeout, probe.options().park_timeout,
                          probe.options().election_timeout_max * repair_timeouts}));
}

/// Waits for the delays that were injected before the world healed.
void drain_delayed_events(QuiescentProbe& probe) {
  const WorldOptions& options = probe.world().options();
  // A delayed message from before an upgrade looks like a downgrade, and its sender gets no entries
  // until it answers the next heartbeat.
  if (options.faults.upgrade_every != Duration{0}) probe.drain(EventKind::datagram);
  // A slow read can hold up a merge for seconds without delaying any client.
  if (options.disk.slow_read_ppm != 0) probe.drain(EventKind::read_done);
}

void await_state_comparison(QuiescentProbe& probe) {
  const World& world = probe.world();
  // Clearing suspected divergence takes a comparison of all keys and ends with a disk write.
  const auto is_state_suspect = [&](NodeId id) {
    return full_node(world, id).directories().suspect_slice_midpoint() != 0;
  };
  probe.expect(
      probe.wait(world.options().converge_within,
                 [&] { return std::ranges::none_of(world.member_ids(), is_state_suspect); }),
      "a node still suspects that its state has diverged");
  probe.run_for(kDiskSettleTime);
}

}  // namespace

void skip_quiescent_probes(SkipReason why, CheckedProperties& checked) {
  constexpr Property kProbedProperties[] = {
      "rest",   "space_at_rest", "same_knowledge", "repair_in_place",
      "memory", "little_room",   "timely_expiry",  "whole_scan"};
  for (const Property property : kProbedProperties) checked.skip(property, why);
}

Finding probe_quiescent_cluster(const World& world, Checks& checks, ProbeTrace* trace) {
  QuiescentProbe probe{world, checks, trace};
  probe.begin_stage("writes through each member and lets the cluster settle");
  drain_delayed_events(probe);
  drain_requests(probe);
  probe.begin_stage("lets keys expire");
  if (!probe.finding()) probe.record_finding(check_expiry(probe));
  probe.begin_stage("waits, then inspects the resources and files of each node");
  await_state_comparison(probe);
  check_no_resource_leaks(probe);
  check_downgrade_rejected(probe);
  for (const NodeId node : probe.world().member_ids()) check_disk_usage(probe, node);
  probe.begin_stage("leaves the cluster idle");
  check_idle_cost(probe);
  probe.begin_stage("measures the cost of requests");
  check_request_cost(probe);
  check_no_resource_leaks(probe);
  probe.begin_stage("scans all keys");
  if (probe.resource_bounds_apply()) probe.record_finding(check_scan(probe));
  probe.begin_stage("measures the memory of each node");
  if (probe.resource_bounds_apply()) {
    probe.checked().note("rest");
    probe.checked().note("memory");
    probe.record_finding(check_memory(probe.world()));
  }
  if (probe.resource_bounds_apply()) probe.record_finding(check_low_disk_space(probe));
  if (probe.resource_bounds_apply()) probe.record_finding(check_restart(probe));
  if (probe.resource_bounds_apply()) probe.record_finding(check_repair_in_place(probe));
  probe.begin_stage("checks that disk space is reclaimed");
  check_space_reclaimed(probe);
  if (probe.found_damage()) skip_quiescent_probes(SkipReason::damaged_disk, probe.checked());
  return probe.finding() ? probe.finding() : probe.violation();
}

}  // namespace snowflk::sim
