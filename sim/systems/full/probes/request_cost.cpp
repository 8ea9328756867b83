// Checks that each member answers a write and a read promptly, and that the write takes few disk
// operations. Does not measure throughput or bytes written.
#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

/// Limit on the disk writes, and on the syncs, for one SET: its batch, a sync marker and possibly a
/// new segment.
constexpr u64 kSyncsWithSnapshotMax = 30;  // if the SET triggers a snapshot and a merge
constexpr u64 kSyncsPerSnapshotMax = 20;   // if the SET triggers several snapshots
constexpr u64 kSyncsWithMergesMax = 120;   // overall cap on syncs
constexpr std::array<std::string_view, 2> kProbeRead{"GET", "rest"};

bool all_have_applied(const QuiescentProbe& probe) {
  const World& world = probe.world();
  const LogIndex last = full_node(world, world.member_ids().front()).store().last_index();
  return std::ranges::all_of(world.member_ids(), [&](NodeId node) {
    return full_node(world, node).applied_index() >= last;
  });
}

/// Into how many merges `merge_records_max` splits a merge of all keys.
u64 merge_parts(const node::Node& node) {
  return 1 + node.replica().records().keydir().size() / node.options().bounds.merge_records_max;
}

void check_one_read(QuiescentProbe& probe, NodeId recipient) {
  probe.expect(
      probe.request_succeeds(recipient, kProbeRead),
      fmt::format("n{} did not answer a read within {}", recipient.value, print(kReplyLatencyMax)));
}

void check_one_write(QuiescentProbe& probe, NodeId recipient) {
  const World& world = probe.world();
  std::vector<DiskCounters> counters_before;
  std::vector<u64> snapshots;
  for (const NodeId node : world.member_ids()) {
    counters_before.push_back(probe.disk(node));
    snapshots.push_back(full_node(world, node).store().snapshots());
  }
  probe.expect(probe.request_succeeds(recipient, kProbeWrite),
               fmt::format("n{} did not answer a write within {}", recipient.value,
                           print(kReplyLatencyMax)));
  // Read from the next member, which may not have applied the write yet.
  check_one_read(probe, world.membership().after(recipient));
  const Duration timeout = probe.heartbeat() * 2 + kReplyLatencyMax;
  probe.expect(probe.wait(timeout, [&] { return all_have_applied(probe); }),
               fmt::format("not all nodes applied a write within {}", print(timeout)));
  probe.run_for(kDiskSettleTime);
  for (const NodeId node : world.member_ids()) {
    const DiskCounters& old_counters = counters_before[world.members().position(node)];
    const u64 writes = probe.disk(node).writes - old_counters.writes;
    const u64 syncs = probe.disk(node).syncs - old_counters.syncs;
    probe.expect(full_node(world, node).store().is_log_idle(),
                 fmt::format("the last batch of n{} has no sync marker after {}", node.value,
                             print(kDiskSettleTime)));
    // A snapshot's write count depends on how much has changed, so only syncs are bounded. Each
    // snapshot may trigger a merge, which triggers another snapshot.
    const u64 snapshots_taken =
        full_node(world, node).store().snapshots() - snapshots[world.members().position(node)];
    const u64 syncs_allowed =
        1 +  // for LOG_END
        std::clamp(kSyncsPerSnapshotMax * snapshots_taken, kSyncsWithSnapshotMax,
                   kSyncsWithMergesMax * merge_parts(full_node(world, node)));
    probe.expect(
        syncs <= syncs_allowed,
        fmt::format(
            "n{} needed {} writes and {} syncs of its disk for one SET, expected at most {} syncs",
            node.value, writes, syncs, syncs_allowed));
  }
}

}  // namespace

void check_request_cost(QuiescentProbe& probe) {
  for (const NodeId node : probe.world().member_ids()) {
    check_one_write(probe, node);
    check_one_read(probe, node);
  }
}

}  // namespace snowflk::sim
