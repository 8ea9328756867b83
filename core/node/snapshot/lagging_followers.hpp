// The leader's bookkeeping for lagging followers: how long they have lagged, whether they are out
// of space, and the backoff after aborted snapshot transfers.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

class LaggingFollowers {
 public:
  struct Follower {
    NodeId id;
    std::optional<WallTime> lagging_since{};  // timestamp of the first committed entry it lacks
    Instant out_of_space_until{};             // the follower counts as out of space until this time
    Instant snapshot_blocked_until{};         // no snapshot transfer starts before this time
    Instant transfer_backoff_until{};         // end of the backoff, which an idle leader ignores
    SNOWFLK_STATE(id, lagging_since, out_of_space_until, snapshot_blocked_until,
                  transfer_backoff_until);
  };

  Follower& of(NodeId member) {
    const auto found = std::ranges::find(followers_, member, &Follower::id);
    return found != followers_.end() ? *found : followers_.emplace_back(Follower{.id = member});
  }
  [[nodiscard]] Follower of(NodeId member) const {
    const auto found = std::ranges::find(followers_, member, &Follower::id);
    return found != followers_.end() ? *found : Follower{.id = member};
  }

  /// Whether the periodic check of followers is due. Clears the followers when the term changes.
  bool is_follower_check_due(Instant now, Duration interval, Term term) {
    if (term != term_) {
      followers_.clear();
    } else if (now < next_follower_check_at_) {
      return false;
    }
    term_ = term;
    next_follower_check_at_ = now + interval;
    return true;
  }

  /// Records an aborted transfer. No new one starts before on_merges_done(), because it would pin
  /// the same obsolete files. The merges are expected to finish by `merge_deadline`.
  void on_transfer_aborted(NodeId voter, Instant transfer_backoff_until, Instant merge_deadline) {
    of(voter).transfer_backoff_until = transfer_backoff_until;
    merge_deadline_ = merge_deadline;
  }
  /// Called when compaction is idle. Allows new transfers.
  void on_merges_done() { merge_deadline_ = kNever; }
  [[nodiscard]] bool awaits_merges() const { return merge_deadline_ != kNever; }
  /// Whether an idle leader should stop waiting for compaction, which may never finish on a full
  /// disk, and send its existing snapshot.
  [[nodiscard]] bool is_compaction_overdue(Instant now, bool is_idle) const {
    return is_idle && now >= merge_deadline_;
  }
  /// Whether a transfer may start. `is_idle` means that the leader is idle, so pinning files costs
  /// nothing.
  [[nodiscard]] bool may_start_transfer(NodeId voter, Instant now, bool is_idle) const {
    const Follower follower = of(voter);
    if (awaits_merges() && !is_compaction_overdue(now, is_idle)) return false;
    if (now < follower.snapshot_blocked_until) return false;
    return is_idle || now >= follower.transfer_backoff_until;
  }

 private:
  std::vector<Follower> followers_;
  Term term_;
  Instant next_follower_check_at_;
  Instant merge_deadline_ = kNever;  // kNever unless transfers are waiting for merges
  SNOWFLK_STATE(followers_, term_, next_follower_check_at_, merge_deadline_);
};

}  // namespace snowflk::node
