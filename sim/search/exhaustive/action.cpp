// Enumerates the actions enabled in a state. stepper.cpp executes them.
#include "sim/search/exhaustive/action.hpp"

#include "core/raft/events.hpp"

namespace snowflk::sim::exhaustive {
namespace {

/// Returns true if the node can still crash and has synced everything so far. The search then
/// branches on whether its next write is synced before the crash.
bool may_skip_sync(const ModelNode& node) { return node.crashes > 0 && node.has_unsynced == 0; }

void add(const ModelNode& node, Action action, std::vector<Action>& into) {
  into.push_back(action);
  if (!may_skip_sync(node)) return;
  action.stays_unsynced = true;
  into.push_back(action);
}

/// Adds one election for each set of voters that may answer the pre-vote. Sets larger than a
/// minimal quorum are skipped. Smaller ones are kept, because one reply can reveal a newer term.
void add_campaigns(const ModelNode& node, u8 at, const ModelConfiguration& members,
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
void changes(const ModelState& world, u8 nodes, u8 at, std::vector<Action>& into) {
  const ModelNode& node = world.nodes[at];
  const ModelConfiguration now = configuration_of(world, nodes, at);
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

void actions_of_node(const ModelState& world, const Bounds& bounds, u8 at,
                     std::vector<Action>& into) {
  const ModelNode& node = world.nodes[at];
  if (node.crashes > 0) {
    into.push_back({.kind = ActionKind::crash_losing_unsynced, .node = at});
    if (node.has_unsynced != 0) {
      into.push_back({.kind = ActionKind::crash_keeping_unsynced, .node = at});
    }
  }
  // A leader whose removal is committed transfers leadership and accepts no new entries.
  const ModelConfiguration members = configuration_of(world, bounds.nodes, at);
  const bool accepts_entries =
      leads(node) && ((members.voting() >> at & 1U) != 0 ||
                      members != configuration_at(world, bounds.nodes, node.now.log, node.commit));
  if (accepts_entries && world.entries > 0) {
    add(node, {.kind = ActionKind::propose, .node = at}, into);
  }
  if (accepts_entries && world.changes > 0) changes(world, bounds.nodes, at, into);
  if (leads(node) && world.heartbeats > 0) {
    into.push_back({.kind = ActionKind::heartbeat, .node = at});
  }
  if (node.now.term < bounds.terms) add_campaigns(node, at, members, into);
}

void add_deliveries(const ModelNode& node, const ModelMessage& message, Action action,
                    std::vector<Action>& into) {
  add(node, action, into);
  // A leader ignores a RequestVote with a higher term unless it has lost its quorum, so also
  // explore stepping down first.
  if (!leads(node) || message.kind != MessageKind::request_vote) return;
  if (message.term <= node.now.term) return;
  action.steps_down = true;
  add(node, action, into);
}

void actions_of_link(const ModelState& world, u8 from, u8 to, std::vector<Action>& into) {
  const ModelState::Link& link = world.links[from][to];
  if (link.size == 0) return;
  const ModelNode& node = world.nodes[to];
  Action action{.kind = ActionKind::deliver, .node = to, .other = from};
  add_deliveries(node, link.at[0], action, into);
  if (node.down != 0) {
    into.push_back({.kind = ActionKind::lose, .node = to, .other = from});
  } else if (world.drops > 0) {
    into.push_back({.kind = ActionKind::drop, .node = to, .other = from});
  }
  if (world.duplicates > 0) {
    action.kind = ActionKind::duplicate;
    add_deliveries(node, link.at[0], action, into);
  }
  if (world.overtakes == 0) return;
  action.kind = ActionKind::overtake;
  for (action.position = 1; action.position < link.size; ++action.position) {
    add_deliveries(node, link.at[action.position], action, into);
  }
}

}  // namespace

void actions_of(const ModelState& world, const Bounds& bounds, std::vector<Action>& into) {
  into.clear();
  for (u8 node = 0; node < bounds.nodes; ++node) actions_of_node(world, bounds, node, into);
  for (u8 to = 0; to < bounds.nodes; ++to) {
    for (u8 from = 0; from < bounds.nodes; ++from) actions_of_link(world, from, to, into);
  }
}

}  // namespace snowflk::sim::exhaustive
