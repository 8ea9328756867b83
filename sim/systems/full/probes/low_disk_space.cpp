// Property "little_room": a healthy cluster keeps working on nearly full disks
// (docs/run/STORAGE.md). Does not require ordinary writes to succeed.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/bitcask/compaction/merge_choice.hpp"
#include "core/node/membership/versions.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

/// Effectively unlimited free space, in units of half the space reserve.
constexpr u64 kUnlimitedSpaceInHalfReserves = 1'000;

/// The newest segment that has been or is being compacted out of the Raft log, or 0.
u64 last_compacted_segment(const node::Node& node) {
  u64 last = 0;
  for (const auto& manifest_segment : node.store().manifest().segments) {
    if (manifest_segment.compacted) last = manifest_segment.segment;
  }
  return last;
}

class FullDiskProbe {
 public:
  /// Limits each disk's free space to `free_space_in_half_reserves` times half the space reserve.
  FullDiskProbe(const ProbeWorld& probe, u64 free_space_in_half_reserves) : probe_(probe) {
    for (const NodeId id : world_.member_ids()) {
      reserve_bytes_ = std::min(reserve_bytes_, space_reserve_bytes(full_node(world_, id)));
    }
    for (const NodeId id : world_.member_ids()) {
      probe_.controls().limit_free_space(id, reserve_bytes_ * free_space_in_half_reserves / 2);
    }
  }

