#include "sim/world/healing.hpp"

#include <algorithm>

#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

/// Whether the host's disk is free of corruption.
bool is_sound(const Host& at) { return at.disk.damages().empty(); }

void mend_node(World& world, Host& at, const DiskOptions& sound) {
  at.disk.set_options(sound);
  at.set_disk_full(false);
  at.disk.set_lying(false);
  at.disk.fail_no_more();
  at.mend_disk(world.schedule());
  at.stall_disk(world.now(), world.schedule());
  if (at.clients_cut) at.cut_clients(false, world.schedule());
  if (at.paused) at.resume(world.schedule());
  if (!at.running) world.lives().boot_later(at, world.surroundings());
}

}  // namespace

void Healing::begin(World& world) {
  SNOWFLK_ASSERT(this == &world.healing());
  SNOWFLK_ASSERT(!healed_);
  healed_ = true;
  world.schedule().end_priorities();
  world.schedule().end_delays();
  world.faults().stop();
  world.lives().traps().disarm();
  world.links().mend_all(ReleaseOrder::drawn, world.present());
  world.links().calm(world.options().network);
  DiskOptions sound = world.options().disk;
  sound.write_error_ppm = sound.sync_error_ppm = sound.read_error_ppm = sound.short_ppm = 0;
  sound.garbage_ppm = sound.lying_sync_ppm = sound.slow_read_ppm = 0;
  sound.capacity_bytes = 0;
  sound.background_delay = Duration{0};
  for (Host& at : world.lives().hosts()) mend_node(world, at, sound);
  redirect_clients(world);
}

// A node with a corrupt disk may refuse to participate, so it does not count towards the majority.
std::vector<LeftOut> draw_minority(World& world, std::initializer_list<LastingFault> exempt) {
  std::vector<LeftOut> drawn;
  if (world.options().faults.left_out_max == 0) return drawn;
  Prng& prng = world.faults().healing_stream();
  const u64 wanted = 1 + prng.below(world.options().faults.left_out_max);
  std::vector<NodeId> order = world.nodes();
  for (std::size_t left = order.size(); left > 1; --left) {
    std::swap(order[left - 1], order[prng.below(left)]);
  }
  // Pick the leader first half of the time, to exercise failover.
  const auto found = std::ranges::find(order, world.leader());
  if (prng.chance({1, 2}) && found != order.end()) std::swap(*found, order.front());
  u32 sound = 0;
  for (const Host& at : world.lives().hosts()) {
    if (is_sound(at) && at.lasting == LastingFault::none) sound |= 1U << (at.id.value - 1);
  }
  for (const NodeId id : order) {
    LastingFault fault{static_cast<u8>(1 + prng.below(kLastingFaultCount))};
    if (happens(prng, world.options().faults.left_out_stalled_ppm)) {
      fault = LastingFault::disk_stalled;
    }
    if (std::ranges::count(exempt, fault) != 0) fault = LastingFault::down;
    if (drawn.size() == wanted || world.is_left_out(id)) continue;
    const u32 stays = sound & ~(1U << (id.value - 1));
    if (!world.is_majority(stays)) continue;
    sound = stays;
    drawn.push_back({.node = id, .fault = fault});
  }
  return drawn;
}

void leave_out(World& world, const LeftOut& left_out) {
  Host& at = world.host(left_out.node);
  SNOWFLK_ASSERT(at.lasting == LastingFault::none);
  at.lasting = left_out.fault;
  const u32 alone = set_of(at.id);
  const u32 others = ((1U << world.size()) - 1) & ~alone;
  const auto cut_off = [&](const Cut& cut) {
    world.links().cut_for_good(cut, world.present());
    at.cut_clients(true, world.schedule());
  };
  switch (at.lasting) {
    case LastingFault::none: break;
    case LastingFault::down:
      if (at.running) {
        world.lives().end(at, CrashKind::process, Unsynced::drawn, world.surroundings());
      }
      break;
    case LastingFault::isolated: cut_off({.from = alone, .to = others, .both_ways = true}); break;
    case LastingFault::deaf: cut_off({.from = others, .to = alone}); break;
    case LastingFault::mute: cut_off({.from = alone, .to = others}); break;
    case LastingFault::frozen: at.paused = at.running; break;
    case LastingFault::disk_full: at.set_disk_full(true); break;
    case LastingFault::disk_stalled: at.stall_disk(world.now(), world.schedule()); break;
  }
}

void redirect_clients(World& world) {
  u32 avoided = world.membership().outsiders(world.lives().hosts());
  if (world.healed()) {
    for (const NodeId id : world.nodes()) avoided |= world.is_left_out(id) ? set_of(id) : 0;
  } else {
    // During the fault phase, clients also send requests to removed nodes.
    const u32 added = (2U << (world.members().highest().value - 1)) - 1;
    avoided &= ~added;
  }
  world.clients().avoid(avoided);
}

void hasten(World& world) {
  world.links().hasten();
  world.clients().set_network(world.links().network().options());
  for (Host& at : world.lives().hosts()) {
    DiskOptions disk = at.disk.options();
    disk.write_mean = disk.sync_mean = disk.read_mean = Duration{0};
    at.disk.set_options(disk);
  }
}

}  // namespace snowflk::sim
