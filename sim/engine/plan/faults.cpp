#include "sim/engine/plan/faults.hpp"

#include <algorithm>
#include <utility>

#include "sim/base/system.hpp"
#include "sim/base/time/clock.hpp"
#include "sim/engine/plan/crash_triggers.hpp"

namespace snowflk::sim {

Faults::Faults(u64 seed, u32 nodes, const FaultOptions& options, const System& system)
    : options_(options),
      nodes_(nodes),
      system_(&system),
      corruption_stream_(stream_of(seed, 0, Stream::rot)),
      healing_stream_(stream_of(seed, 0, Stream::healing)) {
  for (unsigned kind = 0; kind < kFaultClassCount; ++kind) {
    streams_by_class_[kind].time = stream_of(seed, kind, Stream::fault_time);
    streams_by_class_[kind].target_prng = stream_of(seed, kind, Stream::fault_location);
    streams_by_class_[kind].length = stream_of(seed, kind, Stream::fault_length);
  }
  for (u32 id = 1; id <= nodes; ++id) {
    downtime_streams_.push_back(stream_of(seed, id, Stream::restart));
  }
  // Chosen once per run, so that corruption never spreads to more than `corruptible_nodes_max`
  // nodes.
  for (u32 id = 1; id <= nodes; ++id) corruptible_nodes_.push_back(NodeId{id});
  while (corruptible_nodes_.size() > options.corruptible_nodes_max) {
    corruptible_nodes_.erase(
        corruptible_nodes_.begin() +
        static_cast<std::ptrdiff_t>(corruption_stream_.below(corruptible_nodes_.size())));
  }
}

Duration Faults::interval(FaultClass kind) const {
  const FaultClassSpec& fault_spec = row_of(kind);
  const Duration every = options_.*fault_spec.every;
  switch (fault_spec.target_kind) {
    case FaultTarget::cluster:
    case FaultTarget::one_node: return every;
    case FaultTarget::each_node:
    case FaultTarget::each_node_uniform: return every / i64{nodes_};
    case FaultTarget::damaged_node: return corruptible_nodes_.empty() ? Duration{0} : every;
  }
  return Duration{0};
}

void Faults::begin(Schedule& schedule) {
  for (unsigned kind = 0; kind < kFaultClassCount; ++kind) {
    schedule_next(static_cast<FaultClass>(kind), schedule);
  }
}

void Faults::set_chaos(Duration every, Schedule& schedule) {
  schedule.cancel(EventKind::fault);
  is_scripted_ = true;
  for (const FaultClassSpec& fault_spec : kFaultClassSpecs) {
    options_.*fault_spec.every = Duration{0};
  }
  // Four fault classes share the rate equally. Crash and pause intervals are per node.
  options_.partition_every = every * 4;
  options_.process_crash_every = options_.machine_crash_every = options_.pause_every =
      every * 4 * i64{nodes_};
  begin(schedule);
}

Duration Faults::schedule_next(FaultClass kind, Schedule& schedule) {
  const Duration mean = interval(kind);
  if (mean == Duration{0}) return mean;
  Prng& time = streams_by_class_[static_cast<unsigned>(kind)].time;
  // Most geometric intervals are too short for an election.
  const bool is_regular = kind == FaultClass::partition && options_.shifting_partitions;
  const Duration wait =
      is_regular ? time.between(mean * 3 / 4, mean * 5 / 4) : geometric(time, mean);
  schedule.push(ScheduledEvent{.at = schedule.now() + wait,
                               .cause = {},
                               .argument = static_cast<u64>(kind),
                               .kind = EventKind::fault});
  return wait;
}

std::optional<Fault> Faults::draw(u64 argument, NodeId leader, Schedule& schedule) {
  if (stopped_) return std::nullopt;
  if (const NodeId node{static_cast<u8>(argument >> 8)}; !node.nobody()) {
    if (argument == targeted_fault_argument(node)) return draw_targeted(node, leader);
    Fault companion;
    companion.kind = static_cast<FaultClass>(static_cast<u8>(argument));
    companion.node = node;
    companion.ppm = argument >> 16 != 0 ? -kDriftPpmMax : kDriftPpmMax;
    return companion;
  }
  SNOWFLK_ASSERT(argument < kFaultClassCount);
  const FaultClass kind = static_cast<FaultClass>(argument);
  ClassStreams& streams = streams_by_class_[argument];
  const Duration time_until_next = schedule_next(kind, schedule);
  const FaultClassSpec& fault_spec = row_of(kind);
  Fault fault;
  fault.kind = kind;
  if (kind == FaultClass::partition && options_.shifting_partitions) {
    fault.side = draw_next_minority(streams);
    fault.length = time_until_next;
    return fault;
  }
  fault.node = draw_target(fault_spec.target_kind, streams, leader);
  if (fault_spec.mean_duration != nullptr) {
    fault.length = geometric(streams.length, options_.*fault_spec.mean_duration);
  }
  draw_details(streams, leader, fault);
  return fault;
}

u32 Faults::targeted_weight(const FaultClassSpec& fault_spec, NodeId target) const {
  if (!system_->faults->supports(fault_spec.kind)) return 0;
  if (fault_spec.targeted != 0) return fault_spec.targeted;
  if (fault_spec.kind == FaultClass::targeted || !enabled(fault_spec.kind)) return 0;
  return fault_spec.target_kind != FaultTarget::damaged_node ||
                 std::ranges::count(corruptible_nodes_, target) != 0
             ? 1
             : 0;
}

// Targets the triggering node or a peer: the leader for a follower, otherwise a random node.
Fault Faults::draw_targeted(NodeId triggering_node, NodeId leader) {
  ClassStreams& streams = streams_by_class_[static_cast<unsigned>(FaultClass::targeted)];
  const NodeId peer =
      leader.nobody() || leader == triggering_node ? draw_node(streams, {}) : leader;
  const NodeId target = streams.target_prng.chance({1, 3}) ? peer : triggering_node;
  u64 sum = 0;
  for (const FaultClassSpec& fault_spec : kFaultClassSpecs) {
    sum += targeted_weight(fault_spec, target);
  }
  u64 remaining_weight = streams.target_prng.below(sum);
  const FaultClassSpec* fault_spec = kFaultClassSpecs.data();
  for (; remaining_weight >= targeted_weight(*fault_spec, target); ++fault_spec) {
    remaining_weight -= targeted_weight(*fault_spec, target);
  }

  Fault fault;
  fault.kind = fault_spec->kind;
  fault.is_targeted = true;
  if (fault_spec->target_kind != FaultTarget::cluster) fault.node = target;
  if (fault_spec->mean_duration != nullptr) {
    fault.length = geometric(streams.length, options_.*fault_spec->mean_duration);
  }
  draw_details(streams, fault_spec->kind == FaultClass::forced_leader_change ? leader : target,
               fault);
  if (fault_spec->kind == FaultClass::partition) fault.side = 1U << (target.value - 1);
  if (fault_spec->kind == FaultClass::reset) fault.node = target;
  return fault;
}

NodeId Faults::draw_target(FaultTarget target_kind, ClassStreams& streams, NodeId leader) const {
  switch (target_kind) {
    case FaultTarget::cluster: return {};
    case FaultTarget::one_node:
    case FaultTarget::each_node: return draw_node(streams, leader);
    case FaultTarget::each_node_uniform: return draw_node(streams, {});
    case FaultTarget::damaged_node:
      return corruptible_nodes_[streams.target_prng.below(corruptible_nodes_.size())];
  }
  return {};
}

/// Generates the class-specific parameters of `fault`.
void Faults::draw_details(ClassStreams& streams, NodeId leader, Fault& fault) const {
  using enum FaultClass;
  const FaultClass kind = fault.kind;
  if (kind == partition) draw_partition(streams, leader, fault);
  if (kind == one_way_partition || kind == jam || kind == message_type_loss) {
    draw_link(streams, leader, fault);
  }
  if (kind == message_type_loss) {  // a fixed range, so that new message types change no seed
    constexpr u64 kFirstRaftFrameKind = raft::RequestVote::kFrameKind;
    constexpr u64 kLastRaftFrameKind = raft::ReadRoundReply::kFrameKind;
    fault.message = static_cast<wire::FrameKind>(
        kFirstRaftFrameKind +
        streams.target_prng.below(kLastRaftFrameKind - kFirstRaftFrameKind + 1));
  }
  if (kind == rolling_partition) draw_rolling_partition(streams, fault);
  if (kind == crash_at_io) draw_effect_crash(streams, fault);
  if (kind == reset) {
    fault.node = draw_node(streams, {});
    fault.other = draw_node(streams, {});
  }
  if (kind == clock_jump) fault.by = streams.length.between(seconds(-10), seconds(10));
  if (kind == drift_change) {
    fault.ppm = streams.length.between(Duration{-kDriftPpmMax}, Duration{kDriftPpmMax}).value;
  }
  if (kind == shape) {
    fault.shape = static_cast<NetworkShape>(streams.target_prng.below(kNetworkShapeCount));
    fault.node = draw_node(streams, leader);
    fault.order = draw_order(streams, fault.node);
  }
  if (kind == forced_leader_change) {  // has no effect if there is no leader
    fault.node = leader;
    fault.order = draw_order(streams, leader);
  }
  if (kind == crash_loop) {
    fault.nth = static_cast<u32>(2 + streams.target_prng.below(7));
    fault.crash = streams.target_prng.chance({1, 4}) ? CrashKind::machine : CrashKind::process;
  }
}

// Picks the leader half of the time, because faults there expose the most bugs.
NodeId Faults::draw_node(ClassStreams& streams, NodeId leader) const {
  const bool targeted = streams.target_prng.chance({1, 2});
  const NodeId random_node{static_cast<u32>(1 + streams.target_prng.below(nodes_))};
  return targeted && !leader.nobody() ? leader : random_node;
}

void Faults::draw_partition(ClassStreams& streams, NodeId leader, Fault& fault) const {
  const bool isolates_single_node = streams.target_prng.chance({2, 3});
  const NodeId isolated_node = draw_node(streams, leader);
  const u32 split = static_cast<u32>(streams.target_prng.below(1ULL << nodes_));
  fault.side = isolates_single_node ? 1U << (isolated_node.value - 1) : split;
}

// Returns the largest minority, other than the previous one. Two nodes are cut off in turn.
u32 Faults::draw_next_minority(ClassStreams& streams) {
  if (nodes_ == 1) return 0;
  for (;;) {
    const NodeOrder order = draw_order(streams, {});
    u32 side = 0;
    for (const u8 id : order.all().first(std::max((nodes_ - 1) / 2, 1U))) {
      side |= node_mask_of(NodeId{id});
    }
    if (std::exchange(last_minority_, side) != side) return side;
  }
}

// Chooses one directed link, all outgoing links of a node, or all its incoming links.
void Faults::draw_link(ClassStreams& streams, NodeId leader, Fault& fault) const {
  const NodeId node = draw_node(streams, leader);
  const u64 link_selection = streams.target_prng.below(4);
  const NodeId other{static_cast<u32>(1 + streams.target_prng.below(nodes_))};
  fault.node = node;
  fault.other = other;
  if (link_selection == 0 || other == node) fault.other = NodeId{};
  if (link_selection == 1) {
    fault.node = NodeId{};
    fault.other = node;
  }
}

/// A random permutation of the nodes that starts with `first`, if that is set.
NodeOrder Faults::draw_order(ClassStreams& streams, NodeId first) const {
  NodeOrder order;
  order.count = nodes_;
  for (u32 at = 0; at < nodes_; ++at) order.ids[at] = static_cast<u8>(at + 1);
  for (u32 remaining = nodes_; remaining > 1; --remaining) {
    std::swap(order.ids[remaining - 1], order.ids[streams.target_prng.below(remaining)]);
  }
  if (!first.nobody()) std::swap(order.ids[0], *std::ranges::find(order.ids, first.value));
  return order;
}

// Isolates at least one node. The reconnection order is shuffled independently.
void Faults::draw_rolling_partition(ClassStreams& streams, Fault& fault) const {
  fault.order = draw_order(streams, {});
  fault.order.count = static_cast<u32>(1 + streams.target_prng.below(nodes_));
  fault.reconnect_order = fault.order;
  for (u32 remaining = fault.reconnect_order.count; remaining > 1; --remaining) {
    std::swap(fault.reconnect_order.ids[remaining - 1],
              fault.reconnect_order.ids[streams.target_prng.below(remaining)]);
  }
  fault.buffers_messages = streams.target_prng.chance({3, 4});
}

// Picks a type of I/O action, and places the crash at one of its next eight occurrences so that it
// does not always hit the first of many syncs.
void Faults::draw_effect_crash(ClassStreams& streams, Fault& fault) const {
  constexpr Duration kWaitMean = seconds(1);
  do {
    fault.effect = static_cast<u32>(streams.target_prng.below(kEffectCount));
  } while (!system_->faults->can_crash_at_effect(effect_name(fault.effect)));
  fault.nth = static_cast<u32>(1 + streams.target_prng.below(8));
  fault.before = streams.target_prng.chance({1, 2});
  fault.crash = streams.target_prng.chance({1, 2}) ? CrashKind::machine : CrashKind::process;
  fault.length = geometric(streams.length, kWaitMean);
}

Duration Faults::down_time(NodeId node) {
  return milliseconds(10) + geometric(downtime_streams_[node.value - 1], options_.down_mean);
}

bool Faults::draw_wrong_member_list(NodeId node) {
  return !stopped_ && chance_ppm(downtime_streams_[node.value - 1], options_.wrong_members_ppm);
}

void Faults::fork(u64 number) {
  for (ClassStreams& streams : streams_by_class_) {
    for (Prng* random : {&streams.time, &streams.target_prng, &streams.length}) {
      random->fork(number);
    }
  }
  for (Prng& random : downtime_streams_) random.fork(number);
  corruption_stream_.fork(number);
  healing_stream_.fork(number);
}

}  // namespace snowflk::sim
