// Disk errors, full disks and corruption.
#include "core/node/membership/member_directories.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/faults/full_faults.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

// The lost-vote fault: cuts a node's power right after it has sent its vote, then corrupts that
// vote in both of its metadata files.

// Ways to lose a metadata copy, stored in Fault::nth.
constexpr u32 kBitFlipped = 0;
constexpr u32 kUnreadable = 1;
constexpr u32 kFileLost = 2;

/// Arms a trigger that cuts the node's power when it next replies to a vote request.
bool arm_lost_vote_trigger(World& world, const Fault& fault, StepRecord& /*record*/) {
  constexpr Duration kTriggerLifetime = seconds(4);
  world.supervisor().crash_triggers().arm(
      CrashTrigger{.node = fault.node,
                   .effect = std::string{raft::RequestVoteReply::kName},
                   .crash = CrashKind::machine,
                   .auto_restart = true,
                   .until = world.now() + kTriggerLifetime,
                   .loses_vote = true});
  return false;
}

/// Called when the trigger fires. Schedules the corruption of both metadata copies.
void schedule_vote_corruption(World& world, NodeId node) {
  Faults& faults = world.faults();
  const bool makes_unreadable = chance_ppm(faults.target_stream(FaultClass::lost_vote),
                                           faults.options().lost_vote_unreadable_ppm);
  const bool loses_file =
      chance_ppm(faults.target_stream(FaultClass::lost_vote), faults.options().lost_vote_file_ppm);
  for (u32 copy = 0; copy < bitcask::kMetaFiles; ++copy) {
    Fault vote_copy_fault;
    vote_copy_fault.kind = FaultClass::lost_vote;
    vote_copy_fault.node = node;
    vote_copy_fault.part = copy;
    vote_copy_fault.nth = makes_unreadable ? kUnreadable : kBitFlipped;
    if (loses_file && copy + 1 == bitcask::kMetaFiles) vote_copy_fault.nth = kFileLost;
    world.ongoing().add({.fault = vote_copy_fault, .next_phase_duration = Duration{0}}, Duration{0},
                        world.event_context());
  }
}

/// Corrupts the vote in one metadata file. Returns false if no fault could be injected.
bool corrupt_vote_copy(World& world, const OngoingFault& ongoing, u64 /*place*/,
                       StepRecord& record) {
  const Fault& vote_copy_fault = ongoing.fault;
  Host& node_host = world.host(vote_copy_fault.node);
  record.node = node_host.id;
  const auto slot = vote_slot(node_host.disk);
  if (!slot) return false;
  const u64 byte = *slot + world.faults().target_stream(FaultClass::lost_vote).below(64);
  const bitcask::FileId file{bitcask::FileKind::meta, vote_copy_fault.part};
  if (vote_copy_fault.nth == kFileLost) {
    // With priority scheduling the node may already have restarted and listed its files.
    if (node_host.running || !node_host.disk.lose_file(file)) return false;
    record.what = FileLost{.file = file};
    return true;
  }
  if (vote_copy_fault.nth == kUnreadable) {
    const auto injected_fault =
        node_host.disk.inject_sector_fault_at(SectorFaultKind::bad_sector, file, *slot, 1, false);
    if (injected_fault) record.what = *injected_fault;
    return injected_fault.has_value();
  }
  if (!node_host.disk.flip_bit_at(file, byte)) return false;
  record.what = DiskBitFlipped{.file = file, .offset = byte};
  return true;
}

/// Makes a random page of a hint file or merged file stale. Returns nullopt if there is none.
std::optional<SectorFaultInjected> make_snapshot_page_stale(Host& node_host, Prng& prng) {
  const bitcask::Manifest& manifest = full_node(node_host).store().durable_manifest();
  const bool targets_hint = prng.chance({1, 2});
  const auto& files = targets_hint ? manifest.hints : manifest.merged;
  if (files.empty()) return std::nullopt;
  const bitcask::ManifestFile& file = files[prng.below(files.size())];
  const auto kind = targets_hint ? bitcask::FileKind::hint : bitcask::FileKind::merged;
  const u64 offset = prng.below(file.bytes) / kPageBytes * kPageBytes;
  return node_host.disk.inject_sector_fault_at(SectorFaultKind::stale_read, {kind, file.number},
                                               offset, 0xff, false);
}

bool stall_lane(World& world, const Fault& fault, StepRecord& record) {
  const u64 lane = world.faults().target_stream(fault.kind).below(bitcask::kLaneCount + 1);
  Disk& disk = target_host_of(world, fault, record).disk;
  if (lane < bitcask::kLaneCount) {
    disk.stall_lane(static_cast<bitcask::Lane>(lane), world.now() + fault.length);
  } else {  // Healing cannot cancel a read stall, so end it with the fault phase.
    const VirtualTime heal_time{world.options().chaos.value};
    disk.stall_reads(std::min(world.now() + fault.length, heal_time));
  }
  record.what = LaneStalled{.part = static_cast<DiskPart>(lane), .length = fault.length};
  return true;
}

