// Incrementally re-runs an edited scenario. It resumes from the last checkpoint within the
// unchanged prefix of the script, so only the rest has to be simulated.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/report/page/report_collector.hpp"
#include "sim/report/play/script_edit.hpp"
#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::play {

/// A longer run ends with the violation scenario::kRunStoppedProperty.
inline constexpr u32 kEventsMax = 250'000;

/// A run in progress, with the report data collected so far.
struct ReportedRun {
  class Page final : public page::ReportCollector {
   public:
    using ReportCollector::ReportCollector;
    [[nodiscard]] bool should_keep_running() const override {
      return data().events() <= kEventsMax;
    }
    void event(const World& world, const StepRecord& record) override;

    const Checks* checks = nullptr;
    /// The event that first violated a waived property. Until one does, the latest event.
    u32 first_waived_event = 0;
  };

  ReportedRun(std::shared_ptr<const scenario::Scenario> source, const WorldOptions& options);
  /// Copies `other` for an edited scenario. REQUIRES: the steps executed so far are unchanged.
  ReportedRun(const ReportedRun& other, std::shared_ptr<const scenario::Scenario> source);

  std::shared_ptr<const scenario::Scenario> scenario;
  Page page;
  scenario::RunState state;
  /// The initial position, and the position after each completed script step.
  std::vector<StepBoundary> step_boundaries;
};

class Rerun {
 public:
  /// Runs the scenario to completion, including the final checks.
  std::unique_ptr<ReportedRun> run(const std::shared_ptr<const scenario::Scenario>& scenario);
  /// How many events the last run skipped by resuming from a checkpoint.
  [[nodiscard]] u64 events_skipped() const { return events_skipped_; }

 private:
  void drop_stale_checkpoints(const scenario::Scenario& scenario);
  bool do_next_step(ReportedRun& run);
  void take_checkpoint(const ReportedRun& run);

  /// The last scenario as JSON: everything except the script, then one element per step.
  std::vector<std::string> scenario_parts_;
  std::vector<std::unique_ptr<ReportedRun>> checkpoints_;  // oldest first
  u64 events_skipped_ = 0;
};

}  // namespace snowflk::sim::play
