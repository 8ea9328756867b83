#include "sim/play/rerun.hpp"

#include <algorithm>

#include "sim/scenario/file/write.hpp"

namespace snowflk::sim::play {
namespace {

constexpr std::size_t kCopiesKept = 20;
constexpr u64 kEventsBetweenCopies = 600;
/// A `run` step executes in slices of this length, so that checkpoints can be taken in between.
constexpr Duration kPart = milliseconds(100);

u64 events_of(const PagedRun& run) { return run.state.world.counters().events; }

void add_mark(PagedRun& run) {
  const World& world = run.state.world;
  const auto strikes = [&](const FaultRow& row) { return world.faults().enabled(row.kind); };
  run.marks.push_back({.at = world.now(),
                       .events = run.page.data().events(),
                       .notes = run.page.data().notes(),
                       .holds_messages = !world.links().holds().empty(),
                       .has_chaos = std::ranges::any_of(kFaultRows, strikes)});
}

/// The virtual time already spent in the current script step.
Duration time_into_step(const PagedRun& run) { return run.state.world.now() - run.marks.back().at; }

std::vector<std::string> parts_of(const scenario::Scenario& of) {
  std::vector<std::string> parts{of.script.empty() ? "" : "script"};
  for (std::size_t at = 0; at < of.file.keys.size(); ++at) {
    if (of.file.keys[at] != "script") {
      parts.front() += of.file.keys[at] + json_of(of.file.items[at]);
      continue;
    }
    for (const scenario::Value& step : of.file.items[at].items) parts.push_back(json_of(step));
  }
  return parts;
}

}  // namespace

PagedRun::PagedRun(std::shared_ptr<const scenario::Scenario> of, const WorldOptions& options)
    : scenario(std::move(of)), page(*scenario, options.nodes), state(*scenario, options, &page) {}

PagedRun::PagedRun(const PagedRun& other, std::shared_ptr<const scenario::Scenario> of)
    : scenario(std::move(of)),
      page(other.page, *scenario, other.state.steps_done),
      state(other.state),
      marks(other.marks) {
  state.scenario = scenario.get();
  state.watcher = &page;
  for (auto& order : state.orders) {
    order.step = scenario->script.data() + (order.step - other.scenario->script.data());
  }
}

void Rerun::forget_other_copies(const scenario::Scenario& scenario) {
  std::vector<std::string> parts = parts_of(scenario);
  const auto equal =
      static_cast<std::size_t>(std::ranges::mismatch(parts, parts_).in1 - parts.begin());
  parts_ = std::move(parts);
  std::erase_if(copies_, [&](const auto& copy) {
    const std::size_t done = copy->state.steps_done;
    if (equal <= done) return true;
    if (time_into_step(*copy) == Duration{0}) return false;
    return done == scenario.script.size() || !is_plain_run(scenario.script[done]) ||
           scenario.script[done].args<scenario::IntervalArgs>().interval < time_into_step(*copy);
  });
}

/// Keeps the newest checkpoints, since most edits are near the end, and thins out the rest evenly.
void Rerun::keep_copy(const PagedRun& run) {
  const u64 last = copies_.empty() ? 0 : events_of(*copies_.back());
  if (events_of(run) < last + kEventsBetweenCopies) return;
  if (copies_.size() == kCopiesKept) {
    const auto gap = [](auto at) { return events_of(*at[1]) - events_of(*at[-1]); };
    auto closest = copies_.begin() + 1;
    for (auto at = closest; at != copies_.end() - 2; ++at) {
      if (gap(at) < gap(closest)) closest = at;
    }
    copies_.erase(closest);
  }
  copies_.push_back(std::make_unique<PagedRun>(run, run.scenario));
}

bool Rerun::do_next_step(PagedRun& run) {
  const scenario::Step& step = run.scenario->script[run.state.steps_done];
  keep_copy(run);
  // Under PCT scheduling, slicing the step would change the event order.
  if (!is_plain_run(step) || run.scenario->deviations.priorities) return do_step(run.state, step);
  const Duration interval = step.args<scenario::IntervalArgs>().interval;
  while (time_into_step(run) + kPart < interval && !run.state.chaos_is_over) {
    if (!run.state.run_for(kPart)) return false;
    keep_copy(run);
  }
  scenario::Step rest = step;
  rest.args<scenario::IntervalArgs>().interval = interval - time_into_step(run);
  return do_step(run.state, rest);
}

std::unique_ptr<PagedRun> Rerun::run(const std::shared_ptr<const scenario::Scenario>& scenario) {
  forget_other_copies(*scenario);
  auto run = copies_.empty()
                 ? std::make_unique<PagedRun>(scenario, run_options(*scenario, scenario->seed))
                 : std::make_unique<PagedRun>(*copies_.back(), scenario);
  events_saved_ = events_of(*run);
  scenario::RunState& state = run->state;
  if (copies_.empty() && begin_script(state)) add_mark(*run);
  while (!state.violation && !state.chaos_is_over && state.steps_done < scenario->script.size()) {
    if (do_next_step(*run)) add_mark(*run);
  }
  finish(state);
  return run;
}

}  // namespace snowflk::sim::play
