// What a leader knows of followers that are behind: since when, who has no room, and whose install
// it has given up.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

/// A copyable value.
class Laggards {
 public:
  struct Follower {
    NodeId id;
    std::optional<WallTime> lacks_since{};  // the stamp of the first committed entry that it lacks
    Instant no_log_until{};                 // it has no room for entries
    Instant no_snapshot_until{};            // nor for a snapshot
    Instant paused_until{};                 // until then, only an idle leader begins an install
    SNOWFLK_STATE(id, lacks_since, no_log_until, no_snapshot_until, paused_until);
  };

  Follower& of(NodeId member) {
    const auto found = std::ranges::find(followers_, member, &Follower::id);
    return found != followers_.end() ? *found : followers_.emplace_back(Follower{.id = member});
  }
  [[nodiscard]] Follower of(NodeId member) const {
    const auto found = std::ranges::find(followers_, member, &Follower::id);
    return found != followers_.end() ? *found : Follower{.id = member};
  }

  /// Whether it is time to look at the followers again. What was known in other terms is forgotten.
  bool is_due(Instant now, Duration every, Term term) {
    if (term != term_) {
      followers_.clear();
    } else if (now < look_at_) {
      return false;
    }
    term_ = term;
    look_at_ = now + every;
    return true;
  }

  /// Notes that an install was given up. No other begins before merged(): it would hold on to the
  /// same obsolete files. The merges should have ended by `merged_by`.
  void give_up(NodeId voter, Instant paused_until, Instant merged_by) {
    of(voter).paused_until = paused_until;
    merged_by_ = merged_by;
  }
  /// No snapshot and no merge is due.
  void merged() { merged_by_ = kNever; }
  /// A full disk may never take the next snapshot. An idle leader then sends the one that it has.
  [[nodiscard]] bool is_stuck(Instant now, bool quiet) const { return quiet && now >= merged_by_; }
  /// Whether an install may begin. `quiet`: the leader is idle, so an install holds back no files.
  [[nodiscard]] bool may_begin(NodeId voter, Instant now, bool quiet) const {
    const Follower follower = of(voter);
    const bool awaits_merges = merged_by_ != kNever && !is_stuck(now, quiet);
    if (awaits_merges || now < follower.no_snapshot_until) return false;
    return quiet || now >= follower.paused_until;
  }

 private:
  std::vector<Follower> followers_;
  Term term_;
  Instant look_at_;
  Instant merged_by_ = kNever;  // never: no install waits for merges
  SNOWFLK_STATE(followers_, term_, look_at_, merged_by_);
};

}  // namespace snowflk::node
