// What a script does to a world by hand: crashes, cuts, messages and disk operations one by one.
//
// What is ordered here happens in the next events, before all else (World::step_ordered()).
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Borrows its world.
class ScriptControls {
 public:
  explicit ScriptControls(World& world) : world_(world) {}

  // ---- Nodes ---------------------------------------------------------------------------------

  /// Ends the process or the machine of `id`, if it is up. It stays down until restart(), unless
  /// `comes_back`. `under_way`: see Disk::leave_under_way().
  void crash(NodeId id, CrashKind kind, Unsynced unsynced = Unsynced::drawn,
             bool comes_back = false, u8 under_way = kAllLanes);
  /// Cuts the power of the machine; `kept` says what is left of unsynced data (Disk::choose).
  void power_cut(NodeId id, std::string_view kept);
  /// Cuts the power of all machines.
  void power_cut(Unsynced unsynced = Unsynced::drawn, bool comes_back = false);
  /// No effect on a node that is up. `bootstrap`: an empty directory is no error.
  void restart(NodeId id, bool bootstrap = false, bool wrong_members = false);
  /// Ends the process of `id`, if it runs. The node has `version` from its next start on.
  void upgrade(NodeId id, i64 version, u8 under_way = kAllLanes);
  /// From now on, only the script and the healing start nodes.
  void dismiss_supervisor() { world_.lives().dismiss_supervisor(); }
  void pause(NodeId id);
  void resume(NodeId id);
  /// The node crashes at a named effect, and does not come back by itself.
  void arm_trap(const Trap& trap) { world_.lives().traps().arm(trap); }
  void take_away(const Trap& trap) { world_.lives().traps().take_away(trap); }
  /// For the faults that only one system has.
  Host& host(NodeId id) { return world_.host(id); }
  /// `id` stays in `fault` from now on, also when the others are healed. REQUIRES: `fault` is not
  /// none.
  void leave_out(NodeId id, LastingFault fault);

  // ---- Time ----------------------------------------------------------------------------------

  /// While held, a deadline of `id` passes only by pass_deadline(). A node that asks to be woken
  /// at once is woken all the same, unless `with_work`.
  void hold_timers(NodeId id, bool held, bool with_work = false);
  /// The clock of `id` jumps to its deadline, which passes. No effect on a node that is down.
  void pass_deadline(NodeId id);
  /// `id` gets this input. No effect on a node that is down.
  void give(NodeId id, ScriptedInput input, LogIndex up_to = {});
  void set_drift(NodeId id, i64 ppm) { world_.host(id).set_drift(ppm, world_.schedule()); }
  /// Both clocks of `id` go forward by `by`. REQUIRES: by >= 0.
  void advance_clock(NodeId id, Duration by);
  void jump_clock(NodeId id, Duration by) { world_.host(id).jump_clock(by, world_.schedule()); }

  // ---- Links ---------------------------------------------------------------------------------

  void cut(NodeId from, NodeId to, LinkState state = LinkState::drop);
  /// What a jam held arrives in this order.
  void mend(NodeId from, NodeId to, ReleaseOrder order = ReleaseOrder::drawn);
  /// Cuts `id` off from all other nodes and from clients.
  void isolate(NodeId id);
  /// Undoes isolate().
  void rejoin(NodeId id, ReleaseOrder order = ReleaseOrder::drawn);
  /// Opens all links, and lets all clients reach their nodes.
  void mend_all(ReleaseOrder order = ReleaseOrder::drawn);
  /// The nodes of `side` (bit id - 1) reach only each other, and so do the others.
  void split(u32 side);
  /// False: the cluster is too small for that shape.
  bool shape(NetworkShape shape, const NodeOrder& order);

  // ---- Messages and streams ------------------------------------------------------------------

