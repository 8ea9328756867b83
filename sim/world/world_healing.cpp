// The healing: faults stop, and what they broke is mended, except at the nodes that are left out.
#include <algorithm>

#include "core/node/membership/versions.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

bool cuts_links(LastingFault fault) {
  return fault == LastingFault::isolated || fault == LastingFault::deaf ||
         fault == LastingFault::mute;
}

/// Whether its disk is undamaged.
bool is_sound(const Host& at) { return at.disk.damages().empty(); }

/// Protocol nodes do not watch their disks. With the rules of Figure 2 alone, a node that is heard
/// and hears nobody can stop a cluster for good.
bool must_outlast(const WorldOptions& options, LastingFault fault) {
  if (fault == LastingFault::disk_full || fault == LastingFault::disk_stalled) {
    return !options.protocol;
  }
  return options.raft == nullptr || fault != LastingFault::deaf;
}

}  // namespace

bool World::is_spared() const {
  if (!options_.faults.spares_new_cluster) return false;
  const u16 first = minor_of(options_.node.minor, first_version(options_));
  const auto uses_it = [&](const Host& at) {
    return at.node.whole().versions().in_use(at.node.applied_index()) >= first;
  };
  const auto founders = std::span{hosts_}.first(founders_of(options_));
  return !std::ranges::all_of(founders, &Host::has_started) ||
         std::ranges::none_of(hosts_, uses_it);
}

bool World::may_be_damaged() const {
  if (is_spared()) return false;
  if (options_.faults.change_every == Duration{0} || options_.safety_only) return true;
  u32 sound = 0;
  for (const Host& at : hosts_) sound |= faults_.may_damage(at.id) ? 0 : set_of(at.id);
  return is_majority(sound);
}

bool World::keeps_clients_off(const Host& at) { return cuts_links(at.lasting); }

// A node with a damaged disk may refuse to take part. So a majority of the other nodes must remain.
std::vector<LeftOut> World::draw_left_out() {
  std::vector<LeftOut> drawn;
  if (options_.faults.left_out_max == 0 || is_spared()) return drawn;
  Prng& prng = faults_.healing_stream();
  const u64 wanted = 1 + prng.below(options_.faults.left_out_max);
  std::vector<NodeId> order = nodes();
  for (std::size_t left = order.size(); left > 1; --left) {
    std::swap(order[left - 1], order[prng.below(left)]);
  }
  // Half of the draws begin with the leader: the others have to notice that it is gone.
  const auto found = std::ranges::find(order, leader());
  if (prng.chance({1, 2}) && found != order.end()) std::swap(*found, order.front());
  u32 sound = 0;
  for (const Host& at : hosts_) {
    if (is_sound(at) && at.lasting == LastingFault::none) sound |= 1U << (at.id.value - 1);
  }
  for (const NodeId id : order) {
    LastingFault fault{static_cast<u8>(1 + prng.below(kLastingFaultCount))};
    if (happens(prng, options_.faults.left_out_stalled_ppm)) fault = LastingFault::disk_stalled;
    if (!must_outlast(options_, fault)) fault = LastingFault::down;
    if (drawn.size() == wanted || is_left_out(id)) continue;
    const u32 stays = sound & ~(1U << (id.value - 1));
    if (!is_majority(stays)) continue;
    sound = stays;
    drawn.push_back({.node = id, .fault = fault});
  }
  return drawn;
}

