// The faults of disks, and those that no checksum shows.
#include "core/node/membership/member_directories.hpp"
#include "sim/world/faults/fault_injector.hpp"
#include "sim/world/faults/tampering.hpp"
#include "sim/world/script/replacement.hpp"

namespace snowflk::sim {
namespace {

/// A page of a hint or of a merged file reads as before it was written. Nothing: there is none.
std::optional<DiskBlemished> stale_snapshot(Host& at, Prng& prng) {
  const bitcask::Manifest& manifest = at.node.whole().store().counted();
  const bool of_hint = prng.chance({1, 2});
  const auto& files = of_hint ? manifest.hints : manifest.merged;
  if (files.empty()) return std::nullopt;
  const bitcask::ManifestFile& file = files[prng.below(files.size())];
  const auto kind = of_hint ? bitcask::FileKind::hint : bitcask::FileKind::merged;
  const u64 offset = prng.below(file.bytes) / kPageBytes * kPageBytes;
  return at.disk.blemish_at(SectorFaultKind::stale_read, {kind, file.number}, offset, 0xff, false);
}

}  // namespace

// ---- Disks ----------------------------------------------------------------------------------

bool FaultInjector::stall(const Fault& fault, StepRecord& record) {
  hit(fault, record).stall_disk(world_.now() + fault.length, world_.schedule());
  record.what = DiskStalled{};
  world_.ongoing().add({.fault = fault}, fault.length, world_.present());
  return true;
}

bool FaultInjector::stall_lane(const Fault& fault, StepRecord& record) {
  const u64 lane = world_.faults().place_stream(fault.kind).below(bitcask::kLaneCount + 1);
  Disk& disk = hit(fault, record).disk;
  if (lane < bitcask::kLaneCount) {
    disk.stall_lane(static_cast<bitcask::Lane>(lane), world_.now() + fault.length);
  } else {  // The healing does not bring these reads forward, so they must end before it.
    const VirtualTime healing{world_.options().chaos.value};
    disk.stall_reads(std::min(world_.now() + fault.length, healing));
  }
  record.what = LaneStalled{.part = static_cast<DiskPart>(lane), .length = fault.length};
  return true;
}

void FaultInjector::order_error(const Fault& fault) {
  Prng& prng = world_.faults().place_stream(fault.kind);
  Disk& disk = world_.host(fault.node).disk;
  const auto action =
      static_cast<DiskActionKind>(prng.below(std::variant_size_v<bitcask::DiskAction>));
  const u64 times = 1 + prng.below(4);
  if (prng.chance({2, 3})) {
    disk.fail_one_place(times);
  } else {
    disk.fail_next(action);
  }
  world_.faults().count(fault.kind);
}

bool FaultInjector::fill_disk(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (at.disk_full) return false;
  at.set_disk_full(true);
  record.what = DiskFilled{};
  world_.ongoing().add({.fault = fault}, fault.length, world_.present());
  return true;
}

bool FaultInjector::rot(const Fault& fault, StepRecord& record) {
  const auto rotted =
      hit(fault, record)
          .disk.rot(world_.faults().rot_stream(), world_.faults().options().rot_spares_metadata);
  if (rotted) record.what = *rotted;
  return rotted.has_value();
}

bool FaultInjector::blemish(const Fault& fault, SectorFaultKind kind, StepRecord& record) {
  Host& at = hit(fault, record);
  Prng& prng = world_.faults().place_stream(fault.kind);
  const FaultOptions& options = world_.faults().options();
  const auto blemished = [&] {
    if (kind == SectorFaultKind::bad_sector && happens(prng, options.bad_sector_meta_ppm)) {
      return at.disk.bad_meta_sector(prng);
    }
    if (kind == SectorFaultKind::stale_read && happens(prng, options.stale_last_ppm)) {
      return had_time_for_witness(at, world_.now()) ? at.disk.stale_last() : std::nullopt;
    }
    const NodeTimes& node = world_.options().node;
    if (kind == SectorFaultKind::stale_read && node.repairs && node.compacts &&
        prng.chance({1, 2})) {
      return stale_snapshot(at, prng);
    }
    const bool wrong_bytes = kind != SectorFaultKind::bad_sector;
    const bool recent = wrong_bytes && happens(prng, options.recent_pages_ppm);
    return at.disk.blemish(kind, prng, recent, options.stale_once);
  }();
  if (blemished) record.what = *blemished;
  return blemished.has_value();
}

bool had_time_for_witness(const Host& host, VirtualTime now) {
  const VirtualTime since = now - seconds(1);
  const bool takes_part = host.running && host.node.phase() == node::Phase::running;
  return takes_part && !host.paused && host.awake_since <= since && host.disk.is_idle_since(since);
}

// The power fails first, so that no process has the file open when it is lost.
bool FaultInjector::lose_file(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (at.disk.used_bytes() == 0) return false;
  if (at.running) {
    record.what = NodeCrashed{.kind = CrashKind::machine};
    end_incarnation(at, CrashKind::machine, record);
  }
  Prng& prng = world_.faults().place_stream(fault.kind);
  const bool ids = happens(prng, world_.faults().options().lost_ids_ppm);
  const auto lost = ids ? at.disk.lose_ids(prng) : at.disk.lose_file(prng);
  if (lost) record.what = *lost;
  return lost || record.stopped;
}

bool is_in_fault_model(const Host& host, const RangeDamaged& range) {
  // One stale copy looks like a crash once a later fault hits the other copy (FORMAT.md). So only
  // damage_is_noticed, which controls all faults, makes these files stale.
  if (range.fault == RangeFault::stale && is_metadata(range.file)) return false;
  return host.disk.is_detectable(range, host.node.whole().directories().own());
}

bool FaultInjector::damage_range(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (!at.running || !at.has_started) return false;
  record.what = NodeCrashed{.kind = CrashKind::machine};
  end_incarnation(at, CrashKind::machine, record);
  const auto range = at.disk.draw_range(world_.faults().place_stream(fault.kind));
  if (!range || !is_in_fault_model(at, *range)) return true;
  if (world_.faults().options().rot_spares_metadata && is_metadata(range->file)) return true;
  if (at.disk.damage_range(*range)) record.what = *range;
  return true;
}

// The supervisor starts the node again, and it finds an empty directory.
bool FaultInjector::wipe(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (!at.has_started || at.disk.used_bytes() == 0) return false;
  const bool ran = at.running;
  record.stopped = ran;
  if (ran) world_.lives().end(at, CrashKind::process, Unsynced::drawn, world_.surroundings());
  static_cast<void>(at.disk.wipe());
  at.wiped = true;
  at.forgot = true;
  const bool wrong =
      happens(world_.faults().place_stream(fault.kind), world_.faults().options().wrong_start_ppm);
  at.bootstraps = wrong && knows_ids(at.node.options());
  if (at.bootstraps) replace_later(fault);
  if (ran) world_.lives().boot_later(at, world_.surroundings());
  record.what = NodeWiped{};
  return true;
}

void FaultInjector::replace_later(const Fault& fault) {
  constexpr Duration kPause = milliseconds(500);
  world_.ongoing().add({.fault = fault, .begins = Duration{0}}, kPause, world_.present());
}

// An operator repeats `member replace` until the node takes part. Other faults go on meanwhile.
bool FaultInjector::replace(const Fault& fault) {
  if (world_.host(fault.node).forgot) {
    if (waits_for_replacement(world_, fault.node)) {
      ask_to_replace(world_, ScriptControls{world_}, fault.node, directory_of(world_, fault.node));
    }
    replace_later(fault);
  }
  return false;
}

// The operator mistakes the member, or types a wrong directory.
void FaultInjector::order_by_mistake(const Fault& fault) {
  const bool mistyped = world_.faults().place_stream(fault.kind).chance({1, 2});
  const u64 directory = directory_of(world_, fault.node) + (mistyped ? 1 : 0);
  const Host& at = world_.host(fault.node);
  if (at.wiped || at.rolled_back) return;  // That could be the right order.
  if (ask_to_replace(world_, ScriptControls{world_}, fault.node, directory)) {
    world_.faults().count(fault.kind);
  }
}

// ---- Faults that no checksum shows ----------------------------------------------------------

// The operator does the next of three things: copy, roll back, admit.
bool FaultInjector::use_older_copy(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (waits_for_replacement(world_, at.id)) {
    ask_to_replace(world_, ScriptControls{world_}, at.id, directory_of(world_, at.id));
    return false;
  }
  if (!all_follow_one_leader() || !is_audited(world_, at)) return false;
  if (!would_notice_copy(world_, at) || world_.faults().place_stream(fault.kind).chance({1, 4})) {
    copy_directory(at);
    record.what = NodeTampered{.how = Tampering::copy};
    return true;
  }
  record.what = NodeTampered{.how = Tampering::roll_back};
  end_incarnation(at, CrashKind::process, record);
  roll_back(at);
  return true;
}

bool FaultInjector::plant_divergence(const Fault& fault, StepRecord& record) {
  constexpr Duration kTimeout = seconds(3);
  Host& at = hit(fault, record);
  if (!at.running || kv::service_of(world_.options().type).type() != nullptr) return false;
  if (planted_in(at) == Planted::absent && !any_has_diverged(world_)) {
    ScriptControls{world_}.propose(at.id, kPlantingCommand, kTimeout);
    return false;
  }
  record.what = NodeTampered{.how = Tampering::diverge};
  return diverge(at);
}

}  // namespace snowflk::sim
