// Checks that an idle cluster keeps its leader, does no disk I/O, and sends little but heartbeats.
// Reads for scrubs and state comparisons are not counted.
#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "core/node/audit/comparison.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

constexpr i64 kIdleHeartbeats = 20;

/// The node's disk operation count. Excludes reads for state comparison, and all reads if scrubbing
/// is enabled.
u64 disk_operation_count(const QuiescentProbe& probe, NodeId node) {
  const World& world = probe.world();
  const bool is_scrubbing = probe.options().scrub_interval != Duration{0};
  const u64 reads = probe.disk(node).reads - full_node(world, node).comparison().hash().reads();
  return probe.disk(node).writes + probe.disk(node).syncs + (is_scrubbing ? 0 : reads);
}

/// Checks one idle period. Returns false if messages that were delayed before the world healed may
/// have disturbed it, in which case the caller must retry.
bool observe_idle_period(QuiescentProbe& probe, bool may_retry) {
  const World& world = probe.world();
  const NodeId leader = world.leader();
  const LogIndex last_index_before =
      full_node(world, world.member_ids().front()).store().last_index();
  const u64 sent_before = world.links().network().counters().sent;
  std::vector<u64> disk_ops_before;
  for (const NodeId node : world.member_ids()) {
    disk_ops_before.push_back(disk_operation_count(probe, node));
  }
  const u64 timeout_now_count = probe.timeout_now_count();
  const bool has_delayed_messages = probe.time_until_last(EventKind::datagram) > probe.heartbeat();
  probe.run_for(probe.heartbeat() * kIdleHeartbeats);
  if (may_retry && probe.timeout_now_count() != timeout_now_count) return false;
  probe.expect(world.leader() == leader,
               fmt::format("n{} lost its leadership to n{}", leader.value, world.leader().value));
  if (may_retry &&
      full_node(world, world.member_ids().front()).store().last_index() != last_index_before) {
    return false;
  }
  for (const NodeId node : world.member_ids()) {
    const u64 disk_ops =
        disk_operation_count(probe, node) - disk_ops_before[world.members().position(node)];
    probe.expect(disk_ops == 0,
                 fmt::format("the disk of n{} did {} operations while idle, expected 0", node.value,
                             disk_ops));
  }
  const u64 messages = world.links().network().counters().sent - sent_before;
  const u64 messages_per_heartbeat = probe.options().leases ? 4 : 2;
  // Even a single-node cluster may receive delayed messages from former members.
  const u64 peers = std::max<u64>(world.member_ids().size(), std::min(world.size(), 2U)) - 1;
  const u64 heartbeat_messages = static_cast<u64>(kIdleHeartbeats) * messages_per_heartbeat * peers;
  if (may_retry && has_delayed_messages && messages > heartbeat_messages * 2) return false;
  probe.expect(
      messages <= heartbeat_messages * 2,
      fmt::format(
          "the nodes sent {} messages while idle, expected at most {} (twice what heartbeats need)",
          messages, heartbeat_messages * 2));
  return true;
}

}  // namespace

void check_idle_cost(QuiescentProbe& probe) {
  if (observe_idle_period(probe, true)) return;
  probe.drain(EventKind::datagram);
  probe.run_for(probe.options().election_timeout_max * 2 + kDiskSettleTime);
  observe_idle_period(probe, false);
}

}  // namespace snowflk::sim