  void hold_messages(const MessageFilter& filter) { world_.links().holds().hold(filter); }
  /// What is held already stays held until it is delivered or dropped.
  void stop_holding(const MessageFilter& filter) { world_.links().holds().release(filter); }
  void stop_holding_all() { world_.links().holds().release_all(); }
  /// Delivers the messages that wait though nothing holds messages like them any more.
  void deliver_unheld();
  /// The held message arrives; with `keep_copy`, a copy stays held under a new number. Only
  /// datagrams can be spoiled. REQUIRES: it is held.
  void deliver(u64 held, bool keep_copy = false, const Spoiling& spoiling = {});
  /// REQUIRES: it is held.
  void drop(u64 held) { static_cast<void>(world_.links().holds().take(held)); }
  /// While held, streams come up and break only by crashes, and their ends hear of it only by
  /// hear_stream().
  void hold_streams(bool held) { world_.links().streams().hold(held, world_.schedule(), {}); }
  /// `id` hears that its stream with `peer` is up, or that it broke. False: `id` is down or knows
  /// it already, or the stream cannot come up.
  bool hear_stream(NodeId id, NodeId peer, bool up);

  // ---- Clients -------------------------------------------------------------------------------

  /// `behind`: see Clients::ask().
  OperationId propose(NodeId id, std::span<const std::string_view> words, Duration timeout,
                      std::optional<OperationId> behind = {});
  /// The client stops waiting for `operation` and closes its connection. False: it has its answer.
  bool give_up(OperationId operation);

  // ---- Disks ---------------------------------------------------------------------------------

  void hold_disk(NodeId id, bitcask::Lane lane, bool held);
  /// The operation that waits on a held lane is done. REQUIRES: Disk::waiting(lane).
  void finish_disk(NodeId id, bitcask::Lane lane, std::optional<bitcask::DiskError> error = {});
  void hold_reads(NodeId id, bool held) { disk(id).hold_reads(held, world_.schedule()); }
  /// A held read is done (Disk::finish_held_read). False: no such read waits.
  bool finish_read(NodeId id, std::optional<bitcask::FileId> file, u64 offset, u64 older) {
    return disk(id).finish_held_read(file, offset, older, world_.schedule());
  }
  /// The next read of `file` from `offset` fails; without a file, the next read of any. If `bytes`
  /// is not 0, the read does not fail, but returns at most that many bytes.
  void fail_read(NodeId id, std::optional<bitcask::FileId> file, u64 offset, u64 bytes = 0) {
    disk(id).fail_read(file, offset, bytes);
  }
  /// The next operation of this kind fails.
  void fail_next(NodeId id, DiskActionKind action) { disk(id).fail_next(action); }
  /// From now on the disk holds only so many bytes more than it does.
  void leave_room(NodeId id, u64 bytes) {
    DiskOptions options = disk(id).options();
    options.capacity_bytes = disk(id).used_bytes() + bytes;
    disk(id).set_options(options);
  }
  void fill_disk(NodeId id, bool full);
  /// Flips a bit of the payload of the durable entry at `index`. False: that byte is not on disk.
  bool rot_entry(NodeId id, LogIndex index, u64 byte = 0);
  /// Flips a bit of a file. False: there is no such byte.
  bool rot_byte(NodeId id, bitcask::FileId file, u64 offset) {
    return disk(id).rot_at(file, offset);
  }
  /// The page of the entry cannot be read, is stale, or is mistaken for that of `other`. False:
  /// there is no such entry on disk.
  bool blemish_entry(NodeId id, SectorFaultKind kind, LogIndex index, LogIndex other,
                     bool once = false);
  /// Repeats on this disk the blemish that `told` describes. False: there is no such page.
  bool blemish_place(NodeId id, const DiskBlemished& told) { return disk(id).blemish_like(told); }
  /// False: there is no such file. REQUIRES: the node is down.
  bool lose_file(NodeId id, bitcask::FileId file);
  /// False: there is no such byte. REQUIRES: the node is down.
  bool damage_range(NodeId id, const RangeDamaged& range) { return disk(id).damage_range(range); }
  /// REQUIRES: the node is down.
  void wipe(NodeId id);
  /// Undoes blemishes and lose_file(); a node that refused its disk for them starts again.
  void lift_faults(NodeId id) { world_.host(id).mend_disk(world_.schedule()); }
  /// From now on, syncs report success and make nothing durable; or they are honest again.
  void set_lying(NodeId id, bool lies) { disk(id).set_lying(lies); }

 private:
  [[nodiscard]] Disk& disk(NodeId id) { return world_.host(id).disk; }
  /// Schedules `pending` as the next event, after those that were ordered before.
  void order(Pending pending);

  World& world_;
};

}  // namespace snowflk::sim
