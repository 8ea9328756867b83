#include "sim/report/play/rerun.hpp"

#include <algorithm>

#include "sim/scenario/file/write.hpp"

namespace snowflk::sim::play {
namespace {

constexpr std::size_t kRerunCheckpointsMax = 20;
constexpr u64 kEventsPerCheckpoint = 600;
/// A `run` step executes in slices of this length, so that checkpoints can be taken in between.
constexpr Duration kRunSlice = milliseconds(100);

u64 event_count_of(const ReportedRun& run) { return run.state.world.counters().events; }

void add_step_boundary(ReportedRun& run) {
  const World& world = run.state.world;
  const auto is_enabled = [&](const FaultClassSpec& spec) {
    return world.faults().enabled(spec.kind);
  };
  run.step_boundaries.push_back({.at = world.now(),
                                 .events = run.page.data().events(),
                                 .notes = run.page.data().notes(),
                                 .operations = world.history().operations().size(),
                                 .holds_messages = !world.links().holds().empty(),
                                 .has_chaos = std::ranges::any_of(kFaultClassSpecs, is_enabled)});
}

/// The virtual time already spent in the current script step.
Duration time_into_step(const ReportedRun& run) {
  return run.state.world.now() - run.step_boundaries.back().at;
}

std::vector<std::string> scenario_parts_of(const scenario::Scenario& source) {
  std::vector<std::string> parts{source.script.empty() ? "" : "script"};
  for (std::size_t at = 0; at < source.file.keys.size(); ++at) {
    if (source.file.keys[at] != "script") {
      parts.front() += source.file.keys[at] + json_of(source.file.items[at]);
      continue;
    }
    for (const scenario::Value& step : source.file.items[at].items) parts.push_back(json_of(step));
  }
  return parts;
}

}  // namespace

// The checkers run after this callback, so `waived()` is still empty for the violating event.
void ReportedRun::Page::event(const World& world, const StepRecord& record) {
  ReportCollector::event(world, record);
  if (checks->waived().empty()) first_waived_event = data().events();
}

ReportedRun::ReportedRun(std::shared_ptr<const scenario::Scenario> source,
                         const WorldOptions& options)
    : scenario(std::move(source)),
      page(*scenario, options.nodes),
      state(*scenario, options, &page) {
  page.checks = &*state.checks;
}

ReportedRun::ReportedRun(const ReportedRun& other, std::shared_ptr<const scenario::Scenario> source)
    : scenario(std::move(source)),
      page(other.page, *scenario, other.state.steps_done),
      state(other.state),
      step_boundaries(other.step_boundaries) {
  state.scenario = scenario.get();
  state.watcher = &page;
  page.checks = &*state.checks;
  page.first_waived_event = other.page.first_waived_event;
  for (auto& deferred_fault : state.deferred_faults) {
    deferred_fault.step =
        scenario->script.data() + (deferred_fault.step - other.scenario->script.data());
  }
}

void Rerun::drop_stale_checkpoints(const scenario::Scenario& scenario) {
  std::vector<std::string> parts = scenario_parts_of(scenario);
  const auto unchanged_parts =
      static_cast<std::size_t>(std::ranges::mismatch(parts, scenario_parts_).in1 - parts.begin());
  scenario_parts_ = std::move(parts);
  std::erase_if(checkpoints_, [&](const auto& copy) {
    const std::size_t completed_steps = copy->state.steps_done;
    if (unchanged_parts <= completed_steps) return true;
    if (time_into_step(*copy) == Duration{0}) return false;
    return completed_steps == scenario.script.size() ||
           !is_plain_run(scenario.script[completed_steps]) ||
           scenario.script[completed_steps].args<scenario::IntervalArgs>().interval <
               time_into_step(*copy);
  });
}

/// Keeps the newest checkpoints, since most edits are near the end, and thins out the rest evenly.
void Rerun::take_checkpoint(const ReportedRun& run) {
  const u64 last = checkpoints_.empty() ? 0 : event_count_of(*checkpoints_.back());
  if (event_count_of(run) < last + kEventsPerCheckpoint) return;
  if (checkpoints_.size() == kRerunCheckpointsMax) {
    const auto events_between_neighbours = [](auto at) {
      return event_count_of(*at[1]) - event_count_of(*at[-1]);
    };
    auto closest = checkpoints_.begin() + 1;
    for (auto at = closest; at != checkpoints_.end() - 2; ++at) {
      if (events_between_neighbours(at) < events_between_neighbours(closest)) closest = at;
    }
    checkpoints_.erase(closest);
  }
  checkpoints_.push_back(std::make_unique<ReportedRun>(run, run.scenario));
}

bool Rerun::do_next_step(ReportedRun& run) {
  const scenario::Step& step = run.scenario->script[run.state.steps_done];
  take_checkpoint(run);
  // Under PCT scheduling, slicing the step would change the event order.
  if (!is_plain_run(step) || run.scenario->deviations.priorities) {
    return execute_script_step(run.state, step);
  }
  const Duration interval = step.args<scenario::IntervalArgs>().interval;
  while (time_into_step(run) + kRunSlice < interval && !run.state.crash_point_reached) {
    if (!run.state.run_for(kRunSlice)) return false;
    take_checkpoint(run);
  }
  scenario::Step remaining_step = step;
  remaining_step.args<scenario::IntervalArgs>().interval = interval - time_into_step(run);
  return execute_script_step(run.state, remaining_step);
}

std::unique_ptr<ReportedRun> Rerun::run(const std::shared_ptr<const scenario::Scenario>& scenario) {
  drop_stale_checkpoints(*scenario);
  auto run = checkpoints_.empty()
                 ? std::make_unique<ReportedRun>(scenario, run_options(*scenario, scenario->seed))
                 : std::make_unique<ReportedRun>(*checkpoints_.back(), scenario);
  events_skipped_ = event_count_of(*run);
  scenario::RunState& state = run->state;
  if (checkpoints_.empty() && begin_script(state)) add_step_boundary(*run);
  while (!state.violation && !state.crash_point_reached &&
         state.steps_done < scenario->script.size()) {
    if (do_next_step(*run)) add_step_boundary(*run);
  }
  finish(state);
  return run;
}

}  // namespace snowflk::sim::play
