// A copy of a world for a probe to experiment on. A copy of the run's checkers observes it, so the
// probe stops at the first violation and a livelocked node cannot make it run forever.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/checkers/checks.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

class ProbeWorld {
 public:
  /// `checks` and `trace`, which may be null, must outlive this object and its copies.
  ProbeWorld(const World& world, Checks& checks, ProbeTrace* trace)
      : world_(world), checks_(checks.clone()), run_checks_(&checks), trace_(trace) {
    checks_->stop_probing();
    world_.disable_digest();
  }

  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] ScriptControls controls() { return ScriptControls{world_}; }
  [[nodiscard]] CheckedProperties& checked() const { return run_checks_->checked(); }
  void end_workload() { world_.limit_operations(0); }
  void minimize_latency() { sim::minimize_latency(world_); }

  /// Runs one event. Returns false if none is due by `end` or a violation has been found.
  bool step(VirtualTime end);
  void run_for(Duration duration);
  /// Runs until `ready` returns true. Returns false if that does not happen within `duration`.
  template <class Ready>
  bool wait(Duration duration, Ready&& ready) {
    const VirtualTime end = world_.now() + duration;
    while (!ready()) {
      if (!step(end)) return ready();
    }
    return true;
  }
  /// Compares the keys and values of all nodes with the committed log.
  void check_full_state() { checks_->check_full_state(world_); }

  /// The first violation found in this copy, if any.
  [[nodiscard]] const Finding& violation() const { return checks_->violation(); }
  /// Returns true if a node has detected injected corruption.
  [[nodiscard]] bool found_damage() const { return found_damage_; }
  /// The number of TimeoutNow messages received by any node.
  [[nodiscard]] u64 timeout_now_count() const { return timeout_now_count_; }
  /// Sends a command and waits for its RESP2 reply. Returns an empty string if the command was not
  /// executed or timed out.
  std::string reply_to(NodeId node, const std::vector<std::string_view>& words);

  /// Begins a stage; only the one that fails is shown. See ProbeTrace::begin_stage().
  void begin_stage(std::string_view action) const {
    if (trace_ != nullptr && !violation()) trace_->begin_stage(world_, action);
  }
  /// Reports a change to `node` that produces no event.
  void narrate(NodeId node, std::string_view text) const;

 protected:
  void end_trace() {
    if (trace_ != nullptr) trace_->end();
  }

 private:
  [[nodiscard]] ProbeObserver* observer() const {
    return trace_ == nullptr ? nullptr : trace_->observer();
  }

  World world_;
  Cloned<Checks> checks_;
  Checks* run_checks_;
  ProbeTrace* trace_;
  bool found_damage_ = false;
  u64 timeout_now_count_ = 0;
};

}  // namespace snowflk::sim
