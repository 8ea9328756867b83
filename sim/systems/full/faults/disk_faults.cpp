// Disk errors, full disks and corruption.
#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/faults/full_faults.hpp"
#include "sim/systems/full/faults/lost_vote.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Makes a random page of a hint file or merged file stale. Returns nullopt if there is none.
std::optional<SectorFaultInjected> make_snapshot_page_stale(Host& at, Prng& prng) {
  const bitcask::Manifest& manifest = full_node(at).store().durable_manifest();
  const bool targets_hint = prng.chance({1, 2});
  const auto& files = targets_hint ? manifest.hints : manifest.merged;
  if (files.empty()) return std::nullopt;
  const bitcask::ManifestFile& file = files[prng.below(files.size())];
  const auto kind = targets_hint ? bitcask::FileKind::hint : bitcask::FileKind::merged;
  const u64 offset = prng.below(file.bytes) / kPageBytes * kPageBytes;
  return at.disk.inject_sector_fault_at(SectorFaultKind::stale_read, {kind, file.number}, offset,
                                        0xff, false);
}

bool stall_lane(World& world, const Fault& fault, StepRecord& record) {
  const u64 lane = world.faults().target_stream(fault.kind).below(bitcask::kLaneCount + 1);
  Disk& disk = target_of(world, fault, record).disk;
  if (lane < bitcask::kLaneCount) {
    disk.stall_lane(static_cast<bitcask::Lane>(lane), world.now() + fault.length);
  } else {  // Healing cannot cancel a read stall, so end it with the fault phase.
    const VirtualTime healing{world.options().chaos.value};
    disk.stall_reads(std::min(world.now() + fault.length, healing));
  }
  record.what = LaneStalled{.part = static_cast<DiskPart>(lane), .length = fault.length};
  return true;
}

bool inject_io_error(World& world, const Fault& fault, StepRecord& /*record*/) {
  Prng& prng = world.faults().target_stream(fault.kind);
  Disk& disk = world.host(fault.node).disk;
  const auto action =
      static_cast<DiskActionKind>(prng.below(std::variant_size_v<bitcask::DiskAction>));
  const u64 times = 1 + prng.below(4);
  if (prng.chance({2, 3})) {
    disk.fail_read_repeatedly(times);
  } else {
    disk.fail_next(action);
  }
  world.faults().count(fault.kind);
  return false;
}

bool fill_disk(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (at.disk_full) return false;
  at.set_disk_full(true);
  record.what = DiskFilled{};
  world.ongoing().add({.fault = fault}, fault.length, world.present());
  return true;
}

void free_disk(World& world, const Fault& fault, StepRecord& record) {
  target_of(world, fault, record).set_disk_full(false);
  record.what = DiskFilled{.over = true};
}

bool flip_bit(World& world, const Fault& fault, StepRecord& record) {
  const auto flipped = target_of(world, fault, record)
                           .disk.rot(world.faults().corruption_stream(),
                                     world.faults().options().rot_spares_metadata);
  if (flipped) record.what = *flipped;
  return flipped.has_value();
}

template <SectorFaultKind kKind>
bool damage_sector(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  Prng& prng = world.faults().target_stream(fault.kind);
  const FaultOptions& options = world.faults().options();
  const auto damaged = [&] {
    if (kKind == SectorFaultKind::bad_sector && happens(prng, options.bad_sector_meta_ppm)) {
      return at.disk.bad_meta_sector(prng);
    }
    if (kKind == SectorFaultKind::stale_read && happens(prng, options.stale_last_ppm)) {
      return had_time_for_sync_marker(at, world.now()) ? at.disk.make_last_page_stale()
                                                       : std::nullopt;
    }
    const NodeSettings& node = world.options().node;
    if (kKind == SectorFaultKind::stale_read && node.repairs && node.compacts &&
        prng.chance({1, 2})) {
      return make_snapshot_page_stale(at, prng);
    }
    const bool wrong_bytes = kKind != SectorFaultKind::bad_sector;
    const bool recent = wrong_bytes && happens(prng, options.recent_pages_ppm);
    return at.disk.inject_sector_fault(kKind, prng, recent, options.stale_once);
  }();
  if (damaged) record.what = *damaged;
  return damaged.has_value();
}

// Cuts the power first, so that the file is not open when it disappears.
bool lose_file(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (at.disk.used_bytes() == 0) return false;
  if (at.running) {
    record.what = NodeCrashed{.kind = CrashKind::machine};
    crash_and_restart(world, at, CrashKind::machine, record);
  }
  Prng& prng = world.faults().target_stream(fault.kind);
  const bool ids = happens(prng, world.faults().options().lost_ids_ppm);
  const auto lost = ids ? at.disk.lose_ids(prng) : at.disk.lose_file(prng);
  if (lost) record.what = *lost;
  return lost || record.stopped;
}

bool damage_range(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (!at.running || !at.has_started) return false;
  record.what = NodeCrashed{.kind = CrashKind::machine};
  crash_and_restart(world, at, CrashKind::machine, record);
  const auto range = at.disk.draw_range(world.faults().target_stream(fault.kind));
  if (!range || !is_in_fault_model(at, *range)) return true;
  if (world.faults().options().rot_spares_metadata && is_metadata(range->file)) return true;
  if (at.disk.damage_range(*range)) record.what = *range;
  return true;
}

}  // namespace

bool had_time_for_sync_marker(const Host& host, VirtualTime now) {
  const VirtualTime since = now - seconds(1);
  const bool participates = host.running && host.node->phase() == node::Phase::running;
  return participates && !host.paused && host.awake_since <= since &&
         host.disk.is_idle_since(since);
}

bool is_in_fault_model(const Host& host, const RangeDamaged& range) {
  // One stale metadata copy is indistinguishable from a crash if a later fault hits the other copy
  // (FORMAT.md). Only the damage_is_noticed probe, which controls all faults, injects this.
  if (range.fault == RangeFault::stale && is_metadata(range.file)) return false;
  return host.disk.is_detectable(range, full_node(host).directories().own());
}

std::span<const FaultEffect> disk_faults() {
  static constexpr auto kEffects = std::to_array<FaultEffect>({
      {FaultClass::lane_stall, stall_lane},
      {FaultClass::io_error, inject_io_error},
      {FaultClass::disk_full, fill_disk, free_disk},
      {FaultClass::rot, flip_bit},
      {FaultClass::bad_sector, damage_sector<SectorFaultKind::bad_sector>},
      {FaultClass::stale_read, damage_sector<SectorFaultKind::stale_read>},
      {FaultClass::misdirected_read, damage_sector<SectorFaultKind::misdirected_read>},
      {FaultClass::misdirected_write, damage_sector<SectorFaultKind::misdirected_write>},
      {FaultClass::lost_file, lose_file},
      {FaultClass::damaged_range, damage_range},
      {FaultClass::lost_vote, await_vote, nullptr, lose_vote_copy, lose_vote},
  });
  return kEffects;
}

}  // namespace snowflk::sim
