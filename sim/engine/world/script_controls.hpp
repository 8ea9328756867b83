// Manual control of a world for scripts: crashes, partitions, single messages and disk operations.
//
// Events requested here run before all other pending events (`World::step_scripted()`).
#pragma once

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// The world must outlive this object.
class ScriptControls {
 public:
  explicit ScriptControls(World& world) : world_(world) {}

  // ---- Nodes ---------------------------------------------------------------------------------

  /// Kills the process of `id` or cuts its power. The node stays down until `restart()` unless
  /// `auto_restart` is set. `in_flight_lane_mask` is the bitmask of disk queues with an operation
  /// in flight.
  void crash(NodeId id, CrashKind kind, Unsynced unsynced = Unsynced::drawn,
             bool auto_restart = false, u8 in_flight_lane_mask = kAllLanes);
  /// Cuts the power of the machine. `kept` selects the unsynced data that survives
  /// (Disk::set_crash_outcome).
  void power_cut(NodeId id, std::string_view kept);
  /// Cuts the power of all machines.
  void power_cut(Unsynced unsynced = Unsynced::drawn, bool auto_restart = false);
  /// Starts a stopped node. With `bootstrap`, it accepts an empty data directory.
  void restart(NodeId id, bool bootstrap = false, bool uses_wrong_member_list = false);
  /// Kills node `id` if it is running, and sets the version that it runs from its next start.
  void upgrade(NodeId id, u16 version, u8 in_flight_lane_mask = kAllLanes);
  /// Disables automatic restarts until faults are healed.
  void disable_auto_restart() { world_.supervisor().disable_auto_restart(); }
  void pause(NodeId id);
  void resume(NodeId id);
  /// Arms a trigger that crashes the node at a named effect, such as a sync.
  void arm_crash_trigger(const CrashTrigger& trigger) {
    world_.supervisor().crash_triggers().arm(trigger);
  }
  void remove_trigger(const CrashTrigger& trigger) {
    world_.supervisor().crash_triggers().remove_trigger(trigger);
  }
  /// Direct access, for system-specific faults.
  Host& host(NodeId id) { return world_.host(id); }
  /// Injects a permanent fault, which healing does not end. REQUIRES: `fault` is not `none`.
  void fail_permanently(NodeId id, PermanentFault fault);

  // ---- Time ----------------------------------------------------------------------------------

  /// Suspends or resumes the timers of `id`. Suspended timers fire only through
  /// `fire_next_timer()`. Immediate wake-ups for pending work still happen, unless
  /// `includes_immediate_wakes` is set.
  void hold_timers(NodeId id, bool held, bool includes_immediate_wakes = false);
  /// Advances the clock of `id` to its next deadline and fires the timer. No-op if it is down.
  void fire_next_timer(NodeId id);
  /// Injects an input into node `id`. No-op if it is down.
  void inject_input(NodeId id, ScriptedInput input, LogIndex up_to = {});
  void set_drift(NodeId id, i64 ppm) { world_.host(id).set_drift(ppm, world_.schedule()); }
  /// Advances the monotonic and wall clocks of node `id`. REQUIRES: `delta` is not negative.
  void advance_clock(NodeId id, Duration delta);
  void jump_clock(NodeId id, Duration delta) {
    world_.host(id).jump_clock(delta, world_.schedule());
  }

  // ---- Links ---------------------------------------------------------------------------------

  void cut(NodeId from, NodeId to, LinkState state = LinkState::drop);
  /// Restores a directed link. Buffered messages are delivered in `order`.
  void heal_link(NodeId from, NodeId to, ReleaseOrder order = ReleaseOrder::drawn);
  /// Cuts `id` off from all other nodes and from clients.
  void isolate(NodeId id);
  /// Undoes isolate().
  void rejoin(NodeId id, ReleaseOrder order = ReleaseOrder::drawn);
  /// Opens all links, and lets all clients reach their nodes.
  void heal_all(ReleaseOrder order = ReleaseOrder::drawn);
  /// Partitions the nodes in the bitmask `side` (bit id - 1) from the rest.
  void split(u32 side);
  /// Creates a partial partition. Returns false if the cluster is too small for the topology.
  bool shape(NetworkShape shape, const NodeOrder& order);

  // ---- Messages and streams ------------------------------------------------------------------

