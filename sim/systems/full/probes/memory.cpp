#include "sim/systems/full/probes/memory.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/state_dump.hpp"

namespace snowflk::sim {
namespace {

using state::Size;

/// The memory limit for the part of the state at `path`. The factors are generous upper bounds on
/// the bytes per entry, key, request or file.
Size allowance(std::string_view path, const Size& actual, const World& world, NodeId id) {
  constexpr u64 kKiB = 1024;
  const WorkloadOptions& workload = world.options().workload;
  const node::Node& node = full_node(world, id);
  // Queues keep their peak capacity, which includes requests from clients that timed out.
  const u64 operations = world.history().operations().size();
  const u64 slots = actual.numbers / 16;  // upper bound on the number of queue slots
  // Estimate the largest record over all nodes: one received in a snapshot is written in chunks.
  u64 record = 0;
  for (const NodeId any : world.nodes()) {
    record = std::max(record, world.host(any).disk.counters().largest_write);
  }
  const u64 cache = world.options().node.value_cache_bytes;
  Size size{.numbers = 4 * kKiB, .buffers = 16 * kKiB + 3 * record};
  if (path.starts_with("raft.log") || path.starts_with("store.entries")) {
    const raft::Log& log = node.raft()->log();
    size.numbers += 64 * (log.last_index().next() - log.first_index());
  } else if (path.starts_with("store.cache")) {
    size.numbers += 64 * operations;
    size.buffers += 4 * (cache + world.host(id).disk.counters().bytes_written);
  } else if (path.contains("records.cache")) {
    size.numbers += cache;
    size.buffers += cache;
  } else if (path.contains("records.keydir") || path.contains("records.changes") ||
             path.contains("records.frozen") || path.contains("deadlines")) {
    const u64 keys = workload.keys + operations;
    size.numbers += 128 * keys;
    size.buffers += 128 * keys + 32 * kKiB;
  } else if (path.contains("replica.machine")) {
    size.buffers += 2 * world.options().node.state_bytes_max;
  } else if (path.starts_with("replicator.gate")) {  // Replies queue up while the disk stalls.
    const auto heartbeats =
        static_cast<u64>(world.now().value / world.options().node.heartbeat_interval.value);
    size.numbers += 256 * (heartbeats + operations);
  } else if (path.starts_with("requests.")) {
    size.numbers += 256 * operations;
    size.buffers += slots * 16 * kKiB;
  } else if (path.contains("records.pending") || path.starts_with("applier.ahead")) {
    size.numbers += 256 * operations;
    size.buffers += slots * 256;
  }
  // Each file has a row in the listing, in two manifests and in the tables of a merge.
  size.numbers += 64 * node.store().next_number();
  return size;
}

}  // namespace

Finding check_memory(const World& world) {
  for (const NodeId id : world.member_ids()) {
    if (full_node(world, id).raft() == nullptr) continue;
    for (const auto& [path, size] : state::sizes_of(full_node(world, id))) {
      const Size limit = allowance(path, size, world, id);
      const bool numbers_exceeded = size.numbers > limit.numbers;
      if (!numbers_exceeded && size.buffers <= limit.buffers) continue;
      return violation_of(
          "memory",
          fmt::format("while idle, {} of n{} keeps {} bytes of {}, and may keep {}", path, id.value,
                      numbers_exceeded ? size.numbers : size.buffers,
                      numbers_exceeded ? "numbers" : "buffers",
                      numbers_exceeded ? limit.numbers : limit.buffers),
          path);
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
