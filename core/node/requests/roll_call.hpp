// Finds out which members answer after a request has come. One that answered a moment before may
// be gone.
#pragma once

#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// A copyable value.
class RollCall {
 public:
  /// Whether a majority of `voters` has answered a question from after `came`. If not, it asks,
  /// once in each heartbeat. REQUIRES: the node leads, and has all these voters as members.
  bool has_majority(const Context& context, raft::Raft& raft, const raft::Configuration& voters,
                    Instant came, raft::Output& out) {
    const bool is_new = term_ != context.term() || came_ != came;
    if (is_new || context.now >= again_at_) {
      const u64 round = raft.call_roll(out);
      if (is_new) first_round_ = round;
      term_ = context.term();
      came_ = came;
      again_at_ = context.now + context.options.heartbeat_interval;
    }
    return voters.holds_for_majority([&](NodeId voter) {
      return voter == context.options.self || raft.progress(voter).read_round >= first_round_;
    });
  }
  [[nodiscard]] Instant again_at() const { return again_at_; }

 private:
  Term term_;
  Instant came_;
  Instant again_at_;
  u64 first_round_ = 0;
  SNOWFLK_STATE(term_, came_, again_at_, first_round_);
};

}  // namespace snowflk::node
