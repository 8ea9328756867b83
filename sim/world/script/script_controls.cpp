#include "sim/world/script/script_controls.hpp"

namespace snowflk::sim {
namespace {

/// Where that byte of the payload lies; nothing: it is not durable, or there is none.
std::optional<bitcask::RecordLocation> place_of(const node::Node& node, LogIndex index, u64 byte) {
  const bitcask::Store& store = node.store();
  const raft::Raft* raft = node.raft();
  if (raft == nullptr || index < raft->log().first_index()) return std::nullopt;
  if (index > store.durable_index()) return std::nullopt;
  if (byte >= raft->log().entry(index).size) return std::nullopt;
  bitcask::RecordLocation place = store.record_location(index, 0, 1);
  place.offset += byte;
  return place;
}

bitcask::FileId file_of(const bitcask::RecordLocation& place) {
  return {bitcask::FileKind::segment, place.segment};
}

}  // namespace

void ScriptControls::order(Pending pending) {
  pending.at = world_.now();
  world_.schedule_.push_first(pending);
}

// ---- Nodes ----------------------------------------------------------------------------------

void ScriptControls::crash(NodeId id, CrashKind kind, Unsynced unsynced, bool comes_back,
                           u8 under_way) {
  const Host& at = world_.host(id);
  if (!at.running && kind == CrashKind::process) return;
  const OrderedCrash crash{
      .kind = kind, .unsynced = unsynced, .comes_back = comes_back, .under_way = under_way};
  order({.argument = crash.packed(),
         .node = id.value,
         .incarnation = at.running ? at.starts : 0,
         .kind = EventKind::crash});
}

void ScriptControls::power_cut(NodeId id, std::string_view kept) {
  disk(id).choose(kept);
  crash(id, CrashKind::machine, Unsynced::chosen);
}

void ScriptControls::power_cut(Unsynced unsynced, bool comes_back) {
  for (const NodeId id : world_.nodes()) crash(id, CrashKind::machine, unsynced, comes_back);
}

void ScriptControls::restart(NodeId id, bool bootstrap, bool wrong_members) {
  Host& at = world_.place(id);
  if (at.running) return;
  at.bootstraps = bootstrap;
  at.misled = wrong_members;
  order({.node = id.value, .incarnation = at.starts, .kind = EventKind::boot});
}

void ScriptControls::upgrade(NodeId id, i64 version, u8 under_way) {
  const OrderedCrash crash{.comes_back = false, .under_way = under_way, .version = version};
  order({.argument = crash.packed(), .node = id.value, .kind = EventKind::crash});
}

void ScriptControls::pause(NodeId id) {
  if (world_.is_up(id)) world_.place(id).paused = true;
}

void ScriptControls::resume(NodeId id) {
  if (world_.is_paused(id)) world_.resume(world_.place(id));
}

void ScriptControls::leave_out(NodeId id, LastingFault fault) {
  SNOWFLK_ASSERT(fault != LastingFault::none);
  order({.argument = static_cast<u64>(fault), .node = id.value, .kind = EventKind::leave_out});
}

// ---- Time -----------------------------------------------------------------------------------

void ScriptControls::hold_timers(NodeId id, bool held) {
  Host& at = world_.place(id);
  at.timers_held = held;
  at.wake_at = kEndOfTime;
  if (!held && at.running) world_.set_deadline(at, at.deadline);
}

void ScriptControls::pass_deadline(NodeId id) {
  Host& at = world_.place(id);
  if (!at.running || at.deadline == kNever) return;
  const Instant shows = at.clock.monotonic(world_.now());
  if (shows < at.deadline) at.clock.advance(world_.now(), at.deadline - shows);
  give(id, ScriptedInput::deadline);
}

void ScriptControls::advance_clock(NodeId id, Duration by) {
  Host& at = world_.place(id);
  at.clock.advance(world_.now(), by);
  world_.set_drift(at, at.clock.drift_ppm());  // The deadline comes sooner now.
}

void ScriptControls::give(NodeId id, ScriptedInput input) {
  const Host& at = world_.host(id);
  if (!at.running) return;
  order({.argument = static_cast<u64>(input),
         .node = id.value,
         .incarnation = at.starts,
         .kind = EventKind::scripted_input});
}

// ---- Links ----------------------------------------------------------------------------------

void ScriptControls::cut(NodeId from, NodeId to, LinkState state) {
  world_.cuts_.add(Cut{.from = set_of(from), .to = set_of(to), .state = state});
  world_.set_links();
}

void ScriptControls::mend(NodeId from, NodeId to, ReleaseOrder order) {
  world_.cuts_.open(from, to);
  world_.set_links(order);
}

void ScriptControls::isolate(NodeId id) {
  split(set_of(id));
  world_.cut_clients(world_.place(id), true);
}

void ScriptControls::rejoin(NodeId id, ReleaseOrder order) {
  for (const NodeId other : world_.nodes()) {
    if (other == id) continue;
    world_.cuts_.open(id, other);
    world_.cuts_.open(other, id);
  }
  world_.set_links(order);
  if (world_.host(id).clients_cut) world_.cut_clients(world_.place(id), false);
}

void ScriptControls::split(u32 side) {
  const u32 all = (1U << world_.size()) - 1;
  world_.cuts_.add(Cut{.from = side & all, .to = all & ~side, .both_ways = true});
  world_.set_links();
}

bool ScriptControls::shape(NetworkShape shape, const NodeOrder& order) {
  const std::vector<Cut> cuts = cuts_of(shape, order);
  if (cuts.empty()) return false;
  world_.cuts_.add(cuts);
  world_.set_links();
  return true;
}

void ScriptControls::mend_all(ReleaseOrder order) {
  world_.cuts_.clear();
  world_.set_links(order);
  for (Host& at : world_.hosts_) {
    if (at.clients_cut) world_.cut_clients(at, false);
  }
}

// ---- Messages and streams -------------------------------------------------------------------

void ScriptControls::deliver(u64 held, bool keep_copy, const Spoiling& spoiling) {
  HeldMessage message = world_.holds_.take(held);
  if (message.channel == node::Channel::datagram) {
    world_.network_.send_exactly(message.from, message.to, message.bytes, world_.schedule_,
                                 message.cause, spoiling);
  } else {
    world_.streams_.send_exactly(message.from, message.to, message.epoch, message.bytes,
                                 world_.schedule_, message.cause);
  }
  if (keep_copy) world_.holds_.keep_again(std::move(message));
}

bool ScriptControls::hear_stream(NodeId id, NodeId peer, bool up) {
  if (!world_.is_up(id)) return false;
  return world_.streams_.hear(id, peer, up, world_.can_connect(id, peer), world_.schedule_, {});
}

// ---- Clients --------------------------------------------------------------------------------

OperationId ScriptControls::propose(NodeId id, std::span<const std::string_view> words,
                                    Duration timeout) {
  return world_.clients_.ask(id, words, timeout, world_.schedule_, {});
}

void ScriptControls::deliver_unheld() {
  std::vector<u64> free;
  for (const HeldMessage& message : world_.holds_.messages()) {
    if (!world_.holds_.matches(message.from, message.to, message.bytes)) {
      free.push_back(message.number);
    }
  }
  for (const u64 number : free) deliver(number);
}

bool ScriptControls::give_up(OperationId operation) {
  if (world_.history().operation(operation).outcome != Outcome::pending) return false;
  order({.argument = operation.value, .kind = EventKind::client_patience});
  return true;
}

// ---- Disks ----------------------------------------------------------------------------------

void ScriptControls::hold_disk(NodeId id, bitcask::Lane lane, bool held) {
  disk(id).hold(lane, held, world_.schedule_, world_.host(id).starts);
}

void ScriptControls::finish_disk(NodeId id, bitcask::Lane lane,
                                 std::optional<bitcask::DiskError> error) {
  disk(id).finish_held(lane, error, world_.schedule_, world_.host(id).starts);
}

void ScriptControls::fill_disk(NodeId id, bool full) {
  if (world_.host(id).lasting != LastingFault::disk_full) disk(id).set_full(full);
}

bool ScriptControls::rot_entry(NodeId id, LogIndex index, u64 byte) {
  const auto here = place_of(world_.node(id), index, byte);
  return here && disk(id).rot_at(file_of(*here), here->offset);
}

bool ScriptControls::blemish_entry(NodeId id, SectorFaultKind kind, LogIndex index, LogIndex other,
                                   bool once) {
  const auto here = place_of(world_.node(id), index, 0);
  if (!here) return false;
  if (kind == SectorFaultKind::misdirected_read || kind == SectorFaultKind::misdirected_write) {
    const auto there = place_of(world_.node(id), other, 0);
    return there &&
           disk(id).misdirect(kind, file_of(*here), here->offset, file_of(*there), there->offset);
  }
  constexpr u8 kWholePage = 0xff;
  return disk(id).blemish_at(kind, file_of(*here), here->offset, kWholePage, once).has_value();
}

bool ScriptControls::lose_file(NodeId id, bitcask::FileId file) {
  SNOWFLK_ASSERT(!world_.is_up(id));
  return disk(id).lose_file(file);
}

void ScriptControls::wipe(NodeId id) {
  SNOWFLK_ASSERT(!world_.is_up(id));
  static_cast<void>(disk(id).wipe());
  world_.place(id).wiped = true;
  world_.place(id).forgot = true;
  world_.place(id).given_up = false;  // It refused the directory that is gone.
}

}  // namespace snowflk::sim
