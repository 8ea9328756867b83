#include "sim/host/shrink/shrink_run.hpp"

#include <algorithm>

#include "sim/host/base/stop_signals.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/shrink/explanation.hpp"
#include "sim/search/explain.hpp"
#include "sim/search/record.hpp"
#include "sim/search/scenario_export.hpp"
#include "sim/search/shrink/passes.hpp"
#include "sim/search/shrink/shrink.hpp"
#include "sim/search/shrink/shrink_script.hpp"
#include "sim/search/shrink/simpler_options.hpp"
#include "sim/search/shrink/smaller_world.hpp"

namespace snowflk::host {
namespace {

using sim::search::Failure;
using sim::search::RecordedRun;
using sim::search::SearchContext;
using sim::search::ShrinkResult;

/// Converts the run into an explicit schedule, unless it is one already. A short run is recorded
/// with the fewest fault classes that still fail; a long one has its world reduced first. If no
/// recording fails, returns the reduced world with `scenario.recorded` false.
RecordedRun recorded(const LoadedRun& failed_run, const Failure& failure, u64 runs_max,
                     SearchContext& context) {
  const auto& scenario = failed_run.loaded.scenario;
  const std::size_t long_schedule_steps = scenario.system().tuning.long_schedule_steps;
  const sim::WorldOptions generated_options = sim::scenario::run_options(scenario, failed_run.seed);
  if (auto before =
          sim::search::recording_from_shrunk_file(scenario, generated_options, failure, context)) {
    return *std::move(before);
  }
  const auto record = [&](const sim::WorldOptions& options) {
    return sim::search::record_failure(scenario, options, failure, context);
  };
  sim::WorldOptions smaller = generated_options;
  if (sim::search::run_candidate(scenario, failed_run.seed, context).events <
      4 * long_schedule_steps) {
    smaller = sim::search::simpler_options(scenario, generated_options, failure, context);
    auto first = record(smaller);
    if (first && first->scenario.script.size() < long_schedule_steps) return *std::move(first);
  }
  smaller = sim::search::smaller_world(scenario, smaller, failure, runs_max, context);
  if (auto second = record(smaller)) return *std::move(second);
  if (auto original_run = record(generated_options)) return *std::move(original_run);
  RecordedRun world{.scenario = scenario, .options = smaller};
  world.scenario.nodes = smaller.nodes;
  world.scenario.recorded = false;
  return world;
}

/// Shrinks the schedule, then shrinks it again in its file representation. That uses relative
/// delays and identifies messages by queue position, which can make further steps removable.
ShrinkResult shrink_recorded_and_exported(const RecordedRun& recording, const Failure& failure,
                                          sim::search::ShrinkOptions& options,
                                          SearchContext& context) {
  ShrinkResult shrunk = sim::search::shrink(recording, failure, options, context);
  std::size_t before = SIZE_MAX;
  while (shrunk.recording.scenario.script.size() < before) {
    before = shrunk.recording.scenario.script.size();
    options.runs_max -= std::min(options.runs_max, shrunk.runs);
    const RecordedRun exported = sim::search::with_rounded_waits(
        sim::search::to_scenario_file_steps(shrunk.recording, context), failure, context);
    if (context.stopped()) return shrunk;
    shrunk = sim::search::shrink(exported, failure, options, context);
  }
  options.runs_max -= std::min(options.runs_max, shrunk.runs);
  return shrunk;
}

/// Re-records and re-shrinks the result until it stops getting smaller.
ShrinkResult shrink_to_fixed_point(const RecordedRun& recording, const Failure& failure,
                                   sim::search::ShrinkOptions options, SearchContext& context) {
  ShrinkResult shrunk = shrink_recorded_and_exported(recording, failure, options, context);
  while (shrunk.minimal && !context.stopped()) {
    const RecordedRun& last = shrunk.recording;
    const auto rerecorded =
        sim::search::recording_from_shrunk_file(last.scenario, last.options, failure, context);
    if (!rerecorded) break;
    ShrinkResult next = shrink_recorded_and_exported(*rerecorded, failure, options, context);
    if (next.recording.scenario.script.size() >= last.scenario.script.size()) break;
    shrunk = std::move(next);
  }
  if (context.stopped()) return shrunk;
  shrunk.recording = sim::search::with_election_notes(shrunk.recording, context);
  return shrunk;
}

ShrinkResult shrink_world_first(const LoadedRun& failed_run, const Failure& failure,
                                const sim::search::ShrinkOptions& options, SearchContext& context) {
  RecordedRun run = recorded(failed_run, failure, options.runs_max, context);
  if (context.stopped()) return {.recording = std::move(run)};
  if (run.scenario.recorded) return shrink_to_fixed_point(run, failure, options, context);
  if (run.scenario.script.empty()) return {.recording = std::move(run)};
  return sim::search::shrink_script(run, failure, options, context);
}

/// For slow external programs. Reducing the world takes hundreds of full runs, so this first
/// shrinks the original run's schedule, and reduces the world only if the result is still too long.
ShrinkResult shrink_schedule_first(const LoadedRun& failed_run, const Failure& failure,
                                   const sim::search::ShrinkOptions& options,
                                   SearchContext& context) {
  const auto& scenario = failed_run.loaded.scenario;
  const auto schedule = sim::search::record_failure(
      scenario, sim::scenario::run_options(scenario, failed_run.seed), failure, context);
  if (!schedule) return shrink_world_first(failed_run, failure, options, context);
  ShrinkResult first = shrink_to_fixed_point(*schedule, failure, options, context);
  const std::size_t steps = first.recording.scenario.script.size();
  if (steps <= sim::search::kReadableStepsMax || context.stopped()) return first;
  const auto is_better = [&](const RecordedRun& run) {
    return run.scenario.recorded && run.scenario.script.size() < steps;
  };
  const auto save_if_better = [&](const RecordedRun& run) {
    if (is_better(run)) options.smaller(run);
  };
  const ShrinkResult second =
      shrink_world_first(failed_run, failure, {options.runs_max, save_if_better}, context);
  return is_better(second.recording) ? second : first;
}

/// For programs that allow only a few hundred runs.
ShrinkResult shrink_faults_first(const LoadedRun& failed_run, const Failure& failure,
                                 const sim::search::ShrinkOptions& options,
                                 SearchContext& context) {
  const auto& scenario = failed_run.loaded.scenario;
  const auto script = sim::search::record_fault_script(
      scenario, sim::scenario::run_options(scenario, failed_run.seed), failure, context);
  if (!script && scenario.system().tuning.scripts_only_faults) {
    return {.recording = {.scenario = scenario,
                          .options = sim::scenario::run_options(scenario, failed_run.seed)}};
  }
  if (!script) return shrink_schedule_first(failed_run, failure, options, context);
  ShrinkResult shrunk = sim::search::shrink(*script, failure, options, context);
  shrunk.recording = sim::search::with_rounded_waits(
      sim::search::to_scenario_file_steps(shrunk.recording, context), failure, context);
  return shrunk;
}

/// Writes the final result. If the shutdown grace period expires first, the file keeps the last
/// checkpoint.
std::optional<FileError> write_final_result(ShrunkFile& file, const ShrinkResult& shrunk,
                                            bool stopped) {
  SearchContext last;
  if (!stopped) return file.write(shrunk.recording, last);
  last.should_continue = [](const SearchContext&) { return !StopSignals::grace_period_expired(); };
  return file.write(sim::search::to_scenario_file_steps(shrunk.recording, last), last);
}

}  // namespace

std::string shrunk_file_name(const LoadedRun& run) {
  return file_name_of(run.loaded, run.seed) + ".min.json";
}

std::expected<bool, FileError> shrink_to_file(ShrunkFile& file, const LoadedRun& failed_run,
                                              const Failure& failure, u64 runs_max,
                                              SearchContext& context) {
  const sim::search::ShrinkOptions options{
      .runs_max = runs_max,
      .smaller = [&](const RecordedRun& candidate) { file.checkpoint(candidate, context); }};
  const auto& scenario = failed_run.loaded.scenario;
  ShrinkResult shrunk;
  if (sim::search::is_expectation_failure(failure)) {
    const RecordedRun original_run{
        .scenario = scenario, .options = sim::scenario::run_options(scenario, failed_run.seed)};
    shrunk = sim::search::shrink_script(original_run, failure, options, context);
  } else if (const auto& tuning = scenario.system().tuning;
             tuning.scripts_only_faults || (tuning.has_expensive_runs && !scenario.recorded)) {
    shrunk = shrink_faults_first(failed_run, failure, options, context);
  } else if (context.uses_external_program && !scenario.recorded) {
    shrunk = shrink_schedule_first(failed_run, failure, options, context);
  } else {
    shrunk = shrink_world_first(failed_run, failure, options, context);
  }
  if (auto problem = write_final_result(file, shrunk, context.stopped())) {
    return std::unexpected(*std::move(problem));
  }
  return shrunk.minimal;
}

bool write_shrunk_report(const std::string& path, const LoadedRun& original, const ShrunkFile& file,
                         const Failure& failure, bool minimal, SearchContext& context) {
  /// Annotating costs two runs per step, so it is skipped for a long script that is not minimal.
  constexpr std::size_t kAnnotatedStepsMax = 200;
  StopSignals::disable_grace_period_limit();
  if (!file.last()) return write_explained_report(path, original, failure, {}, nullptr);
  const auto loaded = load_scenario(original.loaded.target, file.path());
  if (!loaded) return false;
  const u64 seed = loaded->scenario.seed;
  const RecordedRun schedule{.scenario = loaded->scenario,
                             .options = sim::scenario::run_options(loaded->scenario, seed)};
  const bool should_annotate = context.should_keep_running() &&
                               (minimal || loaded->scenario.script.size() <= kAnnotatedStepsMax);
  const auto explanation = should_annotate ? sim::search::explain(schedule, failure, context)
                                           : sim::search::Explanation{};
  return write_explained_report(path, {.loaded = *loaded, .seed = seed}, failure, explanation,
                                context.stopped() ? nullptr : &original);
}

}  // namespace snowflk::host
