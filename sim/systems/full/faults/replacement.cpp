#include "sim/systems/full/faults/replacement.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// For each `add` clause of a RAFT.CHANGE, its node, or NodeId{} if no node has that number and
/// directory id.
std::vector<NodeId> added_nodes(const World& world, std::span<const std::string_view> words) {
  std::vector<NodeId> added;
  if (words.front() != "RAFT.CHANGE") return added;
  for (std::size_t at = 1; at + 2 < words.size(); ++at) {
    if (words[at] != "add") continue;
    added.emplace_back();
    for (const NodeId node : world.nodes()) {
      if (words[at + 1] == std::to_string(node.value) &&
          words[at + 2] == std::to_string(directory_of(world, node))) {
        added.back() = node;
      }
    }
  }
  return added;
}

}  // namespace

bool waits_for_replacement(const World& world, NodeId node) {
  const Host& host = world.host(node);
  return world.is_up(node) && host.may_have_other_directory() && world.members().has(node) &&
         full_node(world, node).phase() == node::Phase::waiting;
}

u64 directory_of(const World& world, NodeId node) {
  return full_node(world, node).directories().own();
}

bool request_member_replace(const World& world, ScriptControls controls, NodeId node,
                            u64 directory) {
  constexpr Duration kTimeout = seconds(3);
  const std::string member = std::to_string(node.value);
  const std::string directory_text = std::to_string(directory);
  for (const NodeId other : world.nodes()) {
    const bool is_serving =
        world.is_up(other) && full_node(world, other).phase() == node::Phase::running;
    if (other == node || !is_serving || world.is_paused(other) ||
        world.has_permanent_fault(other)) {
      continue;
    }
    if (!world.members().has(other)) continue;
    const std::array<std::string_view, 3> words{"RAFT.REPLACE", member, directory_text};
    controls.propose(other, words, kTimeout);
    return true;
  }
  return false;
}

bool is_ready_to_join(const World& world, NodeId node) {
  return world.is_up(node) && full_node(world, node).phase() == node::Phase::waiting &&
         full_node(world, node).directories().has_stored_id();
}

void append_member_change_clause(const World& world, std::string_view verb, NodeId node,
                                 std::vector<std::string>& words) {
  words.emplace_back(verb);
  words.push_back(std::to_string(node.value));
  if (verb == "add") words.push_back(std::to_string(directory_of(world, node)));
  if (verb == "add" || verb == "address") {
    words.push_back("n" + std::to_string(node.value) + ":" +
                    std::to_string(1 + world.history().operations().size()));
  }
}

bool adds_wrong_directory(const World& world, std::span<const std::string_view> words) {
  return std::ranges::any_of(added_nodes(world, words), &NodeId::nobody);
}

bool adds_unstored_directory(const World& world, std::span<const std::string_view> words) {
  return std::ranges::any_of(added_nodes(world, words), [&](NodeId node) {
    return !node.nobody() && !full_node(world, node).directories().has_stored_id();
  });
}

}  // namespace snowflk::sim
