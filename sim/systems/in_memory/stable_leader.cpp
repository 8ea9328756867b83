#include "sim/systems/in_memory/stable_leader.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/systems/in_memory/in_memory_node.hpp"

namespace snowflk::sim {
namespace {

/// A message or sync left over from the fault phase may reveal a later term or delay a heartbeat.
bool has_pending_fault_phase_events(const World& world, EventId fault_free_since) {
  return std::ranges::any_of(
      world.schedule().events_in_order(), [&](const ScheduledEvent& pending) {
        return (pending.kind == EventKind::datagram || pending.kind == EventKind::disk_done) &&
               pending.cause.value <= fault_free_since.value;
      });
}

/// Returns the node that deposed `leader` (itself, if it stepped down), or NodeId{} if none did.
NodeId find_deposing_node(const World& world, NodeId leader, Term term) {
  for (u32 id = 1; id <= world.size(); ++id) {
    if (!world.has_permanent_fault(NodeId{id}) && world.raft(NodeId{id})->term != term) {
      return NodeId{id};
    }
  }
  return world.raft(leader)->role == raft::Role::leader ? NodeId{} : leader;
}

}  // namespace

bool leader_must_remain_stable(const World& world, EventId fault_free_since) {
  // A node that can send but not receive may still disrupt the leader.
  const bool all_can_receive = std::ranges::none_of(world.nodes(), [&](NodeId id) {
    return world.host(id).permanent_fault == PermanentFault::deaf;
  });
  return all_can_receive && !has_pending_fault_phase_events(world, fault_free_since);
}

Finding check_stable_leader(const World& world, NodeId leader, Term term) {
  const NodeId deposing_node = find_deposing_node(world, leader, term);
  if (deposing_node.nobody()) return std::nullopt;
  const Host& host = world.host(deposing_node);
  const Duration time_since_contact =
      host.clock.monotonic(world.now()) -
      dynamic_cast<const InMemoryNode&>(*host.node).last_frame_time_from(leader);
  const std::string cause_text =
      deposing_node == leader
          ? "it gave up its leadership"
          : fmt::format("node {} began term {}, {} ms after it last heard from node {}",
                        deposing_node.value, world.raft(deposing_node)->term.value,
                        time_since_contact.value / milliseconds(1).value, leader.value);
  return violation_of(
      "stable_leader",
      fmt::format("node {} led term {} and nothing failed, but {} (at {})", leader.value,
                  term.value, cause_text, text_of(Instant{world.now().value})));
}

}  // namespace snowflk::sim
