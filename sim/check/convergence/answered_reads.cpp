#include "sim/check/convergence/answered_reads.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/check/convergence/participants.hpp"
#include "sim/check/state/keydir_matches_map.hpp"

namespace snowflk::sim {
namespace {

/// Whether the read names a key whose value the only node has lost.
bool reads_a_lost_value(const World& world, const Clients::FinalRead& read) {
  if (world.options().protocol || !world.members().is_only_voter(world.leader())) return false;
  std::vector<std::string_view> words;
  world.history().words(world.history().operation(read.operation), words);
  return std::any_of(words.begin() + 1, words.end(), [&](std::string_view key) {
    return has_lost_value(world.host(read.node), key);
  });
}

}  // namespace

std::optional<Clients::FinalRead> unanswered_read(const World& world) {
  const WorkloadOptions& workload = world.options().workload;
  const NodeBounds& bounds = world.options().node;
  const u64 at_once = u64{workload.clients} * workload.pipeline;
  const bool may_be_busy = at_once > std::min(bounds.pending_reads_max, bounds.peer_reads_max);
  // A busy leader drops a question. A protocol node does not ask again, but refuses at its timeout.
  const Duration dropped =
      world.options().protocol && may_be_busy ? world.options().node.request_timeout : Duration{0};
  const bool impatient = workload.timeout < kAnswerTimeout + dropped;
  for (const Clients::FinalRead& read : world.clients().final_reads()) {
    const Outcome outcome = world.history().operation(read.operation).outcome;
    if (outcome == Outcome::ok || !is_in_core(world, read.node)) continue;
    if (outcome == Outcome::failed && (may_be_busy || reads_a_lost_value(world, read))) continue;
    if (outcome != Outcome::unknown || !impatient) return read;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
