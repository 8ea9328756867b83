#include "sim/systems/light/stable_leader.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/systems/light/light_node.hpp"

namespace snowflk::sim {
namespace {

/// A message or sync left over from the fault phase may reveal a later term or delay a heartbeat.
bool has_stragglers(const World& world, EventId calm_since) {
  return std::ranges::any_of(world.schedule().in_order(), [&](const Pending& pending) {
    return (pending.kind == EventKind::datagram || pending.kind == EventKind::disk_done) &&
           pending.cause.value <= calm_since.value;
  });
}

/// Returns the node that deposed `leader` (itself, if it stepped down), or NodeId{} if none did.
NodeId deposer(const World& world, NodeId leader, Term term) {
  for (u32 id = 1; id <= world.size(); ++id) {
    if (!world.has_permanent_fault(NodeId{id}) && world.raft(NodeId{id})->term != term) {
      return NodeId{id};
    }
  }
  return world.raft(leader)->role == raft::Role::leader ? NodeId{} : leader;
}

}  // namespace

bool leader_must_stay(const World& world, EventId calm_since) {
  // A node that can send but not receive may still disrupt the leader.
  const bool is_calm = std::ranges::none_of(
      world.nodes(), [&](NodeId id) { return world.host(id).lasting == PermanentFault::deaf; });
  return is_calm && !has_stragglers(world, calm_since);
}

Finding stable_leader(const World& world, NodeId leader, Term term) {
  const NodeId by = deposer(world, leader, term);
  if (by.nobody()) return std::nullopt;
  const Host& host = world.host(by);
  const Duration silence = host.clock.monotonic(world.now()) -
                           dynamic_cast<const LightNode&>(*host.node).heard_at(leader);
  const std::string what =
      by == leader ? "it gave up"
                   : fmt::format("node {} began term {}, {} ms after it last heard from node {}",
                                 by.value, world.raft(by)->term.value,
                                 silence.value / milliseconds(1).value, leader.value);
  return violation_of(
      "stable_leader",
      fmt::format("node {} led term {} and nothing failed, but {} (at {})", leader.value,
                  term.value, what, text_of(Instant{world.now().value})));
}

}  // namespace snowflk::sim
