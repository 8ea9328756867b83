// Shows the world after any event of a run. The timeline keeps copies of the world. To show a
// moment, it takes the nearest earlier copy and repeats the few events from there.
//
// A copy is cheap, because it shares all memory that neither side changes. Their number is bounded,
// however long the run is. There is also a copy wherever a script changed the world by hand, so
// that the world's own steps lead from each copy to the next.
//
// If the world cannot fork, the timeline keeps no copies and repeats the run from its seed.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::timeline {

/// The world after an event, and the event.
struct Moment {
  World world;
  std::string line;  // the event's line in a trace
};

class Timeline final : public scenario::Watcher {
 public:
  /// The most copies that are made at regular intervals. Beyond that every second one is dropped.
  static constexpr std::size_t kCopiesMax = 256;
  static constexpr u64 kEventsPerCopyMin = 512;

  Timeline() = default;
  /// For a run whose world may be unable to fork. `scenario` must outlive it.
  explicit Timeline(const scenario::Scenario& scenario) : scenario_(&scenario) {}

  void event(const World& world, const StepRecord& record) override;
  void touched(const World& world) override;

  /// The number of the last event. The first is 1.
  [[nodiscard]] u64 events() const { return digests_.size(); }
  [[nodiscard]] std::size_t copies() const { return copies_.size(); }
  /// The last event at or before `at`; 0 if every event was later.
  [[nodiscard]] u64 event_at(VirtualTime at) const;
  /// The moment after `event`. Fails, with a sentence, if the repeated events differ from those of
  /// the run. REQUIRES: 1 <= event <= events().
  [[nodiscard]] std::expected<Moment, std::string> at(u64 event) const;

 private:
  struct Copy {
    u64 event = 0;         // the last event before the copy
    bool by_hand = false;  // the copy includes a change that a script made after that event
    World world;
  };
  void thin_out();
  [[nodiscard]] std::expected<Moment, std::string> from_seed(u64 event) const;

  const scenario::Scenario* scenario_ = nullptr;
  std::vector<Copy> copies_;
  std::size_t regular_copies_ = 0;  // how many of them are not `by_hand`
  u64 events_per_copy_ = kEventsPerCopyMin;
  std::vector<Digest> digests_;     // after each event
  std::vector<VirtualTime> times_;  // of each event
  std::string first_line_;
};

}  // namespace snowflk::sim::timeline
