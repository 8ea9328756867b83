// The second phase of a run: faults stop, and the system must pass its convergence test in time.
#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Operations per client after the faults stop, to show that the cluster makes progress.
constexpr u32 kOperationsAfterHealing = 5;

void release_held_events(RunState& run) {
  ScriptControls controls = run.controls();
  controls.stop_holding_all();
  controls.hold_streams(false);
  std::vector<u64> held_message_numbers;
  for (const HeldMessage& message : run.world.links().holds().messages()) {
    held_message_numbers.push_back(message.number);
  }
  for (const u64 number : held_message_numbers) controls.deliver(number);
  for (const NodeId id : run.world.nodes()) {
    controls.hold_timers(id, false);
    controls.hold_disk(id, bitcask::Lane::log, false);
    controls.hold_disk(id, bitcask::Lane::background, false);
    controls.hold_reads(id, false);
    controls.fill_disk(id, false);
  }
}

bool inject_permanent_faults(RunState& run) {
  for (const FaultyNode& faulty :
       run.world.system().faults->choose_permanent_faults(run.change())) {
    run.controls().fail_permanently(faulty.node, faulty.fault);
  }
  return run.run_scripted_events();
}

}  // namespace

bool converge(RunState& run) {
  if (run.world.options().safety_only) {
    run.checks->checked().skip("convergence", SkipReason::beyond_bounds);
  }
  if (!inject_permanent_faults(run) || !run.world.system().checking->prepare_healing(run)) {
    return false;
  }
  run.narrate("faults stop: partitions heal, and nodes that are down start");
  run.history_events_at_heal = run.world.history().events();
  release_held_events(run);
  run.change().heal();
  run.change().limit_operations(kOperationsAfterHealing * run.world.options().workload.clients);
  // Cap the think time, so that every client can finish before the deadline.
  run.change().cap_client_think_time(run.world.options().converge_within /
                                     (8 * kOperationsAfterHealing));
  const VirtualTime limit = run.world.now() + run.world.options().converge_within;
  if (!run.run_scripted_events()) return false;  // Restarts the nodes that read corrupt data.
  return run.world.system().checking->converges(run, limit);
}

bool report_convergence_failure(RunState& run, const std::string& reason) {
  const i64 waited_ms = run.world.options().converge_within.value / milliseconds(1).value;
  run.fail(ViolationKind::liveness, "convergence",
           fmt::format("{} after the healing, {}", print(milliseconds(waited_ms)), reason));
  return false;
}

}  // namespace snowflk::sim::scenario
