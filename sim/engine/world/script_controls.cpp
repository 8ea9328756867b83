#include "sim/engine/world/script_controls.hpp"

namespace snowflk::sim {
namespace {

/// The disk location of a payload byte, or nullopt if it does not exist or is not durable.
std::optional<FileLocation> payload_location(const ReplicaState& node, LogIndex index, u64 byte) {
  const raft::Raft* raft = node.raft();
  if (raft == nullptr || index < raft->log().first_index()) return std::nullopt;
  if (index > node.durable_index()) return std::nullopt;
  if (byte >= raft->log().entry(index).size) return std::nullopt;
  auto location_on_disk = node.locate(index);
  if (location_on_disk) location_on_disk->offset += byte;
  return location_on_disk;
}

}  // namespace

void ScriptControls::schedule_now(ScheduledEvent event) {
  event.at = world_.now();
  world_.schedule().push_immediate(event);
}

// ---- Nodes ----------------------------------------------------------------------------------

void ScriptControls::crash(NodeId id, CrashKind kind, Unsynced unsynced, bool auto_restart,
                           u8 in_flight_lane_mask) {
  const Host& host = world_.host(id);
  if (!host.running && kind == CrashKind::process) return;
  host.schedule_crash({.kind = kind,
                       .unsynced = unsynced,
                       .auto_restart = auto_restart,
                       .in_flight_lane_mask = in_flight_lane_mask},
                      world_.schedule());
}

void ScriptControls::power_cut(NodeId id, std::string_view kept) {
  disk(id).set_crash_outcome(kept);
  crash(id, CrashKind::machine, Unsynced::chosen);
}

void ScriptControls::power_cut(Unsynced unsynced, bool auto_restart) {
  for (const NodeId id : world_.nodes()) crash(id, CrashKind::machine, unsynced, auto_restart);
}

void ScriptControls::restart(NodeId id, bool bootstrap, bool uses_wrong_member_list) {
  Host& host = world_.host(id);
  if (host.running) return;
  host.starts_with_bootstrap = bootstrap;
  host.has_wrong_member_list = uses_wrong_member_list;
  schedule_now({.node = id.value, .incarnation = host.starts, .kind = EventKind::boot});
}

void ScriptControls::upgrade(NodeId id, u16 version, u8 in_flight_lane_mask) {
  const ScheduledCrash crash{
      .auto_restart = false, .in_flight_lane_mask = in_flight_lane_mask, .version = version};
  schedule_now({.argument = crash.packed(), .node = id.value, .kind = EventKind::crash});
}

void ScriptControls::pause(NodeId id) {
  if (world_.is_up(id)) world_.host(id).paused = true;
}

void ScriptControls::resume(NodeId id) {
  if (world_.is_paused(id)) world_.host(id).resume(world_.schedule());
}

void ScriptControls::fail_permanently(NodeId id, PermanentFault fault) {
  SNOWFLK_ASSERT(fault != PermanentFault::none);
  schedule_now(
      {.argument = static_cast<u64>(fault), .node = id.value, .kind = EventKind::fail_permanently});
}

// ---- Time -----------------------------------------------------------------------------------

void ScriptControls::hold_timers(NodeId id, bool held, bool includes_immediate_wakes) {
  Host& host = world_.host(id);
  host.timers_held = held;
  host.immediate_wakes_held =
      held && (includes_immediate_wakes || !host.node->traits().yields_between_tasks);
  host.wake_at = kEndOfTime;
  if (host.running) host.set_deadline(host.deadline, world_.schedule());
}

void ScriptControls::fire_next_timer(NodeId id) {
  Host& host = world_.host(id);
  if (!host.running || host.deadline == kNever) return;
  const Instant clock_reading = host.clock.monotonic(world_.now());
  if (clock_reading < host.deadline) {
    host.skip_time(world_.now(), host.deadline - clock_reading);
  }
  inject_input(id, ScriptedInput::deadline);
}

void ScriptControls::advance_clock(NodeId id, Duration delta) {
  Host& host = world_.host(id);
  host.skip_time(world_.now(), delta);
  host.set_drift(host.clock.drift_ppm(), world_.schedule());  // Reschedules the wake-up.
}

void ScriptControls::inject_input(NodeId id, ScriptedInput input, LogIndex up_to) {
  const Host& host = world_.host(id);
  if (!host.running) return;
  schedule_now({.argument = up_to.value << 8 | static_cast<u64>(input),
                .node = id.value,
                .incarnation = host.starts,
                .kind = EventKind::scripted_input});
}

// ---- Links ----------------------------------------------------------------------------------

void ScriptControls::cut(NodeId from, NodeId to, LinkState state) {
  world_.links().cut(Cut{.from = node_mask_of(from), .to = node_mask_of(to), .state = state},
                     world_.event_context());
}

void ScriptControls::heal_link(NodeId from, NodeId to, ReleaseOrder order) {
  world_.links().heal_link(from, to, order, world_.event_context());
}

void ScriptControls::isolate(NodeId id) {
  split(node_mask_of(id));
  world_.host(id).cut_clients(true, world_.schedule());
}

void ScriptControls::rejoin(NodeId id, ReleaseOrder order) {
  world_.links().heal_node(id, order, world_.event_context());
  if (world_.host(id).clients_partitioned) world_.host(id).cut_clients(false, world_.schedule());
}

void ScriptControls::split(u32 side) {
  const u32 all = (1U << world_.size()) - 1;
  world_.links().cut(Cut{.from = side & all, .to = all & ~side, .both_ways = true},
                     world_.event_context());
}

bool ScriptControls::shape(NetworkShape shape, const NodeOrder& order) {
  const std::vector<Cut> cuts = cuts_of(shape, order);
  if (cuts.empty()) return false;
  world_.links().cut(cuts, world_.event_context());
  return true;
}

void ScriptControls::heal_all(ReleaseOrder order) {
  world_.links().heal_all(order, world_.event_context());
  for (Host& host : world_.supervisor().hosts()) {
    if (host.clients_partitioned) host.cut_clients(false, world_.schedule());
  }
}

// ---- Messages and streams -------------------------------------------------------------------

void ScriptControls::deliver(u64 held, bool keep_copy, const FrameCorruption& corruption) {
  world_.links().deliver_held(held, keep_copy, corruption, world_.schedule());
}

bool ScriptControls::notify_connection(NodeId id, NodeId peer, bool up) {
  if (!world_.is_up(id)) return false;
  if (world_.cosimulation() != nullptr) {
    world_.cosimulation()->reset_connections(id, peer);
    return true;
  }
  const bool can_connect = world_.can_connect(id, peer);
  return world_.links().streams().notify_now(id, peer, up, can_connect, world_.schedule(), {});
}

// ---- Clients --------------------------------------------------------------------------------

OperationId ScriptControls::propose(NodeId id, std::span<const std::string_view> words,
                                    Duration timeout, std::optional<OperationId> pipelined_after) {
  return world_.clients().send_scripted(id, words, timeout, world_.schedule(), {}, pipelined_after);
}

void ScriptControls::deliver_released_messages() {
  std::vector<u64> releasable_messages;
  for (const HeldMessage& message : world_.links().holds().messages()) {
    if (!world_.links().holds().matches(message.from, message.to, message.bytes)) {
      releasable_messages.push_back(message.number);
    }
  }
  for (const u64 number : releasable_messages) deliver(number);
}

bool ScriptControls::give_up(OperationId operation) {
  if (world_.history().operation(operation).outcome != Outcome::pending) return false;
  schedule_now({.argument = operation.value, .kind = EventKind::client_timeout});
  return true;
}

// ---- Disks ----------------------------------------------------------------------------------

void ScriptControls::hold_disk(NodeId id, bitcask::Lane lane, bool held) {
  disk(id).hold(lane, held, world_.schedule(), world_.host(id).starts);
}

void ScriptControls::finish_disk(NodeId id, bitcask::Lane lane,
                                 std::optional<bitcask::DiskError> error) {
  disk(id).finish_held_operation(lane, error, world_.schedule(), world_.host(id).starts);
}

void ScriptControls::fill_disk(NodeId id, bool full) {
  if (world_.host(id).permanent_fault != PermanentFault::disk_full) disk(id).set_full(full);
}

bool ScriptControls::corrupt_entry(NodeId id, LogIndex index, u64 byte) {
  const auto location = payload_location(world_.host(id).replica(), index, byte);
  return location && disk(id).flip_bit_at(location->file, location->offset);
}

bool ScriptControls::inject_entry_fault(NodeId id, SectorFaultKind kind, LogIndex index,
                                        LogIndex other, bool once) {
  const auto location = payload_location(world_.host(id).replica(), index, 0);
  if (!location) return false;
  if (kind == SectorFaultKind::misdirected_read || kind == SectorFaultKind::misdirected_write) {
    const auto other_location = payload_location(world_.host(id).replica(), other, 0);
    return other_location && disk(id).misdirect(kind, location->file, location->offset,
                                                other_location->file, other_location->offset);
  }
  constexpr u8 kWholePage = 0xff;
  return disk(id)
      .inject_sector_fault_at(kind, location->file, location->offset, kWholePage, once)
      .has_value();
}

bool ScriptControls::lose_file(NodeId id, bitcask::FileId file) {
  SNOWFLK_ASSERT(!world_.is_up(id));
  return disk(id).lose_file(file);
}

void ScriptControls::wipe(NodeId id) {
  SNOWFLK_ASSERT(!world_.is_up(id));
  static_cast<void>(disk(id).wipe());
  world_.host(id).wiped = true;
  world_.host(id).lost_state_before_rejoin = true;
  world_.host(id).rejected_directory = false;  // The directory that it rejected is gone.
}

}  // namespace snowflk::sim
