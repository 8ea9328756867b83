// Enumerates the actions enabled in a state. stepper.cpp executes them.
#include "sim/search/exhaustive/action.hpp"

#include "core/raft/events.hpp"

namespace snowflk::sim::exhaustive {
namespace {

/// Returns true if the node can still crash and has synced everything so far. The search then
/// branches on whether its next write is synced before the crash.
bool has_choice(const SmallNode& node) { return node.crashes > 0 && node.doomed == 0; }

void add(const SmallNode& node, Action action, std::vector<Action>& into) {
  into.push_back(action);
  if (!has_choice(node)) return;
  action.dooms = true;
  into.push_back(action);
}

/// Adds one election for each set of voters that may answer the pre-vote. Sets larger than a
/// minimal quorum are skipped. Smaller ones are kept, because one reply can reveal a newer term.
void campaigns(const SmallNode& node, u8 at, const SmallConfiguration& members,
               std::vector<Action>& into) {
  const u32 self = 1U << at;
  if (members.is_majority(self)) {
    if (!leads(node)) add(node, {.kind = ActionKind::campaign, .node = at}, into);
    return;
  }
  const u32 others = members.voting() & ~self;
  for (u32 asked = 1; asked <= others; ++asked) {
    bool is_needless = (asked & ~others) != 0;
    for (u32 one = 1; one <= asked && !is_needless; one <<= 1U) {
      is_needless = (asked & one) != 0 && members.is_majority((asked ^ one) | self);
    }
    if (is_needless) continue;
    add(node,
        {.kind = ActionKind::campaign,
         .node = at,
         .asked = static_cast<u8>(asked),
         .steps_down = leads(node)},
        into);
  }
}

/// Adds membership changes. A removed node never rejoins. Raft itself rejects unsafe changes.
void changes(const SmallWorld& world, u8 nodes, u8 at, std::vector<Action>& into) {
  const SmallNode& node = world.nodes[at];
  const SmallConfiguration now = configuration_of(world, nodes, at);
  if (now.outgoing != 0) return;
  u32 removed = 0;
  for (u8 index = 0; index < node.now.log.size; ++index) {
    removed |= configuration_at(world, nodes, node.now.log, index).members & ~u32{now.members};
  }
  for (u8 moved = 1; moved < 1U << nodes; ++moved) {
    if ((moved & removed) != 0 || changed(now, moved).voters == 0) continue;
    add(node, {.kind = ActionKind::change, .node = at, .asked = moved}, into);
  }
}

void actions_of_node(const SmallWorld& world, const Bounds& bounds, u8 at,
                     std::vector<Action>& into) {
  const SmallNode& node = world.nodes[at];
  if (node.crashes > 0) {
    into.push_back({.kind = ActionKind::crash_losing, .node = at});
    if (node.doomed != 0) into.push_back({.kind = ActionKind::crash_keeping, .node = at});
  }
  // A leader whose removal is committed transfers leadership and accepts no new entries.
  const SmallConfiguration members = configuration_of(world, bounds.nodes, at);
  const bool takes =
      leads(node) && ((members.voting() >> at & 1U) != 0 ||
                      members != configuration_at(world, bounds.nodes, node.now.log, node.commit));
  if (takes && world.entries > 0) add(node, {.kind = ActionKind::propose, .node = at}, into);
  if (takes && world.changes > 0) changes(world, bounds.nodes, at, into);
  if (leads(node) && world.heartbeats > 0) {
    into.push_back({.kind = ActionKind::heartbeat, .node = at});
  }
  if (node.now.term < bounds.terms) campaigns(node, at, members, into);
}

void arrivals(const SmallNode& node, const SmallMessage& message, Action action,
              std::vector<Action>& into) {
  add(node, action, into);
  // A leader ignores a RequestVote with a higher term unless it has lost its quorum, so also
  // explore stepping down first.
  if (!leads(node) || message.kind != MessageKind::request_vote) return;
  if (message.term <= node.now.term) return;
  action.steps_down = true;
  add(node, action, into);
}

void actions_of_link(const SmallWorld& world, u8 from, u8 to, std::vector<Action>& into) {
  const SmallWorld::Link& link = world.links[from][to];
  if (link.size == 0) return;
  const SmallNode& node = world.nodes[to];
  Action action{.kind = ActionKind::deliver, .node = to, .other = from};
  arrivals(node, link.at[0], action, into);
  if (node.down != 0) {
    into.push_back({.kind = ActionKind::lose, .node = to, .other = from});
  } else if (world.drops > 0) {
    into.push_back({.kind = ActionKind::drop, .node = to, .other = from});
  }
  if (world.duplicates > 0) {
    action.kind = ActionKind::duplicate;
    arrivals(node, link.at[0], action, into);
  }
  if (world.overtakes == 0) return;
  action.kind = ActionKind::overtake;
  for (action.position = 1; action.position < link.size; ++action.position) {
    arrivals(node, link.at[action.position], action, into);
  }
}

}  // namespace

void actions_of(const SmallWorld& world, const Bounds& bounds, std::vector<Action>& into) {
  into.clear();
  for (u8 node = 0; node < bounds.nodes; ++node) actions_of_node(world, bounds, node, into);
  for (u8 to = 0; to < bounds.nodes; ++to) {
    for (u8 from = 0; from < bounds.nodes; ++from) actions_of_link(world, from, to, into);
  }
}

}  // namespace snowflk::sim::exhaustive
