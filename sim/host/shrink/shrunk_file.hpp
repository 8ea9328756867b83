// The output file of `sim shrink`. It is checkpointed periodically, so that an interrupted search
// still leaves a result.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "sim/host/base/files.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::host {

class ShrunkFile {
 public:
  ShrunkFile(std::string path, sim::search::Failure failure, const LoadedRun& original)
      : path_(std::move(path)),
        failure_(std::move(failure)),
        origin_(original.origin()),
        target_(original.loaded.target) {}

  /// Serializes `recording`, which comes from `to_scenario_file_steps`, verifies that the text
  /// still fails in the same way, and writes it. Leaves the file unchanged if `context` is stopped.
  std::optional<FileError> write(const sim::search::RecordedRun& recording,
                                 sim::search::SearchContext& context);
  /// Converts and writes an intermediate result, at a limited rate. Does not affect the search.
  void checkpoint(const sim::search::RecordedRun& recording,
                  const sim::search::SearchContext& search);

  struct Content {
    sim::scenario::Scenario scenario;
    sim::search::AttemptResult run_result;  // the result of running the file
  };
  /// The last contents written, if any.
  [[nodiscard]] const std::optional<Content>& last() const { return last_written_; }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  using Clock = std::chrono::steady_clock;
  std::string path_;
  sim::search::Failure failure_;
  std::string origin_;
  Target target_;
  std::optional<Content> last_written_;
  Clock::time_point next_checkpoint_ = Clock::now();

  static constexpr std::chrono::seconds kCheckpointInterval{5};
};

}  // namespace snowflk::host
