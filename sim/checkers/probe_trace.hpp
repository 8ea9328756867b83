// Shows what happened in a failed probe. Probes are deterministic, so nothing is recorded while one
// runs. After a failure it is repeated twice: to find the stage that failed, and to show it.
#pragma once

#include <string_view>

#include "core/base/types.hpp"
#include "sim/base/cloned.hpp"

namespace snowflk::sim {

class Checks;
class World;
struct StepRecord;

/// Receives the failed stage of a probe. Arguments are valid only for the call.
class ProbeObserver : public Polymorphic {
 public:
  /// Reports an action or observation of the probe. Always called before any probe_event(). `copy`
  /// is the probe's copy of the world, and already reflects the stages that passed.
  virtual void probe_action(const World& /*copy*/, std::string_view /*text*/) {}
  /// Called after an event in `copy`. Its id is zero if only one node was copied.
  virtual void probe_event(const World& /*copy*/, const StepRecord& /*record*/) {}
};

/// Follows one repetition of a probe through its stages.
class ProbeTrace {
 public:
  ProbeTrace() = default;
  ProbeTrace(ProbeObserver& observer, u32 shown_stage)
      : observer_(&observer), shown_stage_(shown_stage) {}

  /// Begins the next stage. `action` completes the sentence "the probe ...".
  void begin_stage(const World& copy, std::string_view action);
  /// Stops tracing. For a probe that keeps running after it has failed.
  void end() { has_ended_ = true; }
  [[nodiscard]] u32 stages() const { return stage_count_; }
  /// Null unless the current stage is shown.
  [[nodiscard]] ProbeObserver* observer() const {
    return stage_count_ == shown_stage_ && !has_ended_ ? observer_ : nullptr;
  }

 private:
  ProbeObserver* observer_ = nullptr;
  u32 shown_stage_ = 0;
  u32 stage_count_ = 0;
  bool has_ended_ = false;
};

/// Shows the probe that failed with `sentence` after the latest event of `world`, if there is one.
void show_failed_probe(const World& world, const Checks& checks, std::string_view sentence,
                       ProbeObserver& observer);

}  // namespace snowflk::sim