  /// Fills one follower's disk so that it falls behind, then deletes most of the data. The follower
  /// must catch up, even though the remaining data is larger than its space reserve.
  Finding check_follower_catches_up() {
    probe_.begin_stage("lets a follower with a full disk fall behind, then deletes keys");
    const NodeId lagging_follower = world_.membership().after(world_.leader());
    const std::string value(50'000, 'v');
    std::vector<std::string> delete_command{"DEL"};
    const auto write = [&](u64 bytes) {
      for (u64 sent_bytes = 0; sent_bytes < bytes; sent_bytes += value.size()) {
        delete_command.push_back("filler" + std::to_string(delete_command.size()));
        send_command({"SET", delete_command.back(), value}, milliseconds(5));
      }
    };
    const u64 reserve = space_reserve_bytes(full_node(world_, lagging_follower));
    write(reserve + reserve / 4);
    const auto kept_keys = std::ssize(delete_command) - 1;
    write(2 * (reserve + world_.options().node.segment_bytes) +
          full_node(world_, lagging_follower).file_bytes() / 4);
    run_for(milliseconds(200));
    probe_.controls().limit_free_space(lagging_follower, 0);
    probe_.narrate(lagging_follower, "the probe fills its disk");
    write(2 * reserve);
    delete_command.erase(delete_command.begin() + 1, delete_command.begin() + 1 + kept_keys);
    if (!send_command(delete_command, seconds(1))) {
      return make_violation("one follower's full disk blocked a deletion");
    }
    const LogIndex deletion_index = full_node(world_, world_.leader()).applied_index();
    for (int poll_count = 0; poll_count < 30; ++poll_count) {
      if (full_node(world_, lagging_follower).applied_index() >= deletion_index) {
        return probe_.violation();
      }
      for (const NodeId id : world_.member_ids()) {
        probe_.controls().inject_input(id, ScriptedInput::compact);
      }
      run_for(world_.options().node.election_timeout_max * 3);
    }
    return make_violation(fmt::format(
        "follower n{} did not catch up after keys were deleted to free disk space: applied index "
        "{}, expected at least {}",
        lagging_follower.value, full_node(world_, lagging_follower).applied_index().value,
        deletion_index.value));
  }

  Finding check_merge() {
    probe_.begin_stage("nearly fills all disks, deletes keys and requests a compaction");
    std::vector<std::string> command{"DEL", "rest"};
    u64 keys_visited = 0;
    full_node(world_, world_.leader()).replica().records().keydir().for_each([&](Bytes key, u64) {
      keys_visited += 1;
      if (keys_visited % 4 == 0 && keys_visited <= 1024) command.emplace_back(as_text(key));
    });
    send_command(command, seconds(1));
    for (const NodeId id : world_.member_ids()) {
      probe_.controls().inject_input(id, ScriptedInput::compact);
    }
    // A segment that leaves the log after the compaction need not be merged.
    std::map<NodeId, u64> last_segment;
    const auto all_compactions_done = [&] {
      bool done = true;
      for (const NodeId id : world_.member_ids()) {
        const node::Node& node = full_node(world_, id);
        if (node.manual_compaction_pending() || !last_segment.contains(id)) {
          last_segment[id] = last_compacted_segment(node);
        }
        done = done && !node.is_compacting();
      }
      return done;
    };
    const VirtualTime earliest_end = world_.now() + seconds(2);
    // With small per-merge limits, one compaction is split into many merges.
    probe_.wait(seconds(22),
                [&] { return all_compactions_done() && world_.now() >= earliest_end; });
    for (const NodeId id : world_.member_ids()) {
      if (has_cheap_merge(full_node(world_, id), last_segment[id])) {
        return make_violation(
            fmt::format("n{} skipped a merge for which it had enough disk space", id.value));
      }
    }
    return probe_.violation();
  }

  /// Deletes a nonexistent key until the log entries exceed the space reserve. Deletions must still
  /// succeed afterwards.
  Finding check_deletions() {
    probe_.begin_stage("fills all disks and keeps sending deletions");
    const std::vector<std::string> command{"DEL", std::string(3'000, '-')};
    for (u64 sent_bytes = 0; sent_bytes < 2 * reserve_bytes_; sent_bytes += command.back().size()) {
      send_command(command, microseconds(10));
    }
    run_for(world_.options().node.request_timeout + seconds(2));
    for (int attempt = 0; attempt < 10; ++attempt) {
      if (send_command({"DEL", "rest"}, seconds(1))) return probe_.violation();
    }
    return make_violation(
        "the cluster accepts no more DEL commands after a flood of them, so no space can be freed");
  }

 private:
  [[nodiscard]] Violation make_violation(std::string_view what) const {
    if (probe_.violation()) return *probe_.violation();
    return violation_of("little_room", fmt::format("on nearly full disks, {}", what));
  }

  /// Returns true if merging some segment would fit in the free space and reclaim at least a third
  /// of its size.
  [[nodiscard]] bool has_cheap_merge(const node::Node& node, u64 last_segment) const {
    std::map<u64, u64> live_bytes_by_segment;
    node.replica().records().keydir().for_each([&](Bytes, u64 slot) {
      if (!bitcask::Records::is_on_disk(slot)) return;
      const auto location = bitcask::RecordLocation::unpack(slot);
      live_bytes_by_segment[location.segment] += location.length;
    });
    return std::ranges::any_of(
        node.store().durable_manifest().segments, [&](const auto& manifest_segment) {
          const u64 merged_bytes =
              bitcask::merged_file_size(live_bytes_by_segment[manifest_segment.segment]);
          if (!manifest_segment.compacted || manifest_segment.is_obsolete_segment ||
              manifest_segment.segment > last_segment) {
            return false;
          }
          return merged_bytes <= reserve_bytes_ / 2 &&
                 3 * merged_bytes <= 2 * manifest_segment.bytes;
        });
  }

  void run_for(Duration duration) { probe_.run_for(duration); }

  /// Sends a command, runs for `duration`, and returns true if the command succeeded.
  bool send_command(const std::vector<std::string>& command, Duration duration) {
    const std::vector<std::string_view> words{command.begin(), command.end()};
    const NodeId to = world_.leader().nobody() ? world_.member_ids().front() : world_.leader();
    const OperationId operation_id =
        probe_.controls().propose(to, words, world_.options().node.request_timeout);
    run_for(duration);
    return world_.history().operation(operation_id).outcome == Outcome::ok;
  }

  ProbeWorld probe_;
  const World& world_ = probe_.world();
  u64 reserve_bytes_ = UINT64_MAX;  // smallest space reserve of any member
};

}  // namespace

Finding check_low_disk_space(const ProbeWorld& probe) {
  const World& world = probe.world();
  const DiskOptions& disk = world.options().disk;
  const bool has_limited_capacity = disk.capacity_bytes != 0 || disk.weak_capacity_bytes != 0;
  if (!has_limited_capacity || world.leader().nobody()) return std::nullopt;
  const bool all_are_healthy = std::ranges::all_of(world.member_ids(), [&](NodeId id) {
    return full_node(world, id).can_compact() && space_reserve_bytes(full_node(world, id)) != 0 &&
           world.host(id).disk.damages().empty();
  });
  if (!all_are_healthy) return probe.checked().skip("little_room", SkipReason::damaged_disk);
  probe.checked().note("little_room");
  if (Finding finding = FullDiskProbe{probe, 1}.check_merge()) return finding;
  if (Finding finding = FullDiskProbe{probe, 0}.check_deletions()) return finding;
  const bool follower_may_drop_data =
      world.members().can_spare(world.membership().after(world.leader())) &&
      world.member_ids().size() >= 3;
  // The probe does not wait for its writes, so a low limit on uncommitted bytes would reject most.
  const bool accepts_all_writes =
      world.options().node.uncommitted_bytes_max == kProductionBounds.uncommitted_bytes_max;
  return follower_may_drop_data && accepts_all_writes
             ? FullDiskProbe{probe, kUnlimitedSpaceInHalfReserves}.check_follower_catches_up()
             : std::nullopt;
}

}  // namespace snowflk::sim
