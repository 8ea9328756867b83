// Faults of the links between nodes, and between nodes and clients.
#include <algorithm>

#include "sim/engine/faults/common_faults.hpp"
#include "sim/engine/faults/forced_leader_change.hpp"

namespace snowflk::sim {
namespace {

/// The bitmask for `node`, or for all nodes if it is unset.
u32 endpoint_mask(const World& world, NodeId node) {
  return node.nobody() ? (1U << world.size()) - 1 : node_mask_of(node);
}

bool split_cluster(World& world, const Fault& fault, StepRecord& record) {
  const u32 all = (1U << world.size()) - 1;
  if (fault.side == 0 || fault.side == all) return false;  // one side is empty
  record.what = ClusterSplit{.side = fault.side};
  const Cut cut{.from = fault.side, .to = all & ~fault.side, .both_ways = true};
  world.ongoing().add_cuts(fault, {&cut, 1}, world.links(), world.event_context());
  return true;
}

bool cut_links(World& world, const Fault& fault, StepRecord& record) {
  const bool buffers_messages = fault.kind == FaultClass::jam;
  record.what = LinksChanged{.from = fault.node, .to = fault.other, .jammed = buffers_messages};
  const Cut cut{.from = endpoint_mask(world, fault.node),
                .to = endpoint_mask(world, fault.other),
                .state = buffers_messages ? LinkState::jam : LinkState::drop};
  world.ongoing().add_cuts(fault, {&cut, 1}, world.links(), world.event_context());
  return true;
}

void end_link_partition(World& /*world*/, const Fault& fault, StepRecord& record) {
  record.what = LinksChanged{.from = fault.node,
                             .to = fault.other,
                             .open = true,
                             .jammed = fault.kind == FaultClass::jam,
                             .both_ways = fault.kind == FaultClass::partition};
}

bool drop_message_type(World& world, const Fault& fault, StepRecord& record) {
  record.what = MessageTypeDropped{.from = fault.node, .to = fault.other, .message = fault.message};
  const Cut cut{.from = endpoint_mask(world, fault.node),
                .to = endpoint_mask(world, fault.other),
                .only_frame_kind = fault.message};
  world.ongoing().add_cuts(fault, {&cut, 1}, world.links(), world.event_context());
  return true;
}

void end_message_type_loss(World& /*world*/, const Fault& fault, StepRecord& record) {
  record.what = MessageTypeDropped{
      .from = fault.node, .to = fault.other, .message = fault.message, .over = true};
}

bool begin_partial_partition(World& world, const Fault& fault, StepRecord& record) {
  const std::vector<Cut> cuts = cuts_of(fault.shape, fault.order);
  if (cuts.empty()) return false;
  record.what = PartialPartition{.shape = fault.shape, .node = fault.node};
  world.ongoing().add_cuts(fault, cuts, world.links(), world.event_context());
  return true;
}

void end_partial_partition(World& /*world*/, const Fault& fault, StepRecord& record) {
  record.what = PartialPartition{.shape = fault.shape, .node = fault.node, .over = true};
}

// Resets the connection between two random peers, or a client connection if they are the same node.
bool reset_streams(World& world, const Fault& fault, StepRecord& record) {
  if (world.cosimulation() != nullptr) {
    if (fault.node == fault.other) return false;
    world.cosimulation()->reset_connections(fault.node, fault.other);
    record.what = StreamReset{.first = fault.node, .second = fault.other};
    return true;
  }
  if (fault.node != fault.other) {
    if (!world.links().streams().stream_is_up(fault.node, fault.other)) return false;
    world.links().streams().break_connection(fault.node, fault.other, BreakKind::reset,
                                             world.schedule(), world.current());
    record.what = StreamReset{.first = fault.node, .second = fault.other};
    return true;
  }
  Prng& prng = world.faults().target_stream(FaultClass::reset);
  const u64 connection = world.clients().random_connection(prng);
  if (connection == 0) return false;
  record.what = StreamReset{.first = world.clients().node_of(connection), .second = {}};
  world.clients().reset(connection, world.schedule(), world.current());
  return true;
}

bool cut_off_clients(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_host_of(world, fault, record);
  if (at.clients_partitioned) return false;
  at.cut_clients(true, world.schedule());
  record.what = ClientPartition{};
  world.ongoing().add({.fault = fault}, fault.length, world.event_context());
  return true;
}

void end_client_partition(World& world, const Fault& fault, StepRecord& record) {
  target_host_of(world, fault, record).cut_clients(false, world.schedule());
  record.what = ClientPartition{.over = true};
}

/// Isolates the nodes one by one during the first half of the fault, and reconnects them in another
/// order during the second half, so that the partition keeps changing.
bool begin_rolling_partition(World& world, const Fault& fault, StepRecord& /*record*/) {
  if (world.size() < 2) return false;
  const std::span<const u8> reconnect_order = fault.reconnect_order.all();
  const u32 count = fault.order.count;
  for (u32 at = 0; at < count; ++at) {
    const auto rejoin_entry = std::ranges::find(reconnect_order, fault.order.ids[at]);
    const i64 rejoin_position = rejoin_entry - reconnect_order.begin() + 1;
    const Duration next_phase_duration = fault.length * i64{at} / i64{count};
    const Duration ends_after = fault.length + fault.length * rejoin_position / i64{count};
    Fault part = fault;
    part.node = NodeId{fault.order.ids[at]};
    world.ongoing().add({.fault = part, .next_phase_duration = ends_after - next_phase_duration},
                        next_phase_duration, world.event_context());
  }
  return false;
}

bool isolate_next_node(World& world, const OngoingFault& part, u64 /*rejoin_entry*/,
                       StepRecord& record) {
  Fault fault = part.fault;
  fault.length = *part.next_phase_duration;
  record.what = RollingPartitionStep{.node = fault.node, .jammed = fault.buffers_messages};
  const u32 all = (1U << world.size()) - 1;
  const u32 isolated_mask = node_mask_of(fault.node);
  const Cut cut{.from = isolated_mask,
                .to = all & ~isolated_mask,
                .both_ways = true,
                .state = fault.buffers_messages ? LinkState::jam : LinkState::drop};
  world.ongoing().add_cuts(fault, {&cut, 1}, world.links(), world.event_context());
  world.faults().count(FaultClass::rolling_partition);
  return true;
}

void end_rolling_partition(World& /*world*/, const Fault& fault, StepRecord& record) {
  record.what =
      RollingPartitionStep{.node = fault.node, .jammed = fault.buffers_messages, .over = true};
}

}  // namespace

std::span<const FaultEffect> network_faults() {
  static constexpr auto kFaultEffects = std::to_array<FaultEffect>({
      {FaultClass::partition, split_cluster, end_link_partition},
      {FaultClass::one_way_partition, cut_links, end_link_partition},
      {FaultClass::jam, cut_links, end_link_partition},
      {FaultClass::message_type_loss, drop_message_type, end_message_type_loss},
      {FaultClass::shape, begin_partial_partition, end_partial_partition},
      {FaultClass::reset, reset_streams},
      {FaultClass::client_partition, cut_off_clients, end_client_partition},
      {FaultClass::rolling_partition, begin_rolling_partition, end_rolling_partition,
       isolate_next_node},
      {FaultClass::forced_leader_change, ForcedLeaderChange::begin, nullptr,
       ForcedLeaderChange::next_phase},
  });
  return kFaultEffects;
}

}  // namespace snowflk::sim
