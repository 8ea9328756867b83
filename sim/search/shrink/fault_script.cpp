// Records a run as a *fault script*: only its requests and faults, each at its original time. The
// simulator schedules messages, timers and disks.
//
// A full schedule (recorder.hpp) needs a step for each heartbeat that keeps a timeout from firing,
// and removing one step changes the ids in all later messages. A fault script starts a hundred
// times shorter, but is not exact, so it may not reproduce the failure.
#include <algorithm>

#include "sim/search/recording/attempt.hpp"
#include "sim/search/recording/step_helpers.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"

namespace snowflk::sim::search {
namespace {

using scenario::Step;
using scenario::Verb;

/// Adds the faults that a schedule expresses only by missing or late steps: partitions and pauses.
class FaultRecorder final : public scenario::Watcher {
 public:
  void event(const World& world, const StepRecord& record) override {
    if (!world.has_begun()) return;
    schedule_.event(world, record);
    last_event_ = world.now();
    if (world.healed() && !healed_at_) healed_at_ = world.now();
    if (healed_at_) return;
    record_links(world, LinkState::open, Verb::heal);
    record_links(world, LinkState::drop, Verb::cut);
    record_links(world, LinkState::jam, Verb::jam);
    if (world.system().tuning.scripts_only_faults) record_stalls_and_resets(world, record);
    for (const Host& host : world.supervisor().hosts()) {
      if (std::exchange(is_paused_[host.id], host.paused) == host.paused) continue;
      steps_.push_back(
          step_of(host.paused ? Verb::pause : Verb::resume, host.id.value, world.now()));
    }
  }

  [[nodiscard]] std::optional<RecordedRun> fault_script(const scenario::Scenario& scenario,
                                                        const WorldOptions& options) const {
    RecordedRun run = schedule_.recording(scenario, options, schedule_.saw_healing());
    const bool scripts_only_faults = options.system->tuning.scripts_only_faults;
    if (scripts_only_faults) run.scenario.script.emplace_back(Verb::run).not_before = last_event_;
    if (run.scenario.script.empty()) return std::nullopt;
    run = with_only_commands_and_faults(run);
    auto& script = run.scenario.script;
    Step end = script.back();
    script.pop_back();
    end.args<scenario::IntervalArgs>().interval = options.scope.scaled(kDefaultTimeScale);
    if (healed_at_) {
      end.args<scenario::IntervalArgs>().interval = Duration{0};
      end.not_before = *healed_at_;
    }
    std::erase_if(script, [](const Step& step) { return step.verb == Verb::give_up; });
    if (scripts_only_faults) {
      run.scenario.user_code = scenario.user_code;
      run.scenario.scope = scenario.scope;
      std::erase_if(script, [](const Step& step) { return step.verb == Verb::propose; });
      run.options.workload = options.workload;
    }
    const std::vector<Step> recorded = std::exchange(script, {});
    std::ranges::merge(recorded, steps_, std::back_inserter(script), {}, &Step::not_before,
                       &Step::not_before);
    script.push_back(end);
    run.options.network = options.network;
    run.options.disk = options.disk;
    return run;
  }

 private:
  void record_stalls_and_resets(const World& world, const StepRecord& record) {
    if (const auto* reset = std::get_if<StreamReset>(&record.what)) {
      Step& step = steps_.emplace_back(Verb::stream_down);
      step.not_before = world.now();
      step.links.push_back({.from = {.number = reset->second.value, .name = {}},
                            .to = {.number = reset->first.value, .name = {}}});
    }
    for (const Host& host : world.supervisor().hosts()) {
      const bool is_stalled = host.disk.stalled_until() > world.now();
      if (std::exchange(is_stalled_[host.id], is_stalled) == is_stalled) continue;
      steps_.push_back(
          step_of(is_stalled ? Verb::hold_disk : Verb::release_disk, host.id.value, world.now()));
    }
  }

  /// Adds one step for all links that have just changed to `state`.
  void record_links(const World& world, LinkState state, Verb verb) {
    Step step{verb};
    step.not_before = world.now();
    for (const NodeId from : world.nodes()) {
      for (const NodeId to : world.nodes()) {
        if (from == to) continue;
        LinkState& recorded = links_[{from, to}];
        LinkState next = world.links().network().link(from, to);
        // A cut overrides a jam, so it must be healed first.
        if (recorded == LinkState::drop && next == LinkState::jam) next = LinkState::open;
        if (next != state || std::exchange(recorded, state) == state) continue;
        step.links.push_back(
            {.from = {.number = from.value, .name = {}}, .to = {.number = to.value, .name = {}}});
      }
    }
    if (!step.links.empty()) steps_.push_back(std::move(step));
  }

  Recorder schedule_;
  VirtualTime last_event_;
  std::optional<VirtualTime> healed_at_;
  std::vector<Step> steps_;
  std::map<std::pair<NodeId, NodeId>, LinkState> links_;
  std::map<NodeId, bool> is_paused_;
  std::map<NodeId, bool> is_stalled_;
};

}  // namespace

std::optional<RecordedRun> record_fault_script(const scenario::Scenario& scenario,
                                               const WorldOptions& options, const Failure& failure,
                                               SearchContext& context) {
  context.pass = "recording the faults";
  FaultRecorder recorder;
  run_guarded(scenario, options, &recorder, context);
  auto script = recorder.fault_script(scenario, options);
  if (script && !run_candidate(*script, context).failure.is_same_failure(failure)) script.reset();
  return script;
}

void end_early(ShrinkState& best) {
  if (best.failure().kind == ViolationKind::liveness) return;
  const auto fails_before = [&](std::size_t end) {
    RecordedRun candidate = without_steps(*best, end, best.size());
    candidate.scenario.heal = false;
    candidate.scenario.script.emplace_back(Verb::run).not_before =
        best->scenario.script[end].not_before;
    return best.try_candidates("an earlier end", {candidate});
  };
  if (best.size() == 0 || !fails_before(best.size() - 1)) return;
  for (std::size_t low = 0; low + 1 < best.size();) {
    const std::size_t middle = (low + best.size() - 1) / 2;
    if (!fails_before(middle)) low = middle + 1;
  }
}

void simplify_network(ShrinkState& best) {
  const WorldOptions perfect = scenario::fault_free_options(best->scenario);
  if (best->options.network.delay_mean == Duration{0}) return;
  std::vector<RecordedRun> candidates(2, *best);
  candidates[0].options.network = perfect.network;
  candidates[1].options.network = {.delay_min = best->options.network.delay_min,
                                   .delay_mean = best->options.network.delay_mean};
  best.try_candidates("a reliable network", candidates);
}

void shorten_waits(ShrinkState& best) {
  // The time scale of a server is only a guess.
  const Duration wait_min = best->options.scope.scaled(kDefaultTimeScale) /
                            (best->options.system->tuning.scripts_only_faults ? 4 : 1);
  for (std::size_t at = 0; at < best.size();) {
    RecordedRun candidate = *best;
    auto& script = candidate.scenario.script;
    const Duration wait =
        script[at].not_before - (at == 0 ? VirtualTime{} : script[at - 1].not_before);
    for (Step& step : std::span{script}.subspan(at)) step.not_before.value -= wait.value / 2;
    if (wait < wait_min || !best.try_candidates("shorter waits", {candidate})) at += 1;
  }
}

}  // namespace snowflk::sim::search
