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
  nothing,  // the action is impossible, or changes nothing
  no_room,  // a link is full
  broken,   // a property is violated; see `broken()`
};

/// A message that a step sent, or that waits for a sync which does not complete before the sender
/// crashes.
struct Sent {
  u8 from = 0;
  u8 to = 0;
  bool waits_for_ever = false;
  SmallMessage message;
};

class Stepper {
 public:
  explicit Stepper(const Bounds& bounds);

  /// Executes `action`, which must come from actions_of(world). Afterwards `world` is valid only if
  /// the result is `done` or `broken`.
  StepResult apply(SmallWorld& world, const Action& action);
  /// Records all subsequently sent messages in `into`. Null disables recording.
  void note_sends(std::vector<Sent>* into) { sends_ = into; }
  /// The property that the last step violated, if any.
  [[nodiscard]] const std::optional<Broken>& broken() const { return broken_; }

 private:
  [[nodiscard]] bool act(SmallWorld& world, const Action& action);
  [[nodiscard]] bool campaign(SmallWorld& world, const Action& action);
  void ask(const SmallWorld& world, u8 asker, const raft::Outgoing& question);
  void step_down(SmallWorld& world, u8 id);
  [[nodiscard]] bool receive(SmallWorld& world, const Action& action);
  [[nodiscard]] bool change(SmallWorld& world, const Action& action);

  void load(const SmallWorld& world, u8 id);
  void finish(SmallWorld& world, u8 id);
  void absorb(SmallWorld& world, u8 id);
  void open_gate(SmallWorld& world, u8 id);
  void send(SmallWorld& world, u8 from, const raft::Outgoing& outgoing);
  void observe(SmallWorld& world, u8 id);
  void forget_ignored_messages(SmallWorld& world) const;
  [[nodiscard]] bool has_effect(const SmallNode& node, u8 from, const SmallMessage& message) const;

  Bounds bounds_;
  std::vector<raft::Raft> rafts_;
  std::vector<Sent>* sends_ = nullptr;

  // Scratch state for the current step.
  raft::State state_;
  raft::Output output_;
  raft::Output answer_;
  std::vector<raft::EntryInfo> entries_;
  std::vector<raft::Configuration> configurations_;  // the configurations in `entries_`
  std::vector<raft::Event> events_;
  node::DurabilityGate gate_;
  u64 ticket_ = 0;
  u64 durable_ticket_ = 0;
  bool dooms_ = false;
  bool changed_ = false;
  bool no_room_ = false;
  std::optional<Broken> broken_;
};

}  // namespace snowflk::sim::exhaustive
