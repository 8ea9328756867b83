// Enumerates the actions enabled in a state. stepper.cpp executes them.
#include "sim/search/exhaustive/action.hpp"

#include "core/raft/events.hpp"

namespace snowflk::sim::exhaustive {
namespace {

/// Returns true if the node can still crash and has synced everything so far. The search then
/// branches on whether its next write is synced before the crash.
bool may_skip_sync(const ModelNode& node) { return node.crashes > 0 && node.has_unsynced == 0; }

void add(const ModelNode& node, Action action, std::vector<Action>& out) {
  out.push_back(action);
  if (!may_skip_sync(node)) return;
  action.stays_unsynced = true;
  out.push_back(action);
}

/// Adds one election for each set of voters that may answer the pre-vote. Sets larger than a
/// minimal quorum are skipped. Smaller ones are kept, because one reply can reveal a newer term.
void add_election_actions(const ModelNode& node, u8 at, const ModelConfiguration& members,
                          std::vector<Action>& out) {
  const u32 self = 1U << at;
  if (members.is_majority(self)) {
    if (!is_leader(node)) add(node, {.kind = ActionKind::campaign, .node = at}, out);
    return;
  }
  const u32 other_voters = members.voting() & ~self;
  for (u32 asked = 1; asked <= other_voters; ++asked) {
    bool is_redundant = (asked & ~other_voters) != 0;
    for (u32 voter_bit = 1; voter_bit <= asked && !is_redundant; voter_bit <<= 1U) {
      is_redundant = (asked & voter_bit) != 0 && members.is_majority((asked ^ voter_bit) | self);
    }
    if (is_redundant) continue;
    add(node,
        {.kind = ActionKind::campaign,
         .node = at,
         .asked = static_cast<u8>(asked),
         .steps_down = is_leader(node)},
        out);
  }
}

/// Adds membership changes. A removed node never rejoins. Raft itself rejects unsafe changes.
void changes(const ModelState& model_state, u8 nodes, u8 at, std::vector<Action>& out) {
  const ModelNode& node = model_state.nodes[at];
  const ModelConfiguration now = configuration_of(model_state, nodes, at);
  if (now.outgoing != 0) return;
  u32 removed_node_mask = 0;
  for (u8 index = 0; index < node.now.log.size; ++index) {
    removed_node_mask |=
        configuration_at(model_state, nodes, node.now.log, index).members & ~u32{now.members};
  }
  for (u8 changed_nodes = 1; changed_nodes < 1U << nodes; ++changed_nodes) {
    if ((changed_nodes & removed_node_mask) != 0 ||
        advance_membership(now, changed_nodes).voters == 0) {
      continue;
    }
    add(node, {.kind = ActionKind::change, .node = at, .asked = changed_nodes}, out);
  }
}

void add_node_actions(const ModelState& model_state, const Bounds& bounds, u8 at,
                      std::vector<Action>& out) {
  const ModelNode& node = model_state.nodes[at];
  if (node.crashes > 0) {
    out.push_back({.kind = ActionKind::crash_losing_unsynced, .node = at});
    if (node.has_unsynced != 0) {
      out.push_back({.kind = ActionKind::crash_keeping_unsynced, .node = at});
    }
  }
  // A leader whose removal is committed transfers leadership and accepts no new entries.
  const ModelConfiguration members = configuration_of(model_state, bounds.nodes, at);
  const bool accepts_entries =
      is_leader(node) &&
      ((members.voting() >> at & 1U) != 0 ||
       members != configuration_at(model_state, bounds.nodes, node.now.log, node.commit));
  if (accepts_entries && model_state.entries > 0) {
    add(node, {.kind = ActionKind::propose, .node = at}, out);
  }
  if (accepts_entries && model_state.changes > 0) changes(model_state, bounds.nodes, at, out);
  if (is_leader(node) && model_state.heartbeats > 0) {
    out.push_back({.kind = ActionKind::heartbeat, .node = at});
  }
  if (node.now.term < bounds.terms) add_election_actions(node, at, members, out);
}

void add_deliveries(const ModelNode& node, const ModelMessage& message, Action action,
                    std::vector<Action>& out) {
  add(node, action, out);
  // A leader ignores a RequestVote with a higher term unless it has lost its quorum, so also
  // explore stepping down first.
  if (!is_leader(node) || message.kind != MessageKind::request_vote) return;
  if (message.term <= node.now.term) return;
  action.steps_down = true;
  add(node, action, out);
}

void add_link_actions(const ModelState& model_state, u8 from, u8 to, std::vector<Action>& out) {
  const ModelState::Link& link = model_state.links[from][to];
  if (link.size == 0) return;
  const ModelNode& node = model_state.nodes[to];
  Action action{.kind = ActionKind::deliver, .node = to, .other = from};
  add_deliveries(node, link.at[0], action, out);
  if (node.down != 0) {
    out.push_back({.kind = ActionKind::lose_at_down_node, .node = to, .other = from});
  } else if (model_state.drops > 0) {
    out.push_back({.kind = ActionKind::drop, .node = to, .other = from});
  }
  if (model_state.duplicates > 0) {
    action.kind = ActionKind::duplicate;
    add_deliveries(node, link.at[0], action, out);
  }
  if (model_state.overtakes == 0) return;
  action.kind = ActionKind::deliver_out_of_order;
  for (action.position = 1; action.position < link.size; ++action.position) {
    add_deliveries(node, link.at[action.position], action, out);
  }
}

}  // namespace

void enabled_actions(const ModelState& model_state, const Bounds& bounds,
                     std::vector<Action>& out) {
  out.clear();
  for (u8 node = 0; node < bounds.nodes; ++node) add_node_actions(model_state, bounds, node, out);
  for (u8 to = 0; to < bounds.nodes; ++to) {
    for (u8 from = 0; from < bounds.nodes; ++from) add_link_actions(model_state, from, to, out);
  }
}

}  // namespace snowflk::sim::exhaustive
