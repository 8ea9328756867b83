#include "sim/host/shrink/shrunk_file.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/scenario/run/twice.hpp"
#include "sim/search/written.hpp"

namespace snowflk::host {

using sim::search::Effort;
using sim::search::Recording;

std::optional<FileProblem> ShrunkFile::write(const Recording& recording, Effort& effort) {
  const auto again = sim::scenario::parse(sim::search::file_of(recording, failure_, origin_),
                                          *target_.service, target_.user_code);
  if (!again) {
    return FileProblem{Exit::usage, fmt::format("{}: the shrunk scenario cannot be saved: {}",
                                                origin_, again.error().text)};
  }
  effort.twice = sim::scenario::needs_two_runs(failure_.property);
  const auto trial = sim::search::try_out(*again, again->seed, effort);
  if (effort.stopped()) return std::nullopt;
  if (!trial.failure.is_like(failure_)) {
    return FileProblem{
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

void ShrunkFile::checkpoint(const Recording& recording, const Effort& search) {
  constexpr int kSaveShare = 20;  // Checkpoints take at most 1/20 of the time.
  const Clock::time_point begun = Clock::now();
  if (begun < next_) return;
  Effort effort;  // separate, so that these runs do not count against the search
  effort.pass = "saving a checkpoint";
  effort.tests_program = search.tests_program;
  effort.is_quiet = search.is_quiet;
  effort.runs = search.runs;
  effort.steps = search.steps;
  effort.may_go_on = search.may_go_on;
  const Recording written = sim::search::as_written(recording, effort);
  // Ignore errors: a later, smaller scenario may succeed, and the final write reports them.
  if (!effort.stopped()) static_cast<void>(write(written, effort));
  const Clock::time_point ended = Clock::now();
  next_ = ended + std::max<Clock::duration>(kSaveEvery, kSaveShare * (ended - begun));
}

}  // namespace snowflk::host
