// The file of `sim shrink`. It is written at the end, and now and then before, so that a search
// which is stopped or killed leaves a result.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "sim/host/base/files.hpp"
#include "sim/host/run/failed_run.hpp"
#include "sim/search/trial.hpp"

namespace snowflk::host {

class ShrunkFile {
 public:
  ShrunkFile(std::string path, sim::search::Failure failure, const FailedRun& original)
      : path_(std::move(path)),
        failure_(std::move(failure)),
        origin_(original.origin()),
        target_(original.loaded.target) {}

  /// Writes a recording in the form of a file (search::as_written), after its text has been read
  /// and run. Returns why it cannot be written. If `effort` is stopped, the file stays as it is.
  std::optional<FileProblem> write(const sim::search::Recording& recording,
                                   sim::search::Effort& effort);
  /// Writes a recording in any form, unless the file was written not long ago. The search does not
  /// depend on that.
  void checkpoint(const sim::search::Recording& recording, const sim::search::Effort& search);

  struct Content {
    sim::scenario::Scenario scenario;
    sim::search::Trial trial;  // the run of the file
  };
  /// What the file has; nothing if it has not been written.
  [[nodiscard]] const std::optional<Content>& last() const { return last_; }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  using Clock = std::chrono::steady_clock;
  std::string path_;
  sim::search::Failure failure_;
  std::string origin_;
  Target target_;
  std::optional<Content> last_;
  Clock::time_point next_ = Clock::now();

  static constexpr std::chrono::seconds kSaveEvery{5};
};

}  // namespace snowflk::host
