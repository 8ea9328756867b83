#include "sim/world/faults/fault_injector.hpp"

#include <algorithm>

#include "sim/world/faults/claimed_faults.hpp"
#include "sim/world/faults/coup.hpp"
#include "sim/world/faults/lost_vote.hpp"
#include "sim/world/faults/operator.hpp"
#include "sim/world/faults/swizzle.hpp"

namespace snowflk::sim {

bool FaultInjector::begin(const Pending& pending, StepRecord& record) {
  const bool is_store = store_of(world_.options()) != nullptr;
  const NodeId leader = is_store ? world_.clients().last_server() : world_.leader();
  auto fault = world_.faults().draw(pending.argument, leader, world_.schedule());
  if (!fault || !fit_to_claims(world_, *fault)) return false;
  if (world_.faults().is_scripted()) {
    const NodeId highest = world_.members().highest();
    const u32 added = 2 * set_of(highest) - 1;
    fault->side &= added;
    if (fault->node > highest || fault->side == added) return false;
  }
  if (row_of(fault->kind).hits == Hits::damaged_node && !may_be_damaged(world_)) return false;
  record.node = {};
  if (fault->is_aimed) world_.faults().count(FaultClass::aimed);
  if (!begin(*fault, record)) return false;
  world_.faults().count(fault->kind);
  record.aimed = fault->is_aimed;
  return true;
}

bool FaultInjector::begin(const Fault& fault, StepRecord& record) {
  switch (fault.kind) {
    case FaultClass::process_crash: return crash(fault, CrashKind::process, record);
    case FaultClass::machine_crash: return crash(fault, CrashKind::machine, record);
    case FaultClass::power_cut: return cut_power(record);
    case FaultClass::pause: return pause(fault, record);
    case FaultClass::partition: return split(fault, record);
    case FaultClass::one_way:
    case FaultClass::jam: return cut_links(fault, record);
    case FaultClass::client_cut: return cut_off_clients(fault, record);
    case FaultClass::reset: return reset_streams(fault, record);
    case FaultClass::clock_jump: return jump_clock(fault, record);
    case FaultClass::stall: return stall(fault, record);
    case FaultClass::disk_full: return fill_disk(fault, record);
    case FaultClass::rot: return rot(fault, record);
    case FaultClass::shape: return shape_network(fault, record);
    case FaultClass::drift_change: return change_drift(fault, record);
    case FaultClass::bad_sector: return blemish(fault, SectorFaultKind::bad_sector, record);
    case FaultClass::stale_read: return blemish(fault, SectorFaultKind::stale_read, record);
    case FaultClass::misdirected_read:
      return blemish(fault, SectorFaultKind::misdirected_read, record);
    case FaultClass::misdirected_write:
      return blemish(fault, SectorFaultKind::misdirected_write, record);
    case FaultClass::lost_file: return lose_file(fault, record);
    case FaultClass::damaged_range: return damage_range(fault, record);
    case FaultClass::wipe: return wipe(fault, record);
    case FaultClass::relapse: return relapse(fault, record);
    case FaultClass::upgrade: return upgrade(fault, record);
    case FaultClass::kind_loss: return lose_one_kind(fault, record);
    case FaultClass::stop: return stop(fault, record);
    case FaultClass::roll_back: return use_older_copy(fault, record);
    case FaultClass::diverge: return plant_divergence(fault, record);
    // These only prepare later events, and are counted when those happen.
    case FaultClass::effect_crash: return arm_trap(fault);
    case FaultClass::swizzle: Swizzle{world_}.begin(fault); return false;
    case FaultClass::coup: Coup::begin(world_, fault); return false;
    case FaultClass::lost_vote: LostVote{world_}.arm_trap(fault); return false;
    case FaultClass::mistake: order_by_mistake(fault); return false;
    case FaultClass::lane_stall: return stall_lane(fault, record);
    case FaultClass::io_error: order_error(fault); return false;
    case FaultClass::command: Operator{world_}.give_command(fault.node); return false;
    case FaultClass::change: Operator{world_}.change_members(fault.node); return false;
    case FaultClass::transfer: Operator{world_}.transfer(fault.node); return false;
    case FaultClass::aimed: world_.aim().load(); return false;
  }
  return false;
}

bool FaultInjector::go_on(const Pending& pending, StepRecord& record) {
  if (world_.healed()) return false;  // healing ended the fault
  const OngoingFault ongoing = world_.ongoing().at(pending.argument);
  record.node = {};
  return ongoing.begins ? go_on(ongoing, pending.argument, record) : end(ongoing, record);
}

bool FaultInjector::go_on(const OngoingFault& ongoing, u64 place, StepRecord& record) {
  const Fault& fault = ongoing.fault;
  if (fault.kind == FaultClass::coup) return Coup{world_, ongoing, place}.go_on(record);
  if (fault.kind == FaultClass::relapse) return relapse(fault, record);
  if (fault.kind == FaultClass::wipe) return replace(fault);
  if (fault.kind == FaultClass::lost_vote) return LostVote{world_}.lose_copy(fault, record);
  SNOWFLK_ASSERT(fault.kind == FaultClass::swizzle);
  Swizzle{world_}.cut_off(ongoing, record);
  return true;
}

bool FaultInjector::end(const OngoingFault& ended, StepRecord& record) {
  const Fault& fault = ended.fault;
  if (ended.cut != 0) world_.links().mend(ended.cut, world_.present());
  if (fault.kind == FaultClass::swizzle) {
    record.what = Swizzled{.node = fault.node, .jammed = fault.jams, .over = true};
  } else if (fault.kind == FaultClass::shape) {
    record.what = ClusterShaped{.shape = fault.shape, .node = fault.node, .over = true};
  } else if (fault.kind == FaultClass::kind_loss) {
    record.what =
        KindLost{.from = fault.node, .to = fault.other, .message = fault.message, .over = true};
  } else if (fault.kind == FaultClass::client_cut) {
    hit(fault, record).cut_clients(false, world_.schedule());
    record.what = ClientsCut{.over = true};
  } else if (fault.kind == FaultClass::disk_full) {
    hit(fault, record).set_disk_full(false);
    record.what = DiskFilled{.over = true};
  } else if (fault.kind == FaultClass::stall) {
    hit(fault, record);
    record.what = DiskStalled{.over = true};
  } else {
    SNOWFLK_ASSERT(ended.cut != 0);
    record.what = LinksChanged{.from = fault.node,
                               .to = fault.other,
                               .open = true,
                               .jammed = fault.kind == FaultClass::jam,
                               .both_ways = fault.kind == FaultClass::partition};
  }
  return true;
}

Host& FaultInjector::hit(const Fault& fault, StepRecord& record) {
  record.node = fault.node;
  return world_.host(fault.node);
}

// ---- Links ----------------------------------------------------------------------------------

u32 FaultInjector::end_of(NodeId node) const {
  return node.nobody() ? (1U << world_.size()) - 1 : set_of(node);
}

bool FaultInjector::split(const Fault& fault, StepRecord& record) {
  const u32 all = (1U << world_.size()) - 1;
  if (fault.side == 0 || fault.side == all) return false;  // that splits nothing
  record.what = ClusterSplit{.side = fault.side};
  const Cut cut{.from = fault.side, .to = all & ~fault.side, .both_ways = true};
  world_.ongoing().add_cuts(fault, {&cut, 1}, world_.links(), world_.present());
  return true;
}

bool FaultInjector::cut_links(const Fault& fault, StepRecord& record) {
  const bool jams = fault.kind == FaultClass::jam;
  record.what = LinksChanged{.from = fault.node, .to = fault.other, .jammed = jams};
  const Cut cut{.from = end_of(fault.node),
                .to = end_of(fault.other),
                .state = jams ? LinkState::jam : LinkState::drop};
  world_.ongoing().add_cuts(fault, {&cut, 1}, world_.links(), world_.present());
  return true;
}

bool FaultInjector::lose_one_kind(const Fault& fault, StepRecord& record) {
  record.what = KindLost{.from = fault.node, .to = fault.other, .message = fault.message};
  const Cut cut{.from = end_of(fault.node), .to = end_of(fault.other), .only = fault.message};
  world_.ongoing().add_cuts(fault, {&cut, 1}, world_.links(), world_.present());
  return true;
}

bool FaultInjector::shape_network(const Fault& fault, StepRecord& record) {
  const std::vector<Cut> cuts = cuts_of(fault.shape, fault.order);
  if (cuts.empty()) return false;
  record.what = ClusterShaped{.shape = fault.shape, .node = fault.node};
  world_.ongoing().add_cuts(fault, cuts, world_.links(), world_.present());
  return true;
}

// Resets the stream between two peers. If both draws named the same node, a client's connection is
// reset instead.
bool FaultInjector::reset_streams(const Fault& fault, StepRecord& record) {
  if (fault.node != fault.other) {
    if (!world_.links().streams().stands(fault.node, fault.other)) return false;
    world_.links().streams().break_pair(fault.node, fault.other, BreakKind::reset,
                                        world_.schedule(), world_.current());
    record.what = StreamReset{.first = fault.node, .second = fault.other};
    return true;
  }
  Prng& prng = world_.faults().place_stream(FaultClass::reset);
  const u64 connection = world_.clients().any_connection(prng);
  if (connection == 0) return false;
  record.what = StreamReset{.first = world_.clients().node_of(connection), .second = {}};
  world_.clients().reset(connection, world_.schedule(), world_.current());
  return true;
}

bool FaultInjector::cut_off_clients(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (at.clients_cut) return false;
  at.cut_clients(true, world_.schedule());
  record.what = ClientsCut{};
  world_.ongoing().add({.fault = fault}, fault.length, world_.present());
  return true;
}

// ---- Processes ------------------------------------------------------------------------------

void FaultInjector::end_incarnation(Host& at, CrashKind kind, StepRecord& record) {
  record.stopped = true;
  world_.lives().end(at, kind, Unsynced::drawn, world_.surroundings());
  world_.lives().boot_later(at, world_.surroundings());
}

bool FaultInjector::crash(const Fault& fault, CrashKind kind, StepRecord& record) {
  Host& at = hit(fault, record);
  if (!at.running || !may_crash(world_, at.id)) return false;
  record.what = NodeCrashed{.kind = kind};
  end_incarnation(at, kind, record);
  return true;
}

bool FaultInjector::cut_power(StepRecord& record) {
  record.what = PowerCut{};
  for (const Host& at : world_.lives().hosts()) {
    world_.schedule().push_first(Pending{.at = world_.now(),
                                         .cause = world_.current(),
                                         .argument = static_cast<u64>(CrashKind::machine),
                                         .node = at.id.value,
                                         .kind = EventKind::crash});
  }
  return true;
}

// The node restarts after a few milliseconds, so messages to its last incarnation can reach the
// next one.
bool FaultInjector::relapse(const Fault& fault, StepRecord& record) {
  Prng& prng = world_.faults().place_stream(FaultClass::relapse);
  const Duration down = milliseconds(1) + geometric(prng, milliseconds(8));
  if (fault.nth > 1) {
    Fault next = fault;
    next.nth -= 1;
    const Duration wait = down + milliseconds(5) + geometric(prng, fault.length);
    world_.ongoing().add({.fault = next, .begins = Duration{0}}, wait, world_.present());
  }
  const u32 power = world_.faults().options().relapse_power_ppm;
  const bool fails = happens(prng, power);
  const CrashKind drawn = fails ? CrashKind::machine : CrashKind::process;
  const CrashKind kind = power != 0 ? drawn : fault.crash;
  Host& at = hit(fault, record);
  if (!at.running || !may_crash(world_, at.id)) return false;
  record.what = NodeCrashed{.kind = kind};
  record.stopped = true;
  world_.lives().end(at, kind, Unsynced::drawn, world_.surroundings());
  world_.lives().boot_later(at, world_.surroundings(), down);
  return true;
}

bool FaultInjector::arm_trap(const Fault& fault) {
  if (!may_crash(world_, fault.node)) return false;
  std::string effect{effect_name(fault.effect)};
  if (store_of(world_.options()) != nullptr) {
    effect = draw_store_effect(*world_.options().raft, world_.faults().place_stream(fault.kind));
  }
  world_.lives().traps().arm(Trap{.node = fault.node,
                                  .effect = std::move(effect),
                                  .nth = fault.nth,
                                  .before = fault.before,
                                  .crash = fault.crash,
                                  .unsynced = Unsynced::drawn,
                                  .comes_back = true,
                                  .until = world_.now() + fault.length});
  return false;
}

/// Whether an operator would start the node in `version`. A node may go back while another one has
/// never run the later version, because the cluster does not use it yet, unless it has given up
/// that node. The last node gets the later version when all others run it. Members may be too far
/// apart to talk only if upgrade_ahead_max is above 1.
bool FaultInjector::may_run(const Host& at, i64 version) const {
  if (world_.healing().may_have_given_up() && version < at.newest_version) return false;
  const bool all_talk = std::ranges::all_of(world_.lives().hosts(), [&](const Host& other) {
    return other.id == at.id || understand(version, other.next_version);
  });
  if (!all_talk && world_.faults().options().upgrade_ahead_max == 1) return false;
  for (i64 later = 1; later <= kVersionsAway; ++later) {
    bool all_had = true;
    bool all_have = true;
    for (const Host& other : world_.lives().hosts()) {
      if (other.id == at.id) continue;
      all_had = all_had && other.newest_version >= later;
      all_have = all_have && other.next_version >= later;
    }
    const bool had = at.newest_version >= later;
    if (version < later ? all_had && had : all_had && !all_have && !had) return false;
  }
  return true;
}

// One node of a rolling upgrade or downgrade: it restarts with another version.
bool FaultInjector::upgrade(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (!at.running) return false;
  // An earlier version stores no ids. Until its first start is complete, its directory says
  // nothing, and a later version would take it for a new one.
  if (!has_ids(at.node.options().version) && at.node.phase() != node::Phase::running) return false;
  const i64 versions = i64{world_.faults().options().upgrade_ahead_max} + 1;
  // A scenario may have set a version outside this range. Then any version in it is a change.
  const bool among_them = at.version >= 0 && at.version < versions;
  const i64 version = among_them ? (at.version + fault.nth) % versions : fault.nth - 1;
  if (!may_run(at, version)) return false;
  // If the members change, a few of the nodes can be all members, and begin a version.
  if (members_may_change(world_.options())) {
    if (version < at.newest_version) return false;
    world_.healing().note_given_up();
  }
  at.set_next_version(version);
  record.what = NodeUpgraded{.version = version};
  end_incarnation(at, CrashKind::process, record);
  return true;
}

/// Whether an operator who is careful would stop the next node.
bool FaultInjector::all_follow_one_leader() const {
  const NodeId leader = world_.leader();
  return !leader.nobody() && std::ranges::all_of(world_.lives().hosts(), [&](const Host& at) {
    const raft::Raft* raft = at.running ? at.node.raft() : nullptr;
    return raft != nullptr && raft->leader() == leader;
  });
}

bool FaultInjector::stop(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (!at.running || at.paused) return false;
  if (world_.faults().options().stop_one_by_one && !all_follow_one_leader()) return false;
  at.comes_back = true;
  record.what = InputGiven{.input = ScriptedInput::stop};
  drive(world_, at, node::Stop{}, buffers_, record);
  return true;
}

bool FaultInjector::pause(const Fault& fault, StepRecord& record) {
  Host& at = hit(fault, record);
  if (!at.running || at.paused) return false;
  at.paused = true;
  record.what = NodePaused{};
  world_.schedule().push(Pending{.at = world_.now() + fault.length,
                                 .cause = world_.current(),
                                 .node = at.id.value,
                                 .incarnation = at.starts,
                                 .kind = EventKind::resume});
  return true;
}

// ---- Clocks ---------------------------------------------------------------------------------

bool FaultInjector::change_drift(const Fault& fault, StepRecord& record) {
  if (!world_.options().clock.may_be_wrong(fault.node)) return false;
  hit(fault, record).set_drift(fault.ppm, world_.schedule());
  record.what = DriftChanged{.ppm = fault.ppm};
  return true;
}

bool FaultInjector::jump_clock(const Fault& fault, StepRecord& record) {
  if (!world_.options().clock.may_be_wrong(fault.node)) return false;
  Fault jump = fault;
  if (const Duration leap = world_.options().faults.clock_leap; leap != Duration{0}) {
    jump.by = leap;
    for (const NodeId node : world_.nodes()) {
      if (world_.host(node).clock.wall_offset() < leap / 2) continue;
      jump.node = node;
      jump.by = Duration{-leap.value};
    }
  }
  hit(jump, record).jump_clock(jump.by, world_.schedule());
  record.what = ClockJumped{.by = jump.by};
  return true;
}

}  // namespace snowflk::sim
