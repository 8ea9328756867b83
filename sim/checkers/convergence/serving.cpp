#include "sim/checkers/convergence/serving.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/checkers/convergence/rules.hpp"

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

std::optional<Clients::FinalRead> unanswered_read(const World& world) {
  const WorkloadOptions& workload = world.options().workload;
  const NodeBounds& bounds = world.options().node;
  const u64 concurrent_reads = u64{workload.clients} * workload.pipeline;
  const bool may_overflow_read_queue =
      concurrent_reads > std::min(bounds.pending_reads_max, bounds.peer_reads_max);
  const Duration drop_delay =
      may_overflow_read_queue ? convergence_rules_of(world).dropped_read_delay(world) : Duration{0};
  const bool has_short_timeout = workload.timeout < kFinalReplyTimeout + drop_delay;
  for (const Clients::FinalRead& read : world.clients().final_reads()) {
    const Outcome outcome = world.history().operation(read.operation).outcome;
    if (outcome == Outcome::ok || !is_participant(world, read.node)) continue;
    if (outcome == Outcome::failed &&
        (may_overflow_read_queue || convergence_rules_of(world).reads_lost_value(world, read))) {
      continue;
    }
    if (outcome != Outcome::unknown || !has_short_timeout) return read;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
