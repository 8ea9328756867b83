#include "sim/search/record.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/search/recording/attempt.hpp"
#include "sim/search/rewrite/rewrites.hpp"

namespace snowflk::sim::search {

using scenario::Step;

namespace {

/// Removes `wake` steps whose timer is not due on replay. Disks are faster in a schedule and reads
/// are instant, so a node may have finished its work early and set a later timer. Waking it anyway
/// would advance its clock to that deadline.
RecordedRun with_due_wakes(const RecordedRun& recording, SearchContext& context) {
  const RecordedRun with_conditional_wakes = with_wakes_if_due(recording);
  const auto run = run_guarded(with_conditional_wakes.scenario, with_conditional_wakes.options,
                               nullptr, context);
  return without_early_wakes(recording, run.skipped_step_indexes);
}

/// Retries the recording with several seeds and the original run's latencies. After healing the
/// cluster runs unscripted, and timing may decide whether it converges. The seed also decides how
/// much of a failed write reaches the disk.
std::optional<RecordedRun> with_other_seeds(const RecordedRun& recording,
                                            const WorldOptions& recorded, const Failure& failure,
                                            SearchContext& context) {
  constexpr u64 kSeedsTried = 24;
  const auto make_candidate = [&](u64 index) {
    RecordedRun reseeded = recording;
    if (index > 0) reseeded.options.seed = reseeded.scenario.seed = index;
    if (!reseeded.scenario.heal) return reseeded;
    reseeded.options.network.delay_min = recorded.network.delay_min;
    reseeded.options.network.delay_mean = recorded.network.delay_mean;
    reseeded.options.disk.read_mean = recorded.disk.read_mean;
    reseeded.options.disk.write_mean = recorded.disk.write_mean;
    reseeded.options.disk.sync_mean = recorded.disk.sync_mean;
    return reseeded;
  };
  const auto found = first_reproducing_candidate(failure, kSeedsTried, make_candidate, context);
  if (!found) return std::nullopt;
  return make_candidate(found->index);
}

/// Restores the workload's final reads of every key, which the cluster may fail to answer. All
/// earlier requests are already in the script.
RecordedRun with_final_reads(const RecordedRun& recording, const WorldOptions& recorded) {
  RecordedRun with_reads = recording;
  with_reads.options.workload = recorded.workload;
  with_reads.options.workload.operations = 0;
  return with_reads;
}

/// Copies only the scenario fields that a recording needs, dropping expectations.
RecordedRun without_expectations(const scenario::Scenario& scenario, const WorldOptions& options) {
  RecordedRun recording{.scenario = {}, .options = options};
  recording.scenario.story = scenario.story;
  recording.scenario.nodes = scenario.nodes;
  recording.scenario.seed = options.seed;
  recording.scenario.heal = scenario.heal;
  recording.scenario.recorded = true;
  recording.scenario.held_disk_op_is_in_flight = scenario.held_disk_op_is_in_flight;
  recording.scenario.manual_scheduling = scenario.manual_scheduling;
  recording.scenario.start = scenario.start;
  recording.scenario.versions = scenario.versions;
  recording.scenario.script = scenario.script;
  return recording;
}

}  // namespace

std::optional<RecordedRun> recording_from_shrunk_file(const scenario::Scenario& scenario,
                                                      const WorldOptions& options,
                                                      const Failure& failure,
                                                      SearchContext& context) {
  const scenario::Deviations& deviations = scenario.deviations;
  const bool has_search_overrides =
      deviations.crash_point || !deviations.forks.empty() || deviations.priorities;
  if (!scenario.recorded || scenario.swarm || has_search_overrides) return std::nullopt;
  RecordedRun recording = without_expectations(scenario, options);
  auto& script = recording.scenario.script;
  const auto result = run_guarded(scenario, options, nullptr, context);
  for (std::size_t at = 0; at < std::min(script.size(), result.step_start_times.size()); ++at) {
    script[at].not_before = result.step_start_times[at] + std::exchange(script[at].after, {});
  }
  for (const scenario::PickedMessage& picked_messages : result.picked_messages) {
    auto& message = script[picked_messages.step].args<scenario::MessageArgs>();
    message.frame = picked_messages.frame;
    message.ordinal = picked_messages.ordinal;
  }
  context.runs += 1;
  if (!run_candidate(recording, context).failure.is_same_failure(failure)) return std::nullopt;
  return recording;
}

namespace {

/// Returns a variant of `candidate` that reproduces `failure`, if any does.
std::optional<RecordedRun> reproducing_variant(const RecordedRun& candidate, const Failure& failure,
                                               SearchContext& context) {
  const auto reproduces = [&](const RecordedRun& schedule) -> std::optional<RecordedRun> {
    return run_candidate(schedule, context).failure.is_same_failure(failure)
               ? std::optional{schedule}
               : std::nullopt;
  };
  // Peer connections either open and close as recorded, or connect automatically.
  const RecordedRun auto_streams = with_automatic_streams(candidate);
  for (const RecordedRun* base : {&candidate, &auto_streams}) {
    const RecordedRun due_wakes_only = with_due_wakes(*base, context);
    if (auto full_schedule = reproduces(due_wakes_only)) return full_schedule;
    if (due_wakes_only.scenario.script.size() == base->scenario.script.size()) {
      continue;  // already tried
    }
    if (auto full_schedule = reproduces(*base)) return full_schedule;
  }
  return std::nullopt;
}

/// Returns candidate schedules that differ in where the script ends and whether faults are then
/// healed, in the order to try them.
std::vector<RecordedRun> candidate_schedules(const Recorder& recorder,
                                             const scenario::Scenario& scenario,
                                             const WorldOptions& options, const Failure& failure) {
  RecordedRun full_schedule = recorder.recording(scenario, options, false);
  std::vector<RecordedRun> candidates;
  const auto add_candidate_with_healing = [&](RecordedRun candidate) {
    candidate.scenario.heal = true;
    candidates.push_back(candidate);
    if (options.workload.clients == 0 || !options.system->tuning.records_final_reads) return;
    candidates.push_back(with_final_reads(candidate, options));
  };
  const bool is_liveness_failure =
      failure.kind == ViolationKind::liveness && recorder.saw_healing();
  if (!is_liveness_failure) candidates.push_back(full_schedule);
  RecordedRun before_healing = recorder.recording(scenario, options, true);
  const std::size_t healing_step = before_healing.scenario.script.size();
  add_candidate_with_healing(before_healing);
  if (!recorder.saw_healing()) return candidates;
  std::ranges::move(recorder.drop_undelivered_steps(),
                    std::back_inserter(before_healing.scenario.script));
  if (options.system->faults->may_lose_messages(options)) {
    add_candidate_with_healing(std::move(before_healing));
  }
  // The failure may depend on client writes made after faults were healed.
  const auto& script = full_schedule.scenario.script;
  const auto is_request = [](const Step& step) { return step.verb == scenario::Verb::propose; };
  const auto requests_end = static_cast<std::size_t>(
      script.rend() - std::find_if(script.rbegin(), script.rend(), is_request));
  if (requests_end > healing_step && requests_end < script.size() / 2) {
    add_candidate_with_healing(without_steps(full_schedule, requests_end, script.size()));
  }
  if (is_liveness_failure) candidates.push_back(full_schedule);
  add_candidate_with_healing(std::move(full_schedule));
  return candidates;
}

}  // namespace

std::expected<RecordedRun, std::string> record_failure(const scenario::Scenario& scenario,
                                                       const WorldOptions& options,
                                                       const Failure& failure,
                                                       SearchContext& context) {
  context.pass = "recording a schedule";
  std::vector<RecordedRun> fallback_schedules;
  // Try without scripted disk reads first: most failures do not depend on their timing.
  for (const ReadScheduling reads :
       {ReadScheduling::automatic, ReadScheduling::manual_scheduling}) {
    Recorder recorder{reads};
    run_guarded(scenario, options, &recorder, context);
    std::vector<RecordedRun> candidates = candidate_schedules(recorder, scenario, options, failure);
    for (const RecordedRun& candidate : candidates) {
      if (auto full_schedule = reproducing_variant(candidate, failure, context)) {
        return *std::move(full_schedule);
      }
    }
    if (fallback_schedules.empty()) fallback_schedules = std::move(candidates);
  }
  for (const RecordedRun& candidate : fallback_schedules) {
    if (auto reseeded = with_other_seeds(candidate, options, failure, context)) {
      return *std::move(reseeded);
    }
  }
  return std::unexpected(
      "the run cannot be written as a schedule: a step-by-step replay gives a different result");
}

}  // namespace snowflk::sim::search
