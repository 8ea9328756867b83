// An in-memory node that runs user-supplied code. It translates simulator inputs into callbacks.
#pragma once

#include "sim/systems/in_memory/in_memory_node.hpp"
#include "sim/systems/user/input_budget.hpp"
#include "sim/systems/user/user_instance.hpp"

namespace snowflk::sim {

class UserNode : public InMemoryNode, protected UserBinding {
 public:
  UserNode(const WorldOptions& world, NodeId id)
      : InMemoryNode(world, id), user_code_(world.user_code) {}

  void crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) override;
  [[nodiscard]] NodeTraits traits() const override;
  /// A recovering node counts as down in the fault model.
  [[nodiscard]] virtual bool is_recovering() const { return false; }
  /// The longest timer that the node has set since it started.
  [[nodiscard]] virtual Duration longest_timer() const {
    return instance_ ? instance_->host().longest_timer() : Duration{0};
  }
  void before_step(World& world) override;
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override;
  /// Reports fatal failures of the user's code, even if checkers are disabled.
  void after_step(World& world, const node::Effects& effects) override;
  void append_calls(std::vector<UserCall>& all_calls) const override {
    all_calls.insert(all_calls.end(), calls_.begin(), calls_.end());
  }
  void walk(state::Visitor& visitor) const override;
  [[nodiscard]] StepNotes notes(const StepRecord& record) const override;
  [[nodiscard]] std::optional<std::string> describe_message(Bytes frame) const override;

 protected:
  /// What the node wrote to standard error in its last step.
  [[nodiscard]] const std::string& captured_output() const { return captured_output_; }
  void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) override;
  void on_frame(const InMemoryStep& step, const node::FrameReceived& input) override;
  void on_deadline(const InMemoryStep& step) override;
  /// Calls on_written() for each newly durable write. Returns the next timer deadline.
  Instant finish_step(const InMemoryStep& step) override;

  /// Runs after the callbacks for one input. `from` is the sender if the input was a message.
  virtual void after_callbacks(const InMemoryStep& /*step*/, NodeId /*from*/) {}
  /// Visits the state that the user's object has reported; its internals are opaque.
  virtual void walk_reported_state(state::Visitor& visitor) const = 0;

  /// Creates the user's object of the last start again, by repeating its calls.
  void rebuild(const InMemoryStep& step) { std::ignore = instance_->rebuild(*this, step); }
  // call() and inspect() do nothing once the user's code has failed.
  void call(const InMemoryStep& step, UserCall call);
  void inspect(const std::function<Finding(const AnyServer&)>& reader);

  [[nodiscard]] const AnyProtocol& code() const { return *user_code_; }
  /// Null if the node is down, or is a copy that has not been rebuilt yet.
  [[nodiscard]] const AnyServer* server() const {
    return instance_ ? instance_->server() : nullptr;
  }
  [[nodiscard]] UserHost& user_host() { return instance_->host(); }
  [[nodiscard]] std::span<const UserCall> calls() const { return calls_; }
  [[nodiscard]] const PartialStep& partial_step() const { return partial_step_; }

 private:
  const AnyProtocol* user_code_;
  std::optional<UserInstance> instance_;
  u64 last_reported_write_ = 0;  // last write reported through on_written()
  Finding failure_;              // after_step() prefixes its message with "node N".
  InputBudget input_budget_;
  PartialStep partial_step_;
  // The calls and the output of the last step.
  std::vector<UserCall> calls_;
  std::string captured_output_;
};

/// Marks as checked the properties that every step of a UserNode verifies.
void mark_user_properties_checked(const StepView& view);

}  // namespace snowflk::sim
