// Executes one model action using the production code: one raft::Raft per node, and the durability
// gate, which holds a message back until the state that it reports is durable.
//
// Each action loads the state of its nodes into these Rafts. Each thread needs its own Stepper.
#pragma once

#include <optional>
#include <vector>

#include "core/node/replication/durability_gate.hpp"
#include "core/raft/raft.hpp"
#include "sim/search/exhaustive/action.hpp"
#include "sim/search/exhaustive/properties.hpp"

namespace snowflk::sim::exhaustive {

enum class StepResult : u8 {
  done,
  no_effect,      // the action is impossible, or changes nothing
  link_overflow,  // a link is full
  violated,       // a property is violated; see `violated()`
};

/// A message that a step sent, or that waits for a sync which does not complete before the sender
/// crashes.
struct SentMessage {
  u8 from = 0;
  u8 to = 0;
  bool is_held_until_crash = false;
  ModelMessage message;
};

class Stepper {
 public:
  explicit Stepper(const Bounds& bounds);

  /// Executes `action`, which must come from enabled_actions(). Afterwards `model_state` is
  /// valid only if the result is `done` or `violated`.
  StepResult apply(ModelState& model_state, const Action& action);
  /// Records all subsequently sent messages in `into`. Null disables recording.
  void record_sends(std::vector<SentMessage>* into) { sends_ = into; }
  /// The property that the last step violated, if any.
  [[nodiscard]] const std::optional<PropertyViolation>& violated() const { return violation_; }

 private:
  [[nodiscard]] bool dispatch_action(ModelState& model_state, const Action& action);
  [[nodiscard]] bool campaign(ModelState& model_state, const Action& action);
  void deliver_pre_vote(const ModelState& model_state, u8 candidate_id,
                        const raft::Outgoing& pre_vote_request);
  void step_down(ModelState& model_state, u8 id);
  [[nodiscard]] bool receive(ModelState& model_state, const Action& action);
  [[nodiscard]] bool change(ModelState& model_state, const Action& action);

  void load(const ModelState& model_state, u8 id);
  void finish(ModelState& model_state, u8 id);
  void process_output(ModelState& model_state, u8 id);
  void release_durable_messages(ModelState& model_state, u8 id);
  void send(ModelState& model_state, u8 from, const raft::Outgoing& outgoing);
  void check_step(ModelState& model_state, u8 id);
  void prune_ignored_messages(ModelState& model_state) const;
  [[nodiscard]] bool has_effect(const ModelNode& node, u8 from, const ModelMessage& message) const;

  Bounds bounds_;
  std::vector<raft::Raft> rafts_;
  std::vector<SentMessage>* sends_ = nullptr;

  // Scratch state for the current step.
  raft::State state_;
  raft::Output output_;
  raft::Output pre_vote_output_;
  std::vector<raft::EntryInfo> entries_;
  std::vector<raft::Configuration> configurations_;  // the configurations in `entries_`
  std::vector<raft::Event> events_;
  node::DurabilityGate durability_gate_;
  u64 ticket_ = 0;
  u64 durable_ticket_ = 0;
  bool stays_unsynced_ = false;
  bool persistent_state_changed_ = false;
  bool link_overflow_ = false;
  std::optional<PropertyViolation> violation_;
};

}  // namespace snowflk::sim::exhaustive
