// Drives the replica consistency check (comparison.hpp): sends its messages and persists the
// results that must survive a restart.
#pragma once

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/membership.hpp"

namespace snowflk::node {

class Auditor {
 public:
  explicit Auditor(const Options& options) : comparison_(options) {}
  /// Restores a suspected divergence that was persisted before the restart.
  void start(const Membership& membership) {
    comparison_.resume(membership.directories().suspect_slice_midpoint());
  }
  [[nodiscard]] const Comparison& comparison() const { return comparison_; }

  /// Starts a round of the check, sends this node's state hash to the leader, or broadcasts the
  /// collected hashes, whichever is due.
  void make_progress(const Context& context, Membership& membership);
  /// Schedules the next round early. Called when a member has started.
  void schedule_early_round(Instant now) { comparison_.schedule_early_round(now); }
  /// Must be called after every applied entry.
  void on_applied(const Context& context) {
    comparison_.on_applied(context.replica, context.store, context.out());
  }
  void on_hash_request(const Context& context, NodeId from,
                       const wire::CompareRequest& hash_request);
  void on_reply(Instant now, NodeId from, const wire::CompareReply& reply) {
    comparison_.on_reply(now, from, reply);
  }
  /// Handles the hashes of a finished round. Sets `MemberDirectories::state_has_diverged()` if this
  /// node has diverged from a majority.
  void on_round_hashes(const Context& context, Membership& membership, NodeId from,
                       const wire::ComparisonResult& round_hashes);
  ReadResult on_read(const Context& context, const ReadDone& input) {
    return ReadResult::handled_if(
        comparison_.on_read(input.id, input.bytes, context.store, context.out()));
  }
  [[nodiscard]] Instant deadline() const { return comparison_.deadline(); }

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(comparison_.confirmed() <= context.replica.applied());
  }

 private:
  void sync_members(const Membership& membership);
  void clear_divergence(const Context& context, Membership& membership);

  Comparison comparison_;
  SNOWFLK_STATE(comparison_);
};

}  // namespace snowflk::node
