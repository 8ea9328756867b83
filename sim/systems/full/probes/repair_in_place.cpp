// Checks that a node repairs a flipped bit in place using a peer's copy. Otherwise the fallback, a
// rebuild from the leader's snapshot, could mask a repair path that never works. Does not cover
// larger corruption or corruption on the leader.
#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

constexpr Duration kRepairTimeMax = seconds(10);

/// A byte to corrupt, for which some peer has an intact copy.
struct CorruptionTarget {
  bitcask::FileId file;
  u64 offset = 0;
  std::string key;  // the key if the byte is in a value; empty if it is in a log entry
};

/// Picks a byte of a recent entry that is still in every node's log.
std::optional<CorruptionTarget> random_entry_byte(const World& world, NodeId id, Prng& prng) {
  const bitcask::Store& store = full_node(world, id).store();
  const u64 last = store.last_index().value;
  const LogIndex index{last - prng.below(std::min<u64>(last, 32))};
  const auto has_entry_in_log = [&](NodeId member) {
    return index > full_node(world, member).store().floor();
  };
  if (!std::ranges::all_of(world.member_ids(), has_entry_in_log)) return std::nullopt;
  const u64 size = full_node(world, id).raft()->log().entry(index).size;
  if (size == 0) return std::nullopt;
  const bitcask::RecordLocation location = store.record_location(index, 0, 1);
  return CorruptionTarget{
      bitcask::data_file(location.segment), location.offset + prng.below(size), {}};
}

/// Picks a byte of a live value whose entry has been compacted out of the log.
std::optional<CorruptionTarget> random_value_byte(const World& world, NodeId id, Prng& prng) {
  const bitcask::Store& store = full_node(world, id).store();
  const auto is_in_log = [&](u64 segment) {
    return std::ranges::any_of(store.manifest().segments, [&](const auto& manifest_segment) {
      return manifest_segment.segment == segment && !manifest_segment.compacted;
    });
  };
  std::vector<bitcask::RecordLocation> locations;
  full_node(world, id).replica().records().keydir().for_each([&](Bytes, u64 slot) {
    if (!bitcask::Records::is_on_disk(slot) || bitcask::is_lost_value(slot)) {
      return;
    }
    const auto location = bitcask::RecordLocation::unpack(slot);
    if (!is_in_log(location.segment)) locations.push_back(location);
  });
  if (locations.empty()) return std::nullopt;
  const bitcask::RecordLocation location = locations[prng.below(locations.size())];
  const bitcask::FileId file = bitcask::data_file(location.segment);
  std::vector<std::byte> bytes = record_bytes(world.host(id).disk, location);
  const auto record = store.check_record(location, bytes);
  if (!record || record->value.empty() || record->key.empty()) return std::nullopt;
  const auto value_offset = static_cast<u64>(record->value.data() - bytes.data());
  return CorruptionTarget{file, location.offset + value_offset + prng.below(record->value.size()),
                          std::string{as_text(record->key)}};
}

Finding corrupt_and_await_repair(ProbeWorld probe, NodeId id, const CorruptionTarget& target) {
  const World& world = probe.world();
  const auto byte_on_disk = [&] {
    std::byte byte{};
    return world.host(id).disk.peek(target.file, target.offset, {&byte, 1}) == 1
               ? std::optional{byte}
               : std::nullopt;
  };
  const auto is_running = [&] { return world.is_up(id) && full_node(world, id).raft() != nullptr; };
  const auto original = byte_on_disk();
  probe.begin_stage("corrupts a byte on a follower and waits for its repair");
  probe.controls().crash(id, CrashKind::process);
  probe.wait(seconds(1), [&] { return !world.is_up(id); });
  if (!probe.controls().corrupt_byte(id, target.file, target.offset)) return std::nullopt;
  probe.controls().restart(id);
  probe.narrate(id, "the probe has flipped a bit on this node's disk, and restarts the node");
  probe.wait(kRepairTimeMax, [&] { return probe.found_damage() || is_running(); });
  if (!target.key.empty() && !probe.found_damage()) {
    const std::vector<std::string_view> read{"GET", target.key};
    probe.controls().propose(id, read, kRepairTimeMax);
    probe.wait(seconds(1), [&] { return probe.found_damage(); });
  }
  if (!probe.found_damage()) return probe.violation();  // The node never read the corrupt byte.
  probe.checked().note("repair_in_place");
  const bool is_repaired = probe.wait(kRepairTimeMax, [&] { return byte_on_disk() == original; }) &&
                           probe.wait(kRepairTimeMax, is_running);
  if (is_repaired || probe.violation()) return probe.violation();
  return violation_of(
      "repair_in_place",
      fmt::format("n{} does not repair a flipped bit of {} at byte {} of {}, though "
                  "its peers have a copy",
                  id.value, target.key.empty() ? "an entry" : "a value", target.offset,
                  file_name(target.file)));
}

}  // namespace

Finding check_repair_in_place(const ProbeWorld& probe) {
  const World& world = probe.world();
  const bool all_are_healthy = std::ranges::all_of(world.member_ids(), [&](NodeId id) {
    const node::Node& node = full_node(world, id);
    return !node.is_full() && world.host(id).disk.damages().empty();
  });
  if (!all_are_healthy) return probe.checked().skip("repair_in_place", SkipReason::damaged_disk);
  if (any_node_has_diverged(world)) {
    return probe.checked().skip("repair_in_place", SkipReason::tampered);
  }
  // Test only one byte on one follower per seed, because a repair costs two restarts.
  Prng prng{world.options().seed, 0, 0};
  const NodeId id = world.membership().after(world.leader());
  if (world.member_ids().size() < 3 || !world.members().can_spare(id)) {
    return probe.checked().skip("repair_in_place", SkipReason::too_few_members);
  }
  auto target = prng.chance({1, 2}) ? random_value_byte(world, id, prng) : std::nullopt;
  if (!target) target = random_entry_byte(world, id, prng);
  return target ? corrupt_and_await_repair(probe, id, *target) : std::nullopt;
}

}  // namespace snowflk::sim
