#include "sim/host/shrink/shrunk_file.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/scenario/run/twice.hpp"
#include "sim/search/scenario_export.hpp"

namespace snowflk::host {

using sim::search::RecordedRun;
using sim::search::SearchContext;

std::optional<FileError> ShrunkFile::write(const RecordedRun& recording, SearchContext& effort) {
  const auto again = sim::scenario::parse(sim::search::file_of(recording, failure_, origin_),
                                          *target_.service, target_.user_code);
  if (!again) {
    return FileError{Exit::usage, fmt::format("{}: the shrunk scenario cannot be saved: {}",
                                              origin_, again.error().text)};
  }
  effort.twice = sim::scenario::needs_two_runs(failure_.property);
  const auto trial = sim::search::run_candidate(*again, again->seed, effort);
  if (effort.stopped()) return std::nullopt;
  if (!trial.failure.is_same_failure(failure_)) {
    return FileError{
        Exit::usage,
        fmt::format(
            "{}: the shrunk scenario has a different outcome when it is read from a file: {}",
            origin_, trial.failure.none() ? "it passes" : trial.failure.sentence)};
  }
  if (auto problem = write_file(path_, sim::search::file_of(recording, trial.failure, origin_))) {
    return problem;
  }
  last_ = Content{.scenario = recording.scenario, .trial = trial};
  return std::nullopt;
}

void ShrunkFile::checkpoint(const RecordedRun& recording, const SearchContext& search) {
  constexpr int kShrinkToCheckpointRatio = 20;  // Checkpoints take at most 1/20 of the time.
  const Clock::time_point begun = Clock::now();
  if (begun < next_) return;
  SearchContext effort;  // separate, so that these runs do not count against the search
  effort.pass = "saving a checkpoint";
  effort.uses_external_program = search.uses_external_program;
  effort.is_quiet = search.is_quiet;
  effort.runs = search.runs;
  effort.steps = search.steps;
  effort.should_continue = search.should_continue;
  const RecordedRun written = sim::search::to_file_form(recording, effort);
  // Ignore errors: a later, smaller scenario may succeed, and the final write reports them.
  if (!effort.stopped()) static_cast<void>(write(written, effort));
  const Clock::time_point ended = Clock::now();
  next_ = ended + std::max<Clock::duration>(kSaveEvery, kShrinkToCheckpointRatio * (ended - begun));
}

}  // namespace snowflk::host
