#include "sim/engine/world/healing.hpp"

#include <algorithm>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {
namespace {

/// Whether the host's disk is free of corruption.
bool has_intact_disk(const Host& host) { return host.disk.damages().empty(); }

void heal_node(World& world, Host& host, const DiskOptions& healthy) {
  host.disk.set_options(healthy);
  host.set_disk_full(false);
  host.disk.set_ignores_syncs(false);
  host.disk.clear_scripted_faults();
  host.heal_disk(world.schedule());
  host.stall_disk(world.now(), world.schedule());
  if (host.clients_partitioned) host.cut_clients(false, world.schedule());
  if (host.paused) host.resume(world.schedule());
  if (!host.running) world.supervisor().schedule_restart(host, world.lifecycle_context());
}

}  // namespace

void Healing::begin(World& world) {
  SNOWFLK_ASSERT(this == &world.healing());
  SNOWFLK_ASSERT(!healed_);
  healed_ = true;
  world.schedule().disable_priorities();
  world.schedule().disable_delays();
  world.faults().stop();
  world.supervisor().crash_triggers().disarm();
  world.links().heal_all(ReleaseOrder::drawn, world.event_context());
  world.links().disable_message_faults(world.options().network);
  DiskOptions healthy = world.options().disk;
  healthy.write_error_ppm = healthy.sync_error_ppm = healthy.read_error_ppm = healthy.short_ppm = 0;
  healthy.garbage_ppm = healthy.lying_sync_ppm = healthy.slow_read_ppm = 0;
  healthy.capacity_bytes = 0;
  healthy.background_delay = Duration{0};
  for (Host& host : world.supervisor().hosts()) heal_node(world, host, healthy);
  redirect_clients(world);
}

// A node with a corrupt disk may refuse to participate, so it does not count towards the majority.
std::vector<FaultyNode> choose_faulty_minority(
    World& world, std::initializer_list<PermanentFault> excluded_faults) {
  std::vector<FaultyNode> drawn;
  if (world.options().faults.permanent_faults_max == 0) return drawn;
  Prng& prng = world.faults().healing_stream();
  const u64 faulty_count = 1 + prng.below(world.options().faults.permanent_faults_max);
  std::vector<NodeId> order = world.nodes();
  for (std::size_t remaining = order.size(); remaining > 1; --remaining) {
    std::swap(order[remaining - 1], order[prng.below(remaining)]);
  }
  // Pick the leader first half of the time, to exercise failover.
  const auto found = std::ranges::find(order, world.leader());
  if (prng.chance({1, 2}) && found != order.end()) std::swap(*found, order.front());
  u32 healthy = 0;
  for (const Host& host : world.supervisor().hosts()) {
    if (has_intact_disk(host) && host.permanent_fault == PermanentFault::none) {
      healthy |= 1U << (host.id.value - 1);
    }
  }
  for (const NodeId id : order) {
    PermanentFault fault{static_cast<u8>(1 + prng.below(kPermanentFaultCount))};
    if (chance_ppm(prng, world.options().faults.permanent_stall_ppm)) {
      fault = PermanentFault::disk_stalled;
    }
    if (std::ranges::count(excluded_faults, fault) != 0) fault = PermanentFault::down;
    if (drawn.size() == faulty_count || world.has_permanent_fault(id)) continue;
    const u32 remaining_healthy = healthy & ~(1U << (id.value - 1));
    if (!world.is_majority(remaining_healthy)) continue;
    healthy = remaining_healthy;
    drawn.push_back({.node = id, .fault = fault});
  }
  return drawn;
}

void fail_permanently(World& world, const FaultyNode& faulty) {
  Host& host = world.host(faulty.node);
  SNOWFLK_ASSERT(host.permanent_fault == PermanentFault::none);
  host.permanent_fault = faulty.fault;
  const u32 faulty_mask = node_mask_of(host.id);
  const u32 other_nodes_mask = ((1U << world.size()) - 1) & ~faulty_mask;
  const auto cut_off = [&](const Cut& cut) {
    world.links().cut_permanently(cut, world.event_context());
    host.cut_clients(true, world.schedule());
  };
  switch (host.permanent_fault) {
    case PermanentFault::none: break;
    case PermanentFault::down:
      if (host.running) {
        world.supervisor().kill_process(host, CrashKind::process, Unsynced::drawn,
                                        world.lifecycle_context());
      }
      break;
    case PermanentFault::isolated:
      cut_off({.from = faulty_mask, .to = other_nodes_mask, .both_ways = true});
      break;
    case PermanentFault::deaf: cut_off({.from = other_nodes_mask, .to = faulty_mask}); break;
    case PermanentFault::mute: cut_off({.from = faulty_mask, .to = other_nodes_mask}); break;
    case PermanentFault::frozen: host.paused = host.running; break;
    case PermanentFault::disk_full: host.set_disk_full(true); break;
    case PermanentFault::disk_stalled: host.stall_disk(world.now(), world.schedule()); break;
  }
}

void redirect_clients(World& world) {
  u32 avoided_node_mask = world.membership().non_member_mask(world.supervisor().hosts());
  if (world.healed()) {
    for (const NodeId id : world.nodes()) {
      avoided_node_mask |= world.has_permanent_fault(id) ? node_mask_of(id) : 0;
    }
  } else {
    // During the fault phase, clients also send requests to removed nodes.
    const u32 known_nodes = (2U << (world.members().highest().value - 1)) - 1;
    avoided_node_mask &= ~known_nodes;
  }
  world.clients().set_avoided_nodes(avoided_node_mask);
}

void minimize_latency(World& world) {
  world.links().minimize_latency();
  if (world.system().traits.has_client_latency) {
    world.clients().set_network(world.links().network().options());
  }
  for (Host& host : world.supervisor().hosts()) {
    DiskOptions disk = host.disk.options();
    disk.write_mean = disk.sync_mean = disk.read_mean = Duration{0};
    host.disk.set_options(disk);
  }
}

}  // namespace snowflk::sim