bool inject_io_error(World& world, const Fault& fault, StepRecord& /*record*/) {
  Prng& prng = world.faults().target_stream(fault.kind);
  Disk& disk = world.host(fault.node).disk;
  const auto action =
      static_cast<DiskActionKind>(prng.below(std::variant_size_v<bitcask::DiskAction>));
  const u64 repeat_count = 1 + prng.below(4);
  if (prng.chance({2, 3})) {
    disk.fail_read_repeatedly(repeat_count);
  } else {
    disk.fail_next(action);
  }
  world.faults().count(fault.kind);
  return false;
}

bool flip_bit(World& world, const Fault& fault, StepRecord& record) {
  const auto flipped_bit = target_host_of(world, fault, record)
                               .disk.rot(world.faults().corruption_stream(),
                                         world.faults().options().bit_rot_skips_metadata);
  if (flipped_bit) record.what = *flipped_bit;
  return flipped_bit.has_value();
}

template <SectorFaultKind kKind>
bool damage_sector(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  Prng& prng = world.faults().target_stream(fault.kind);
  const FaultOptions& options = world.faults().options();
  const auto injected_fault = [&] {
    if (kKind == SectorFaultKind::bad_sector && chance_ppm(prng, options.bad_sector_meta_ppm)) {
      return inject_bad_metadata_sector(node_host.disk, prng);
    }
    if (kKind == SectorFaultKind::stale_read && chance_ppm(prng, options.stale_last_ppm)) {
      return had_time_for_sync_marker(node_host, world.now())
                 ? node_host.disk.make_last_page_stale()
                 : std::nullopt;
    }
    if (kKind == SectorFaultKind::stale_read && prng.chance({1, 2})) {
      return make_snapshot_page_stale(node_host, prng);
    }
    const bool returns_wrong_bytes = kKind != SectorFaultKind::bad_sector;
    const bool targets_recent_page =
        returns_wrong_bytes && chance_ppm(prng, options.recent_pages_ppm);
    return node_host.disk.inject_sector_fault(kKind, prng, targets_recent_page, options.stale_once);
  }();
  if (injected_fault) record.what = *injected_fault;
  return injected_fault.has_value();
}

// Cuts the power first, so that the file is not open when it disappears.
bool lose_file(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  if (node_host.disk.used_bytes() == 0) return false;
  if (node_host.running) {
    record.what = NodeCrashed{.kind = CrashKind::machine};
    crash_and_restart(world, node_host, CrashKind::machine, record);
  }
  Prng& prng = world.faults().target_stream(fault.kind);
  const bool targets_id_files = chance_ppm(prng, world.faults().options().lost_ids_ppm);
  const auto lost_file_event = targets_id_files ? lose_directory_id_file(node_host.disk, prng)
                                                : node_host.disk.lose_file(prng);
  if (lost_file_event) record.what = *lost_file_event;
  return lost_file_event || record.stopped;
}

bool damage_range(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  if (!node_host.running || !node_host.has_started) return false;
  record.what = NodeCrashed{.kind = CrashKind::machine};
  crash_and_restart(world, node_host, CrashKind::machine, record);
  const auto range = node_host.disk.draw_range_to_damage(world.faults().target_stream(fault.kind));
  if (!range || !is_in_fault_model(node_host, *range)) return true;
  if (world.faults().options().bit_rot_skips_metadata && is_metadata(range->file)) return true;
  if (node_host.disk.damage_range(*range)) record.what = *range;
  return true;
}

}  // namespace

bool had_time_for_sync_marker(const Host& host, VirtualTime now) {
  const VirtualTime idle_start = now - seconds(1);
  const bool participates = host.running && host.node->phase() == node::Phase::running;
  return participates && !host.paused && host.awake_since <= idle_start &&
         host.disk.is_idle_since(idle_start);
}

bool is_in_fault_model(const Host& host, const RangeDamaged& range) {
  // One stale metadata copy is indistinguishable from a crash if a later fault hits the other copy
  // (FORMAT.md). Only the damage_is_noticed probe, which controls all faults, injects this.
  if (range.fault == RangeFault::stale && is_metadata(range.file)) return false;
  return is_detectable(host.disk, range, full_node(host).directories().own());
}

std::span<const FaultEffect> disk_faults() {
  static constexpr auto kFaultEffects = std::to_array<FaultEffect>({
      {FaultClass::lane_stall, stall_lane},
      {FaultClass::io_error, inject_io_error},
      {FaultClass::disk_full, begin_full_disk, end_full_disk},
      {FaultClass::rot, flip_bit},
      {FaultClass::bad_sector, damage_sector<SectorFaultKind::bad_sector>},
      {FaultClass::stale_read, damage_sector<SectorFaultKind::stale_read>},
      {FaultClass::misdirected_read, damage_sector<SectorFaultKind::misdirected_read>},
      {FaultClass::misdirected_write, damage_sector<SectorFaultKind::misdirected_write>},
      {FaultClass::lost_file, lose_file},
      {FaultClass::damaged_range, damage_range},
      {FaultClass::lost_vote, arm_lost_vote_trigger, nullptr, corrupt_vote_copy,
       schedule_vote_corruption},
  });
  return kFaultEffects;
}

}  // namespace snowflk::sim
