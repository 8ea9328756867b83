#include "sim/check/convergence/serving.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/check/convergence/answered_reads.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/rules.hpp"

namespace snowflk::sim {
namespace {

bool all_participants_follow(const World& world, NodeId leader) {
  return std::ranges::all_of(world.nodes(), [&](NodeId node) {
    if (!is_participant(world, node)) return true;
    const auto raft = world.raft(node);
    if (!raft || leader.nobody() || raft->leader != leader) return false;
    return node == leader || convergence_rules_of(world).is_known_to_leader(world, node, leader);
  });
}

}  // namespace

FinalReadRoundChecker::FinalReadRoundChecker(const World& world)
    : participant_count_(participant_count(world)),
      leader_participates_(!world.leader().nobody() && is_participant(world, world.leader())),
      all_followed_leader_(all_participants_follow(world, world.leader())),
      term_(current_leader_term(world)),
      repair_count_(convergence_rules_of(world).repair_count(world)) {}

Finding FinalReadRoundChecker::check(const World& world) const {
  if (world.options().safety_only || !leader_participates_ ||
      participant_count(world) != participant_count_) {
    return std::nullopt;
  }
  const auto read = unanswered_read(world);
  if (!read) return std::nullopt;
  return violation_of("serving",
                      fmt::format("the cluster was quiescent, but n{} did not answer operation {}",
                                  read->node.value, read->operation.value + 1));
}

bool FinalReadRoundChecker::saw_election_or_repair(const World& world) const {
  return !all_followed_leader_ || current_leader_term(world) != term_ ||
         convergence_rules_of(world).repair_count(world) != repair_count_;
}

Finding check_failed_write(const World& world, NodeId node, VirtualTime limit) {
  if (world.now() < limit) return std::nullopt;
  return violation_of(
      "serving",
      fmt::format("{} after the faults were healed, n{} participates but accepts no write",
                  print(world.options().converge_within), node.value));
}

}  // namespace snowflk::sim
