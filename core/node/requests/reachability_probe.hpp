// Verifies that a majority is reachable before a membership change. Only probes sent after the
// request arrived count, because a member that replied just before may have crashed since.
#pragma once

#include "core/node/outbox/context.hpp"

namespace snowflk::node {

class ReachabilityProbe {
 public:
  /// Whether a majority of `voters` has answered a probe sent after `arrived_at`. Sends a probe
  /// once per heartbeat interval. REQUIRES: the node is the leader, and all of `voters` are current
  /// members.
  bool has_majority(const Context& context, raft::Raft& raft, const raft::Configuration& voters,
                    Instant arrived_at, raft::Output& out) {
    const bool is_new_request = term_ != context.term() || request_arrived_at_ != arrived_at;
    if (is_new_request || context.now >= next_probe_at_) {
      const u64 round = raft.call_roll(out);
      if (is_new_request) first_round_ = round;
      term_ = context.term();
      request_arrived_at_ = arrived_at;
      next_probe_at_ = context.now + context.options.heartbeat_interval;
    }
    return voters.holds_for_majority([&](NodeId voter) {
      return voter == context.options.self || raft.progress(voter).read_round >= first_round_;
    });
  }
  [[nodiscard]] Instant next_probe_at() const { return next_probe_at_; }

 private:
  Term term_;
  Instant request_arrived_at_;
  Instant next_probe_at_;
  u64 first_round_ = 0;
  SNOWFLK_STATE(term_, request_arrived_at_, next_probe_at_, first_round_);
};

}  // namespace snowflk::node
