// Checks that each error reply, report of a full disk and step-down has a cause.
//
// The history checkers accept any error, because a failed command has no effect. Without this
// checker, a node that refuses half of its requests for no reason would pass. An error that a
// follower relays is judged at the leader that sent it.
#pragma once

#include "sim/systems/full/check/causes/clock_agreement.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/check/causes/node_timeline.hpp"

namespace snowflk::sim {

class ExplainedErrors {
 public:
  struct Step {
    const World& world;
    const StepRecord& record;
    const StepView& view;
    const NodeTimeline& timeline;
    const DamageRecord& damage;
  };
  Finding observe(const Step& step);

 private:
  /// What could make a leader step down or refuse a command, on its own clock.
  struct Leader {
    std::array<Instant, kNodesMax> last_reply_at{};  // by follower; zero if none in this term
    std::optional<Instant> disk_busy_since;
    ClockAgreement clocks;
    bool has_own_removal = false;  // in its log, as of its last step in Raft
  };

  void track_node(const StepView& view);
  [[nodiscard]] Finding check_replies(const Step& step) const;
  [[nodiscard]] bool explains_error(const Step& step, std::string_view text,
                                    const NodeTimeline::Request* request) const;
  [[nodiscard]] Finding check_events(const Step& step) const;
  [[nodiscard]] bool explains_step_down(const Step& step, const raft::SteppedDown& event) const;

  std::array<Leader, kNodesMax> leaders_{};
};

}  // namespace snowflk::sim
