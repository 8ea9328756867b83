// Extends the convergence check to cover corruption, repair and state divergence in full nodes.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/systems/full/check/state/keydir_matches_map.hpp"
#include "sim/systems/full/check/storage/refusals.hpp"
#include "sim/systems/full/converge/converge.hpp"
#include "sim/systems/full/converge/operator_duties.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Returns true if a removed node is running and reachable but has not learned of its removal.
bool is_unaware_of_removal(const World& world, NodeId node) {
  if (world.members().has(node) || !can_participate(world, node) || !world.is_up(node)) {
    return false;
  }
  const node::Node& former_member = full_node(world, node);
  return former_member.phase() == node::Phase::running &&
         !former_member.directories().is_removed() &&
         former_member.options().always_sends_handshake;
}

/// A directory that is found corrupt before it is admitted gets no data from its peers.
bool is_corrupt_before_admission(const Host& host) {
  const node::Node& node = full_node(host);
  return node.phase() == node::Phase::refusing && !node.directories().begun();
}

/// Returns true if the node is awaiting repair and `leader` is able to provide it, or if it awaits
/// a repair that no peer can provide.
bool is_due_for_repair(const World& world, NodeId node, NodeId leader) {
  const Host& host = world.host(node);
  if (!world.members().has(node)) return false;
  if (!full_node(host).is_repairing() || host.has_wrong_member_list ||
      world.has_permanent_fault(node)) {
    return false;
  }
  if (is_corrupt_before_admission(host)) return true;
  if (world.has_permanent_fault(leader) || !full_node(world, leader).can_compact()) return false;
  return !full_node(host).directories().refuses(leader) &&
         !full_node(world, leader).directories().refuses(node);
}

/// A node with a corrupt value abstains from state comparison, unless it is the only member.
bool abstains_from_comparison(const World& world, NodeId node) {
  if (world.members().ids().size() == 1) return false;
  return world.host(node).disk.has_had_data_fault() &&
         full_node(world, node).comparison().last_hash_failed();
}

/// Returns true if `node` abstains for good. The scrub that would find its corrupt value runs only
/// while all members participate, and the others form a majority.
bool abstains_permanently(const World& world, NodeId node) {
  const bool is_scrubbing =
      participant_count(world) == world.member_ids().size() && world.members().can_spare(node);
  return !is_scrubbing && abstains_from_comparison(world, node);
}

/// Returns true if state comparison cannot find the divergence, because a member abstains for good
/// and all the others agree.
bool abstention_hides_divergence(const World& world) {
  bool has_abstention = false;
  std::set<CanaryKeyState> compared_states;
  for (const NodeId member : world.member_ids()) {
    if (!world.is_up(member)) continue;
    if (abstains_permanently(world, member)) {
      has_abstention = true;
    } else {
      compared_states.insert(canary_key_state(world.host(member)));
    }
  }
  return has_abstention && compared_states.size() <= 1;
}

/// Returns true if a majority has `state`. Nodes with an unusable directory do not count, nor do
/// wiped nodes that are down.
bool majority_has_canary_state(const World& world, CanaryKeyState state) {
  return world.members().holds_for_majority([&](NodeId node) {
    const Host& host = world.host(node);
    if (host.rejected_directory || is_corrupt_before_admission(host) ||
        abstains_from_comparison(world, node)) {
      return false;
    }
    return (world.is_up(node) || !host.wiped) && canary_key_state(host) == state;
  });
}

/// A missing key changes the hash of every keyspace slice, so state comparison stops at the first
/// slice. That can hide differing values among the nodes that do have the key.
bool canary_presence_matches_majority(const World& world, NodeId node) {
  const auto has_key = [&](NodeId id) {
    return canary_key_state(world.host(id)) != CanaryKeyState::absent;
  };
  return has_key(node) && world.members().holds_for_majority(has_key);
}

class FullConvergenceRules final : public ConvergenceRules {
 public:
  [[nodiscard]] bool refuses(const World& world, NodeId node) const override {
    return sim::refuses(world, node);
  }

  // A snapshot can spread a corrupted state, so the outvoted node may be the correct one.
  [[nodiscard]] RefusalCause refusal(const World& world, NodeId node) const override {
    return {.reason = refusal_reason(world, node),
            .damages = damage_explaining_refusal(world, node),
            .is_divergence = diverges_from_majority(world, node) && any_node_has_diverged(world)};
  }

  [[nodiscard]] std::string pending_work(const World& world, NodeId node,
                                         NodeId leader) const override {
    if (is_unaware_of_removal(world, node)) {
      return fmt::format("n{} has not learned that it was removed from the cluster", node.value);
    }
    if (!is_due_for_repair(world, node, leader)) return {};
    return fmt::format("n{} is still waiting for its corrupt data to be repaired", node.value);
  }

  [[nodiscard]] std::string state_difference(const World& world, NodeId node,
                                             NodeId leader) const override {
    if (no_state_has_majority(world)) {
      const node::Comparison& state_comparison = full_node(world, node).comparison();
      if (state_comparison.is_state_suspect() || abstention_hides_divergence(world)) return {};
      if (state_comparison.has_unresolved_divergence() &&
          canary_presence_matches_majority(world, node)) {
        return {};
      }
      return fmt::format(
          "no majority of replicas has the same state, but n{} does not report that the replicas "
          "have diverged",
          node.value);
    }
    if (canary_key_state(world.host(node)) == canary_key_state(world.host(leader))) return {};
    if (abstains_permanently(world, has_minority_state(world, leader) ? leader : node)) return {};
    return fmt::format("n{} and the leader have different states for key \"{}\"", node.value,
                       kCanaryKey);
  }

  [[nodiscard]] bool simulate_operator_actions(scenario::RunState& run) const override {
    return resolve_divergence(run);
  }

  // A follower may be slow to notice that its leader lost power. The restarted leader ignores it
  // until it has completed the handshake on a new stream.
  [[nodiscard]] bool is_known_to_leader(const World& world, NodeId node,
                                        NodeId leader) const override {
    return !full_node(world, leader).options().always_sends_handshake ||
           world.links().streams().stream_is_up(node, leader);
  }

  [[nodiscard]] u64 repair_count(const World& world) const override {
    u64 sum = 0;
    for (const NodeId node : world.nodes()) sum += full_node(world, node).incarnation().value;
    return sum;
  }

  [[nodiscard]] bool reads_lost_value(const World& world,
                                      const Clients::FinalRead& read) const override {
    if (!world.members().is_only_voter(world.leader())) return false;
    std::vector<std::string_view> words;
    world.history().words(world.history().operation(read.operation), words);
    return std::any_of(words.begin() + 1, words.end(), [&](std::string_view key) {
      return has_lost_value(world.host(read.node), key);
    });
  }

  // Zero, because a full node retries a dropped ReadIndex request.
  [[nodiscard]] Duration dropped_read_delay(const World& /*world*/) const override { return {}; }
};

}  // namespace

const ConvergenceRules& full_convergence_rules() {
  static const FullConvergenceRules kRules;
  return kRules;
}

bool has_minority_state(const World& world, NodeId node) {
  return !majority_has_canary_state(world, canary_key_state(world.host(node)));
}

bool no_state_has_majority(const World& world) {
  constexpr std::array kCanaryKeyStates{CanaryKeyState::right, CanaryKeyState::wrong,
                                        CanaryKeyState::absent};
  return any_node_has_diverged(world) &&
         std::ranges::none_of(kCanaryKeyStates, [&](CanaryKeyState state) {
           return majority_has_canary_state(world, state);
         });
}

}  // namespace snowflk::sim
