#include "sim/systems/full/verbs/compaction.hpp"

#include "sim/scenario/verbs/verbs.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim::scenario {

std::string_view why_cannot_compact(const RunState& run, const CompactArgs& compact, NodeId id) {
  const node::Node& node = full_node(run.world, id);
  if (!run.world.is_up(id) || node.phase() != node::Phase::running) return "is not running";
  if (!node.can_compact()) return "takes no snapshot until it has applied the version entry";
  if (node.applied_index() == LogIndex{}) return "has applied no entry";
  if (compact.up_to > node.applied_index().value) {
    return "has not applied that entry yet, so it cannot compact up to it";
  }
  const bool is_already_compacted =
      compact.up_to != 0 && compact.up_to <= node.store().floor().value;
  return is_already_compacted ? "no longer has that entry in its log" : "";
}

bool compact_starting_logs(RunState& run) {
  constexpr Duration kTimeout = seconds(10);
  std::vector<std::string> manual_controls = run.scenario->manual_scheduling;
  std::erase(manual_controls, "disks");
  std::erase(manual_controls, "reads");
  set_manual_scheduling(run, manual_controls);
  for (const NodeId node : run.world.nodes()) run.controls().hold_timers(node, true);
  for (const Step& step : run.scenario->initial_snapshot_steps) {
    const NodeId id = node_of(run, step);
    const auto wait = [&](auto is_done) {
      const auto done = [&] { return is_done(full_node(run.world, id)); };
      return run.run_until(run.world.now() + kTimeout, kTimeout, done) ||
             (!run.violation &&
              run.mistake(step, "the node did not complete this snapshot in time"));
    };
    const LogIndex commit = run.scenario->start[id.value - 1].commit_index;
    if (!wait([&](const node::Node& node) { return node.applied_index() >= commit; })) return false;
    if (!row_of(step.verb).execute(run, step)) return false;
    const auto compaction_finished = [&](const node::Node& node) {
      return node.store().floor().value == step.args<CompactArgs>().up_to && !node.is_compacting();
    };
    if (!wait(compaction_finished)) return false;
  }
  run.event_counts = {};
  set_manual_scheduling(run, run.scenario->manual_scheduling);
  return true;
}

}  // namespace snowflk::sim::scenario