bool World::on_leave_out(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  if (at.lasting != LastingFault::none) return false;
  at.lasting = static_cast<LastingFault>(pending.argument);
  record.what = NodeLeftOut{.fault = at.lasting};
  const u32 alone = 1U << (at.id.value - 1);
  const u32 others = ((1U << hosts_.size()) - 1) & ~alone;
  switch (at.lasting) {
    case LastingFault::none: break;
    case LastingFault::down:
      record.stopped = at.running;
      if (at.running) end_incarnation(at, CrashKind::process, Unsynced::drawn);
      break;
    case LastingFault::isolated:
      lasting_cuts_.add(Cut{.from = alone, .to = others, .both_ways = true});
      break;
    case LastingFault::deaf: lasting_cuts_.add(Cut{.from = others, .to = alone}); break;
    case LastingFault::mute: lasting_cuts_.add(Cut{.from = alone, .to = others}); break;
    case LastingFault::frozen: at.paused = at.running; break;
    case LastingFault::disk_full: set_disk_full(at, true); break;
    case LastingFault::disk_stalled: stall_disk(at, schedule_.now()); break;
  }
  if (cuts_links(at.lasting)) {
    set_links();
    cut_clients(at, true);
  }
  return true;
}

// A lasting fault stays, whatever drawn faults begin or end.
void World::set_disk_full(Host& at, bool full) {
  at.disk_full = full || at.lasting == LastingFault::disk_full;
  at.disk.set_full(at.disk_full);
}

void World::stall_disk(Host& at, VirtualTime until) {
  constexpr Duration kForGood = seconds(1'000'000);
  if (at.lasting == LastingFault::disk_stalled) until = schedule_.now() + kForGood;
  // Disk events that wait for the end of an earlier stall move to the new end.
  const VirtualTime old = at.disk.stalled_until();
  if (old > schedule_.now() && until != old) {
    schedule_.shift(until - old, [&](const Pending& pending) {
      const bool of_disk =
          pending.kind == EventKind::disk_done || pending.kind == EventKind::read_done;
      return of_disk && pending.node == at.id.value && pending.at >= old;
    });
  }
  at.disk.stall_until(until);
}

// ---- The healing ----------------------------------------------------------------------------

void World::heal() {
  SNOWFLK_ASSERT(!healed_);
  healed_ = true;
  schedule_.end_priorities();
  faults_.stop();
  traps_.disarm();
  cuts_.clear();
  set_links();
  calm_network();
  DiskOptions sound = options_.disk;
  sound.write_error_ppm = sound.sync_error_ppm = sound.read_error_ppm = sound.short_ppm = 0;
  sound.garbage_ppm = sound.lying_sync_ppm = 0;
  sound.capacity_bytes = 0;
  for (Host& at : hosts_) mend_node(at, sound);
  u32 left_out = 0;
  for (const Host& at : hosts_) {
    if (at.lasting != LastingFault::none) left_out |= 1U << (at.id.value - 1);
  }
  clients_.avoid(left_out | outsiders());
}

void World::calm_network() {
  NetworkOptions calm = options_.network;
  calm.loss_ppm = calm.duplicate_ppm = calm.reorder_ppm = calm.tail_ppm = calm.flip_ppm = 0;
  calm.straggler_ppm = calm.late_answer_ppm = calm.impossible_ppm = 0;
  calm.delay_min = std::min(calm.delay_min, milliseconds(5));
  calm.delay_mean = std::min(calm.delay_mean, milliseconds(5));
  calm.queue_max = 0;
  calm.bytes_per_second = 0;
  network_.set_options(calm);
}

void World::hasten() {
  NetworkOptions fast = network_.options();
  fast.delay_min = microseconds(100);
  fast.delay_mean = Duration{0};
  network_.set_options(fast);
  streams_.set_options(fast);
  clients_.set_network(fast);
  for (Host& at : hosts_) {
    DiskOptions disk = at.disk.options();
    disk.write_mean = disk.sync_mean = disk.read_mean = Duration{0};
    at.disk.set_options(disk);
  }
}

void World::mend_node(Host& at, const DiskOptions& sound) {
  at.disk.set_options(sound);
  set_disk_full(at, false);
  at.disk.set_lying(false);
  at.disk.fail_no_more();
  mend_disk(at);
  stall_disk(at, schedule_.now());
  if (at.clients_cut) cut_clients(at, false);
  if (at.paused) resume(at);
  if (!at.running) boot_later(at);
}

}  // namespace snowflk::sim
