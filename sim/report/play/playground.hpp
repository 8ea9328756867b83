// The back end of the playground (docs/try/PAGE.md). The browser holds the only state, a
// scenario text. Each call takes that text and returns the report data for the edited scenario.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "sim/report/play/rerun.hpp"

namespace snowflk::sim::play {

class Playground {
 public:
  /// A run's `PageData::pack()` output with the scenario in its header, or an error message.
  using ReportOrError = std::expected<std::string, std::string>;

  /// `raft` is a user-supplied implementation, or null for the built-in node.
  explicit Playground(const AnyProtocol* raft = nullptr) : raft_(raft) {}

  ReportOrError open(const std::string& text);
  /// Replays up to `position`, executes `steps` (a JSON array), and runs a little longer.
  ReportOrError apply_steps_at(const std::string& text, const ViewerPosition& position,
                               std::string_view steps);
  /// Replays the scenario and runs it a little longer.
  ReportOrError extend(const std::string& text);
  /// Runs `seed` without building a report. Returns the verdict and digest: "pass 32f5...".
  [[nodiscard]] ReportOrError run_for_verdict(const std::string& text, u64 seed) const;

  [[nodiscard]] const Rerun& rerun() const { return rerun_; }

 private:
  /// Runs the scenario and builds its report. `first_new_step` is the index of the first newly
  /// added step.
  ReportOrError run_and_report(const std::string& text, std::optional<std::size_t> first_new_step);

  const AnyProtocol* raft_;
  Rerun rerun_;
  // Cached from the last run shown.
  std::string text_;
  std::shared_ptr<const scenario::Scenario> scenario_;
  std::vector<StepBoundary> step_boundaries_;
  VirtualTime end_time_;
};

}  // namespace snowflk::sim::play