  void hold_messages(const MessageFilter& filter) { world_.links().holds().hold(filter); }
  /// Removes a filter. Messages already held stay held until they are delivered or dropped.
  void stop_holding(const MessageFilter& filter) { world_.links().holds().release(filter); }
  void stop_holding_all() { world_.links().holds().release_all(); }
  /// Delivers all held messages that no longer match a filter.
  void deliver_released_messages();
  /// Delivers a held message. With `keep_copy`, a duplicate stays held under a new number. Only
  /// datagrams can be corrupted. REQUIRES: the message is held.
  void deliver(u64 held, bool keep_copy = false, const FrameCorruption& corruption = {});
  /// Discards a message. REQUIRES: the message is held.
  void drop(u64 held) { static_cast<void>(world_.links().holds().take(held)); }
  /// Puts peer connections under manual control: only crashes break them, and nodes learn of
  /// changes only through `notify_connection()`.
  void hold_streams(bool held) { world_.links().streams().hold(held, world_.schedule(), {}); }
  /// Notifies `id` that its connection to `peer` is up or down. Returns false if `id` is down or
  /// already knows, or if the connection cannot be established.
  bool notify_connection(NodeId id, NodeId peer, bool up);

  // ---- Clients -------------------------------------------------------------------------------

  /// Sends a client command to `id`, optionally pipelined after `pipelined_after` (see
  /// `Clients::send_scripted()`).
  OperationId propose(NodeId id, std::span<const std::string_view> words, Duration timeout,
                      std::optional<OperationId> pipelined_after = {});
  /// Times out `operation` and closes its connection. Returns false if it has already completed.
  bool give_up(OperationId operation);

  // ---- Disks ---------------------------------------------------------------------------------

  void hold_disk(NodeId id, bitcask::Lane lane, bool held);
  /// Completes the next operation of a suspended disk queue. REQUIRES: Disk::waiting(lane).
  void finish_disk(NodeId id, bitcask::Lane lane, std::optional<bitcask::DiskError> error = {});
  void hold_reads(NodeId id, bool held) { disk(id).hold_reads(held, world_.schedule()); }
  /// Completes a held read (`Disk::finish_held_read`). Returns false if there is no such read.
  bool finish_read(NodeId id, std::optional<bitcask::FileId> file, u64 offset,
                   u64 matches_to_skip) {
    return disk(id).finish_held_read(file, offset, matches_to_skip, world_.schedule());
  }
  /// Fails the next read of `file` at `offset`, or of any file if `file` is nullopt. If `bytes` is
  /// nonzero, causes a short read of at most that size instead.
  void fail_read(NodeId id, std::optional<bitcask::FileId> file, u64 offset, u64 bytes = 0) {
    disk(id).fail_read(file, offset, bytes);
  }
  /// The next operation of this kind fails.
  void fail_next(NodeId id, DiskActionKind action) { disk(id).fail_next(action); }
  /// Limits the disk's capacity so that `bytes` of free space remain.
  void limit_free_space(NodeId id, u64 bytes) {
    DiskOptions options = disk(id).options();
    options.capacity_bytes = disk(id).used_bytes() + bytes;
    disk(id).set_options(options);
  }
  void fill_disk(NodeId id, bool full);
  /// Flips a bit in the payload of log entry `index`. Returns false if that byte is not on disk.
  bool corrupt_entry(NodeId id, LogIndex index, u64 byte = 0);
  /// Flips a bit in a file. Returns false if the byte does not exist.
  bool corrupt_byte(NodeId id, bitcask::FileId file, u64 offset) {
    return disk(id).flip_bit_at(file, offset);
  }
  /// Injects a sector fault into the disk page of entry `index`. Misdirected I/O uses the page of
  /// entry `other`. Returns false if an entry is not on disk.
  bool inject_entry_fault(NodeId id, SectorFaultKind kind, LogIndex index, LogIndex other,
                          bool once = false);
  /// Replays a recorded sector fault. Returns false if the page does not exist.
  bool replay_page_fault(NodeId id, const SectorFaultInjected& recorded) {
    return disk(id).replay_sector_fault(recorded);
  }
  /// Deletes a file. Returns false if it does not exist. REQUIRES: the node is down.
  bool lose_file(NodeId id, bitcask::FileId file);
  /// Corrupts a file range. Returns false if it does not exist. REQUIRES: the node is down.
  bool damage_range(NodeId id, const RangeDamaged& range) { return disk(id).damage_range(range); }
  /// Erases the data directory. REQUIRES: the node is down.
  void wipe(NodeId id);
  /// Undoes sector faults and `lose_file()`, and restarts a node that may have seen them.
  void undo_transient_faults(NodeId id) { world_.host(id).heal_disk(world_.schedule()); }
  /// While `ignores` is set, syncs report success without making data durable.
  void set_ignores_syncs(NodeId id, bool ignores) { disk(id).set_ignores_syncs(ignores); }

 private:
  [[nodiscard]] Disk& disk(NodeId id) { return world_.host(id).disk; }
  /// Schedules `event` to run immediately, after earlier scripted events.
  void schedule_now(ScheduledEvent event);

  World& world_;
};

}  // namespace snowflk::sim
