// The checkers of a user's Raft. They demand only what holds for every Raft.
#pragma once

#include "sim/systems/raft/raft_checks.hpp"
#include "sim/systems/user/user_node.hpp"
#include "sim/systems/user_raft/any_raft_steps.hpp"

namespace snowflk::sim {

class UserRaftChecks final : public RaftChecks {
 public:
  explicit UserRaftChecks(const WorldOptions& options)
      : RaftChecks(options, ElectionSafety{true}) {}
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<UserRaftChecks>(*this);
  }
  void expect(const std::string& property) override { expected_ = property; }

 protected:
  void check_step(const World& world, const StepView& view) override {
    note_user_properties(view);
    view.note_checked("terms_rise");
    keep(vote_once_.observe_user_raft(view));
    for (Violation& wrong : any_raft_steps_.observe(world, view)) {
      if (!waive(wrong) && (!expected_ || expected_ == wrong.property)) keep(std::move(wrong));
    }
    keep(leader_append_only_.observe(view));
    if (view.events.empty()) return;
    check_figure3(view);
    committed_log_.observe(view);
  }

 private:
  AnyRaftSteps any_raft_steps_;
  std::optional<std::string> expected_;
};

}  // namespace snowflk::sim
