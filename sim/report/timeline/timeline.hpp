// Time travel: reconstructs the world after any event of a run. The timeline keeps periodic copies
// of the world as checkpoints, and replays from the nearest earlier one.
//
// Copies are cheap because they share unmodified memory, and the number of periodic ones is bounded
// however long the run is. Another copy is taken whenever a script modifies the world directly, so
// that World::step() alone leads from each copy to the next.
//
// If the world cannot be copied cheaply, the timeline replays the run from its seed instead.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::timeline {

/// The state of the world right after an event, with that event's trace line.
struct WorldAtEvent {
  World world;
  std::string line;  // the event's line in a trace
};

class Timeline final : public scenario::Watcher {
 public:
  /// The maximum number of periodic copies. Beyond it, every second one is dropped.
  static constexpr std::size_t kPeriodicCheckpointsMax = 256;
  static constexpr u64 kEventsPerCheckpointMin = 512;

  Timeline() = default;
  /// Also supports worlds that must be replayed from the seed. `scenario` must outlive this object.
  explicit Timeline(const scenario::Scenario& scenario) : scenario_(&scenario) {}

  void event(const World& world, const StepRecord& record) override;
  void on_world_modified(const World& world) override;

  /// The number of the last event. The first is 1.
  [[nodiscard]] u64 events() const { return digests_.size(); }
  [[nodiscard]] std::size_t copies() const { return checkpoints_.size(); }
  /// The last event at or before `at`; 0 if every event was later.
  [[nodiscard]] u64 event_at(VirtualTime at) const;
  /// Returns the world after `event`, or an error message if the replay diverges from the original
  /// run. REQUIRES: 1 <= event <= events().
  [[nodiscard]] std::expected<WorldAtEvent, std::string> at(u64 event) const;

 private:
  struct WorldCheckpoint {
    u64 event = 0;                     // the last event before the copy
    bool after_script_change = false;  // includes a script's change made after that event
    World world;
  };
  void halve_checkpoints();
  [[nodiscard]] std::expected<WorldAtEvent, std::string> replay_from_seed(u64 event) const;

  const scenario::Scenario* scenario_ = nullptr;
  std::vector<WorldCheckpoint> checkpoints_;
  std::size_t periodic_checkpoints_ = 0;  // excludes those taken after a script change
  u64 events_per_checkpoint_ = kEventsPerCheckpointMin;
  std::vector<Digest> digests_;  // the run's digest after each event
  std::vector<VirtualTime> event_times_;
  std::string first_trace_line_;
};

}  // namespace snowflk::sim::timeline
