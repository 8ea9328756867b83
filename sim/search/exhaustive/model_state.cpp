#include "sim/search/exhaustive/model_state.hpp"

#include <algorithm>

namespace snowflk::sim::exhaustive {
namespace {

ModelState empty_model_state(const Bounds& bounds) {
  ModelState model_state;
  model_state.joining_nodes = bounds.joining_nodes;
  model_state.changes = static_cast<u8>(bounds.changes);
  model_state.entries = static_cast<u8>(bounds.entries);
  model_state.drops = static_cast<u8>(bounds.drops);
  model_state.duplicates = static_cast<u8>(bounds.duplicates);
  model_state.overtakes = static_cast<u8>(bounds.overtakes);
  model_state.heartbeats = static_cast<u8>(bounds.heartbeats);
  model_state.leader_by_term.fill(kNobody);
  return model_state;
}

/// Distributes `remaining` crashes among the nodes from `node` on, at most `per_node_max` to each.
void distribute_crashes(ModelState model_state, u8 nodes, u32 node, u32 per_node_max, u32 remaining,
                        std::vector<ModelState>& out) {
  if (remaining == 0) return out.push_back(model_state);
  if (node == nodes) return;
  const u32 initial_members = u32{nodes} - model_state.joining_nodes;
  if (node < initial_members) {
    // One option is to give all remaining crashes to the joining nodes.
    distribute_crashes(model_state, nodes, initial_members, remaining, remaining, out);
  }
  for (u32 node_crashes = std::min(per_node_max, remaining); node_crashes > 0; --node_crashes) {
    model_state.nodes[node].crashes = static_cast<u8>(node_crashes);
    distribute_crashes(model_state, nodes, node + 1,
                       node + 1 == initial_members ? remaining : node_crashes,
                       remaining - node_crashes, out);
  }
}

}  // namespace

ModelConfiguration configuration_at(const ModelState& model_state, u8 nodes, const ModelLog& log,
                                    u8 index) {
  for (u32 at = model_state.configurations.size == 0 ? 0 : index; at > 0; --at) {
    const u8 number = configuration_of_entry(log.at[at - 1]);
    if (number != 0) return model_state.configurations.at[number - 1U];
  }
  const auto initial_members = static_cast<u8>((1U << (nodes - model_state.joining_nodes)) - 1);
  return {.members = initial_members, .voters = initial_members};
}

ModelConfiguration advance_membership(const ModelConfiguration& from, u8 changed_nodes) {
  const u32 removed_node_mask = u32{changed_nodes} & from.voters;
  return {.members = static_cast<u8>((u32{from.members} | changed_nodes) & ~removed_node_mask),
          .voters = static_cast<u8>(from.voters ^ (u32{changed_nodes} & from.members))};
}

std::vector<ModelState> initial_states(const Bounds& bounds) {
  std::vector<ModelState> model_states;
  distribute_crashes(empty_model_state(bounds), bounds.nodes, 0, bounds.crashes, bounds.crashes,
                     model_states);
  return model_states;
}

}  // namespace snowflk::sim::exhaustive
