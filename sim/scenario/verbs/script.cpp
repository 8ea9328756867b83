// Runs the steps of a script, one after the other. verbs_*.cpp implements the verbs.
#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "sim/base/text/raft_text.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/scenario/step.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

void hash_host_state(const World& world, const Host& host, Digest& digest) {
  for (const bool flag : {host.paused, host.clients_partitioned, host.disk.is_full(),
                          host.disk.ignores_syncs(), host.disk.is_held()}) {
    digest.add(u64{flag});
  }
  digest.add(host.backlog.size());
  digest.add(host.disk.damages().size());
  digest.add(static_cast<u64>(host.clock.drift_ppm()));
  digest.add(static_cast<u64>(host.clock.wall_offset().value));
  digest.add(static_cast<u64>(host.clock.monotonic(world.now()).value));
  for (const NodeId to : world.nodes()) {
    if (to != host.id) digest.add(static_cast<u64>(world.links().network().link(host.id, to)));
  }
}

/// Detects steps that have no effect.
/// A digest of the state that the step can change, to compare before and after it. Returns nullopt
/// if the step is exempt.
std::optional<Digest> step_effect_digest(const RunState& run, const Step& step) {
  const Scenario& scenario = *run.scenario;
  // With random faults, whether a step has an effect depends on the seed, so skip the check.
  if (scenario.recorded || scenario.swarm || scenario.file.find("faults") != nullptr) return {};
  if (run.chaos_step_ran || step.verb == Verb::none) return {};
  if (!row_of(step.verb).must_change_world || step.is_deferred_crash()) return {};
  Digest digest;
  digest.add(run.world.counters().events);
  digest.add(run.world.links().holds().filters());
  digest.add(run.world.links().holds().messages().size());
  for (const Host& host : run.world.supervisor().hosts()) hash_host_state(run.world, host, digest);
  return digest;
}

/// Waits for the step's "after" delay, and then until its recorded start time, if it has one.
bool wait_before_step(RunState& run, const Step& step) {
  if (step.after.value > 0 && !run.run_for(step.after)) return false;
  const Duration until = step.not_before - run.world.now();
  return until.value <= 0 || run.run_for(until);
}

/// Whether the verb injects a fault that count_fault() and add_counters() do not see.
bool is_uncounted_fault(Verb verb) {
  using enum Verb;
  return std::ranges::count(std::array{drop, duplicate, hold, isolate, cut, split, bridge, ring,
                                       jam, pause, drift, jump, advance, hold_disk, rot, wipe},
                            verb) != 0;
}

/// Resolves "leader" once for the whole step. Returns false if the step uses it and there is none.
bool resolve_leader(RunState& run, const Step& step) {
  bool is_used = false;
  for_each_target_ref(step, [&](const NodeRef& ref) {
    is_used = is_used || run.bindings.means_current_leader(ref);
  });
  if (!is_used) return true;
  run.bindings.set_current_leader(run.world.leader());
  return !run.world.leader().nobody();
}

bool execute(RunState& run, const Step& step) {
  if (step.verb == Verb::none) return true;
  if (!step.links.empty() && links_of(run, step).empty()) {
    return run.mistake(step, "a node has no link with itself");
  }
  return row_of(step.verb).execute(run, step);
}

/// A fault script (sim/search/shrink) repeats its run only if no step is late.
bool waits_after_steps(const RunState& run) {
  const Scenario& scenario = *run.scenario;
  const bool has_exact_times = scenario.recorded && scenario.manual_scheduling.empty() &&
                               !run.world.system().traits.has_client_latency;
  return scenario.quiesces_after_steps() && !has_exact_times;
}

}  // namespace

void set_manual_scheduling(RunState& run, const std::vector<std::string>& words) {
  const auto has = [&](std::string_view word) {
    return std::ranges::find(words, word) != words.end();
  };
  if (has("messages")) {
    run.controls().hold_messages(MessageFilter{});
  } else {
    run.controls().stop_holding(MessageFilter{});
    run.controls().deliver_released_messages();
  }
  run.controls().hold_streams(has("streams"));
  for (const NodeId node : run.world.nodes()) {
    run.controls().hold_timers(node, has("timers"), run.scenario->recorded);
    run.controls().hold_disk(node, bitcask::Lane::log, has("disks"));
    run.controls().hold_disk(node, bitcask::Lane::background, has("disks"));
    run.controls().hold_reads(node, has("reads"));
  }
}

