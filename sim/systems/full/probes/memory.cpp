// Checks that the memory of an idle node is bounded.
//
// Memory is measured by walking the node's declared state, so new members are covered automatically
// and get a small default allowance. Allocator overhead and peak usage under load are not measured.
#include <algorithm>

#include <fmt/format.h>

#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/state_dump.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

using state::Size;

// Each data member of a node, such as "store.writer.batch", has two memory limits: one for scalars
// (integers, enums) and one for strings and byte buffers. Each limit is a base allowance plus
// allowances for what that member holds. They are generous, because the check looks only for leaks.
// All values are in bytes, except the factors, which multiply a size in bytes.
constexpr u64 kBaseScalarAllowance = 4 << 10;   // scalar bytes that any data member may hold
constexpr u64 kBaseBufferAllowance = 16 << 10;  // buffer bytes that any data member may hold
constexpr u64 kKeyTableBaseAllowance = 32 << 10;
constexpr u64 kAllowancePerLogEntry = 64;
constexpr u64 kAllowancePerKey = 128;
constexpr u64 kAllowancePerQueuedItem = 256;
constexpr u64 kAllowancePerRequestBuffer = 16 << 10;
constexpr u64 kAllowancePerFile = 64;
constexpr u64 kLargestRecordAllowanceFactor = 3;
constexpr u64 kLogCacheAllowanceFactor = 4;
constexpr u64 kStateMachineAllowanceFactor = 2;
/// The minimum scalar bytes in a queue slot. Used to estimate a queue's slot count from its size.
constexpr u64 kQueueSlotScalarBytesMin = 16;

/// The memory limits for the data member at `path` in node `id`. `actual` is its measured size.
Size memory_limit_for(std::string_view path, const Size& actual, const World& world, NodeId id) {
  const WorkloadOptions& workload = world.options().workload;
  const node::Node& node = full_node(world, id);
  // Queues keep their peak capacity, which includes requests from clients that timed out.
  const u64 operations = world.history().operations().size();
  const u64 slots = actual.numbers / kQueueSlotScalarBytesMin;
  // Estimate the largest record over all nodes: one received in a snapshot is written in chunks.
  u64 largest_record_bytes = 0;
  for (const NodeId other_id : world.nodes()) {
    largest_record_bytes =
        std::max(largest_record_bytes, world.host(other_id).disk.counters().largest_write);
  }
  const u64 cache_bytes = world.options().node.value_cache_bytes;
  Size size{.numbers = kBaseScalarAllowance,
            .buffers = kBaseBufferAllowance + kLargestRecordAllowanceFactor * largest_record_bytes};
  if (path.starts_with("raft.log") || path.starts_with("store.entries")) {
    const raft::Log& log = node.raft()->log();
    size.numbers += kAllowancePerLogEntry * (log.last_index().next() - log.first_index());
  } else if (path.starts_with("store.cache")) {
    size.numbers += kAllowancePerLogEntry * operations;
    size.buffers +=
        kLogCacheAllowanceFactor * (cache_bytes + world.host(id).disk.counters().bytes_written);
  } else if (path.contains("records.cache")) {
    size.numbers += cache_bytes;
    size.buffers += cache_bytes;
  } else if (path.contains("records.keydir") || path.contains("records.change") ||
             path.contains("records.frozen") || path.contains("expir")) {
    const u64 keys = workload.keys + operations;
    size.numbers += kAllowancePerKey * keys;
    size.buffers += kAllowancePerKey * keys + kKeyTableBaseAllowance;
  } else if (path.starts_with("repairer.scrub")) {  // It lists the records of one keydir table.
    size.numbers +=
        2 * sizeof(u64) * std::min(workload.keys + operations, world.options().node.table_keys_max);
  } else if (path.contains("replica.machine")) {
    size.buffers += kStateMachineAllowanceFactor * world.options().node.state_bytes_max;
  } else if (path.starts_with("replicator.gate")) {  // Replies queue up while the disk stalls.
    const auto heartbeats =
        static_cast<u64>(world.now().value / world.options().node.heartbeat_interval.value);
    size.numbers += kAllowancePerQueuedItem * (heartbeats + operations);
  } else if (path.starts_with("requests.")) {
    size.numbers += kAllowancePerQueuedItem * operations;
    size.buffers += slots * kAllowancePerRequestBuffer;
  } else if (path.contains("records.pending") || path.starts_with("applier.read_ahead")) {
    size.numbers += kAllowancePerQueuedItem * operations;
    size.buffers += slots * kAllowancePerQueuedItem;
  }
  // Each file has an entry in the directory listing, in two manifests and in a merge's tables.
  size.numbers += kAllowancePerFile * node.store().next_number();
  return size;
}

}  // namespace

Finding check_memory(const World& world) {
  for (const NodeId id : world.member_ids()) {
    if (full_node(world, id).raft() == nullptr) continue;
    for (const auto& [path, size] : state::sizes_of(full_node(world, id))) {
      const Size limit = memory_limit_for(path, size, world, id);
      const bool exceeds_scalar_limit = size.numbers > limit.numbers;
      if (!exceeds_scalar_limit && size.buffers <= limit.buffers) continue;
      return violation_of(
          "memory",
          fmt::format("while idle, the data member {} of n{} keeps {} bytes of {}, more than the "
                      "limit of {}",
                      path, id.value, exceeds_scalar_limit ? size.numbers : size.buffers,
                      exceeds_scalar_limit ? "numbers" : "buffers",
                      exceeds_scalar_limit ? limit.numbers : limit.buffers),
          path);
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
