// Checks the `serving` property: a quiescent cluster answers reads, and every participant accepts
// writes. Does not verify the replies' contents, or availability while faults are active.
#pragma once

#include <optional>

#include "sim/base/step_view.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Checks one round of final reads. Construct it when the round begins.
class FinalReadRoundChecker {
 public:
  explicit FinalReadRoundChecker(const World& world);

  /// REQUIRES: the cluster is quiescent again.
  [[nodiscard]] Finding check(const World& world) const;
  /// Returns true if an election or a repair during the round could explain an unanswered read.
  [[nodiscard]] bool saw_election_or_repair(const World& world) const;

 private:
  u32 participant_count_;
  bool leader_participates_;
  bool all_followed_leader_;
  Term term_;
  u64 repair_count_;
};

/// Call when `node` has rejected a write. That is tolerated until `limit`, and a violation after.
Finding check_failed_write(const World& world, NodeId node, VirtualTime limit);

// Checks that a quiescent cluster answers every read. The history checkers verify the values.

/// Far longer than any reply takes, so a client that waits this long cannot miss one.
inline constexpr Duration kFinalReplyTimeout = seconds(3);

/// Returns a final read that should have been answered but was not. A read is exempt if:
/// - its client's timeout is so short that the reply may still have been in flight;
/// - its node no longer participates, e.g. because a read detected corruption;
/// - a single-node cluster rejected it because the value is corrupt;
/// - it was rejected and the clients can issue more concurrent reads than a node will queue.
std::optional<Clients::FinalRead> unanswered_read(const World& world);

}  // namespace snowflk::sim
