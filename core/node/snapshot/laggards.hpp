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
  /// same obsolete files.
  void give_up(NodeId voter, Instant paused_until) {
    of(voter).paused_until = paused_until;
    awaits_merges_ = true;
  }
  /// No snapshot and no merge is due.
  void merged() { awaits_merges_ = false; }
  /// Whether an install may begin. `quiet`: the leader is idle, so an install holds back no files.
  [[nodiscard]] bool may_begin(NodeId voter, Instant now, bool quiet) const {
    const Follower follower = of(voter);
    if (awaits_merges_ || now < follower.no_snapshot_until) return false;
    return quiet || now >= follower.paused_until;
  }

 private:
  std::vector<Follower> followers_;
  Term term_;
  Instant look_at_;
  bool awaits_merges_ = false;
  SNOWFLK_STATE(followers_, term_, look_at_, awaits_merges_);
};

}  // namespace snowflk::node
