#include "sim/host/shrink/shrink_run.hpp"

#include <algorithm>

#include "sim/host/base/stop_signals.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/shrink/explained_page.hpp"
#include "sim/search/explain.hpp"
#include "sim/search/record.hpp"
#include "sim/search/shrink.hpp"
#include "sim/search/shrink_script.hpp"
#include "sim/search/simpler_options.hpp"
#include "sim/search/smaller_world.hpp"
#include "sim/search/written.hpp"

namespace snowflk::host {
namespace {

using sim::search::Effort;
using sim::search::Failure;
using sim::search::Recording;
using sim::search::Shrunk;

/// Converts the run into an explicit schedule, unless it is one already. A short run is recorded
/// with the fewest fault classes that still fail; a long one has its world reduced first. If no
/// recording fails, returns the reduced world with `scenario.recorded` false.
Recording recorded(const FailedRun& failed, const Failure& failure, u64 runs_max, Effort& effort) {
  const auto& scenario = failed.loaded.scenario;
  const std::size_t long_schedule = scenario.system().tuning().long_schedule;
  const sim::WorldOptions drawn = sim::scenario::run_options(scenario, failed.seed);
  if (auto before = sim::search::recorded_before(scenario, drawn, failure, effort)) {
    return *std::move(before);
  }
  const auto record = [&](const sim::WorldOptions& options) {
    return sim::search::record_failure(scenario, options, failure, effort);
  };
  sim::WorldOptions smaller = drawn;
  if (sim::search::try_out(scenario, failed.seed, effort).events < 4 * long_schedule) {
    smaller = sim::search::simpler_options(scenario, drawn, failure, effort);
    auto first = record(smaller);
    if (first && first->scenario.script.size() < long_schedule) return *std::move(first);
  }
  smaller = sim::search::smaller_world(scenario, smaller, failure, runs_max, effort);
  if (auto second = record(smaller)) return *std::move(second);
  if (auto whole = record(drawn)) return *std::move(whole);
  Recording world{.scenario = scenario, .options = smaller};
  world.scenario.nodes = smaller.nodes;
  world.scenario.recorded = false;
  return world;
}

/// Shrinks the schedule, then shrinks it again in its file representation. That uses relative
/// delays and identifies messages by queue position, which can make further steps removable.
Shrunk in_both_forms(const Recording& recording, const Failure& failure,
                     sim::search::ShrinkOptions& options, Effort& effort) {
  Shrunk shrunk = sim::search::shrink(recording, failure, options, effort);
  std::size_t before = SIZE_MAX;
  while (shrunk.recording.scenario.script.size() < before) {
    before = shrunk.recording.scenario.script.size();
    options.runs_max -= std::min(options.runs_max, shrunk.runs);
    const Recording written = sim::search::with_round_waits(
        sim::search::as_written(shrunk.recording, effort), failure, effort);
    if (effort.stopped()) return shrunk;
    shrunk = sim::search::shrink(written, failure, options, effort);
  }
  options.runs_max -= std::min(options.runs_max, shrunk.runs);
  return shrunk;
}

/// Re-records and re-shrinks the result until it stops getting smaller.
Shrunk smallest(const Recording& recording, const Failure& failure,
                sim::search::ShrinkOptions options, Effort& effort) {
  Shrunk shrunk = in_both_forms(recording, failure, options, effort);
  while (shrunk.minimal && !effort.stopped()) {
    const Recording& last = shrunk.recording;
    const auto again = sim::search::recorded_before(last.scenario, last.options, failure, effort);
    if (!again) break;
    Shrunk next = in_both_forms(*again, failure, options, effort);
    if (next.recording.scenario.script.size() >= last.scenario.script.size()) break;
    shrunk = std::move(next);
  }
  if (effort.stopped()) return shrunk;
  shrunk.recording = sim::search::with_leaders_named(shrunk.recording, effort);
  return shrunk;
}

/// Writes the final result. If the shutdown grace period expires first, the file keeps the last
/// checkpoint.
std::optional<FileProblem> write_last(ShrunkFile& file, const Shrunk& shrunk, bool stopped) {
  Effort last;
  if (!stopped) return file.write(shrunk.recording, last);
  last.may_go_on = [](const Effort&) { return !StopSignals::time_is_up(); };
  return file.write(sim::search::as_written(shrunk.recording, last), last);
}

}  // namespace

std::string shrunk_file_name(const FailedRun& run) {
  return file_name_of(run.loaded, run.seed) + ".min.json";
}

std::expected<bool, FileProblem> shrink_into(ShrunkFile& file, const FailedRun& failed,
                                             const Failure& failure, u64 runs_max, Effort& effort) {
  const sim::search::ShrinkOptions options{
      .runs_max = runs_max,
      .smaller = [&](const Recording& less) { file.checkpoint(less, effort); }};
  const auto& scenario = failed.loaded.scenario;
  Shrunk shrunk;
  if (sim::search::is_of_claim(failure)) {
    const Recording whole{.scenario = scenario,
                          .options = sim::scenario::run_options(scenario, failed.seed)};
    shrunk = sim::search::shrink_script(whole, failure, options, effort);
  } else {
    shrunk.recording = recorded(failed, failure, runs_max, effort);
    if (effort.stopped()) return false;
    if (shrunk.recording.scenario.recorded) {
      shrunk = smallest(shrunk.recording, failure, options, effort);
    } else if (!scenario.script.empty()) {
      shrunk = sim::search::shrink_script(shrunk.recording, failure, options, effort);
    }
  }
  if (auto problem = write_last(file, shrunk, effort.stopped())) {
    return std::unexpected(*std::move(problem));
  }
  return shrunk.minimal;
}

bool write_shrunk_report(const std::string& path, const FailedRun& original, const ShrunkFile& file,
                         const Failure& failure, bool minimal, Effort& effort) {
  /// Annotating costs two runs per step, so it is skipped for a long script that is not minimal.
  constexpr std::size_t kLabelledMax = 200;
  StopSignals::lift_time_limit();
  if (!file.last()) return write_explained_report(path, original, failure, {}, nullptr);
  const auto loaded = load_scenario(original.loaded.target, file.path());
  if (!loaded) return false;
  const u64 seed = loaded->scenario.seed;
  const Recording schedule{.scenario = loaded->scenario,
                           .options = sim::scenario::run_options(loaded->scenario, seed)};
  const bool labels =
      effort.goes_on() && (minimal || loaded->scenario.script.size() <= kLabelledMax);
  const auto explanation =
      labels ? sim::search::explain(schedule, failure, effort) : sim::search::Explanation{};
  return write_explained_report(path, {.loaded = *loaded, .seed = seed}, failure, explanation,
                                effort.stopped() ? nullptr : &original);
}

}  // namespace snowflk::host