void print_logs(RunState& run, std::span<const NodeId> nodes) {
  std::vector<std::pair<std::string, std::string>>
      nodes_by_log;  // a log, and the nodes that have it
  for (const NodeId node : nodes) {
    const auto raft = run.world.raft(node);
    if (!run.world.is_up(node) || !raft) continue;
    const std::string log_text = log_line(*raft->log, raft->commit);
    const auto found =
        std::ranges::find(nodes_by_log, log_text, &decltype(nodes_by_log)::value_type::first);
    if (found == nodes_by_log.end()) {
      nodes_by_log.emplace_back(log_text, fmt::format("n{}", node.value));
    } else {
      found->second += fmt::format(" n{}", node.value);
    }
  }
  for (const auto& [log_text, names] : nodes_by_log) {
    run.narrate(fmt::format("{}: {}", names, log_text));
  }
}

// Automatically scheduled events (reads, starts, connections, client messages) complete almost
// instantly here. The limit guards against a node that never becomes idle.
bool run_until_quiescent(RunState& run) {
  constexpr int kEventsMax = 10'000;
  constexpr Duration kQuiescenceWindow = microseconds(200);  // as long as the largest write takes
  for (int event = 0; event < kEventsMax; ++event) {
    const VirtualTime next = run.world.next_event();
    if (next - run.world.now() > kQuiescenceWindow) return true;
    static_cast<void>(run.advance(next));
    if (run.violation) return false;
    if (run.crash_point_reached) return true;
  }
  return true;
}

bool all_answered(const RunState& run) {
  return std::ranges::none_of(run.proposals, [&](OperationId operation) {
    return run.world.history().operation(operation).outcome == Outcome::pending;
  });
}

bool check_deferred_faults_fired(RunState& run) {
  if (run.scenario->recorded) return true;
  for (const RunState::DeferredFault& fault : run.deferred_faults) {
    const bool is_pending =
        fault.crash_trigger ? run.world.supervisor().crash_triggers().is_armed(*fault.crash_trigger)
                            : run.world.host(fault.node).disk.will_fail(fault.failing_action);
    if (!is_pending) continue;
    // If the step says "leader", it meant the leader at that time.
    if (fault.step->nodes.size() == 1) run.bindings.set_current_leader(fault.node);
    const std::string reason = fmt::format("this deferred fault was never triggered: {}",
                                           step_story_line(run, *fault.step));
    if (!run.mistake(*fault.step, reason)) return false;
  }
  return true;
}

// All nodes are started in the first instant; the script begins after that.
bool begin_script(RunState& run) {
  const Scenario& scenario = *run.scenario;
  if (scenario.deviations.priorities) run.change().prioritize(*scenario.deviations.priorities);
  if (!run.world.system().scripts->prepare_script(run)) return false;
  if (scenario.recorded) run.controls().disable_auto_restart();
  if (!scenario.script.empty() && !run.run_for(Duration{0})) return false;
  return !waits_after_steps(run) || run_until_quiescent(run);
}

bool execute_script_step(RunState& run, const Step& step) {
  run.steps_done += 1;
  run.step_skipped = false;
  if (run.scenario->recorded) run.step_start_times.push_back(run.world.now());
  if (!wait_before_step(run, step)) return false;
  if (!step.note.empty()) run.narrate(step.note);
  if (!resolve_leader(run, step)) {
    if (!run.mistake(step, kNoLeaderMessage)) return false;
    run.skipped_step_indexes.push_back(run.steps_done - 1);
    return true;
  }
  if (const std::string text = step_story_line(run, step); !text.empty()) run.narrate(text);
  const std::optional<Digest> before = step_effect_digest(run, step);
  if (!execute(run, step)) return false;
  if (!run.run_scripted_events()) return false;
  if (before && !run.step_skipped && !run.crash_point_reached &&
      before == step_effect_digest(run, step) &&
      !run.report_no_effect(step,
                            fmt::format("this \"{}\" step has no effect", name_of(step.verb)))) {
    return false;
  }
  if (run.step_skipped) run.skipped_step_indexes.push_back(run.steps_done - 1);
  if (!run.step_skipped && is_uncounted_fault(step.verb)) run.scripted_faults += 1;
  return !waits_after_steps(run) || run_until_quiescent(run);
}

bool execute_script(RunState& run) {
  if (!begin_script(run)) return false;
  for (const Step& step : run.scenario->script) {
    if (run.crash_point_reached) return true;
    if (!execute_script_step(run, step)) return false;
  }
  return true;
}

}  // namespace snowflk::sim::scenario
