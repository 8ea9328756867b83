// Property "same_knowledge": restarts and snapshot installs lose no state. All nodes must have the
// same replicated state, and one node must recover its state field by field after a power loss.
// Only the fields in `dump_replicated_state()` and `dump_persistent_state()` are compared.
#include <fmt/format.h>

#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/state_dump.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

Finding compare_with_first_member(const World& world, NodeId id) {
  const NodeId first_id = world.members().ids().front();
  const node::Node& first = full_node(world, first_id);
  const node::Node& other = full_node(world, id);
  if (first.applied_index() != other.applied_index() || any_node_has_diverged(world)) {
    return std::nullopt;
  }
  const auto difference = state::first_difference(state::dump_replicated_state(first),
                                                  state::dump_replicated_state(other));
  if (!difference) return std::nullopt;
  return violation_of(
      "same_knowledge",
      fmt::format("in a quiescent cluster, {} is {} on n{}, but {} on n{}", difference->part,
                  difference->a, first_id.value, difference->b, id.value));
}

}  // namespace

Finding check_restart(const ProbeWorld& probe) {
  const World& world = probe.world();
  probe.begin_stage("compares the state of the members");
  for (const NodeId id : world.member_ids()) {
    if (Finding finding = compare_with_first_member(world, id)) return finding;
  }
  // Restart only one node per seed, because recovery time grows with the data.
  const NodeId id = world.members().ids()[world.options().seed % world.members().ids().size()];
  if (!world.host(id).disk.damages().empty()) {
    return probe.checked().skip("same_knowledge", SkipReason::damaged_disk);
  }
  if (any_node_has_diverged(world)) {
    return probe.checked().skip("same_knowledge", SkipReason::tampered);
  }
  probe.checked().note("same_knowledge");
  const std::string persistent_before = state::dump_persistent_state(full_node(world, id));
  const std::string replicated_before = state::dump_replicated_state(full_node(world, id));
  const LogIndex applied = full_node(world, id).applied_index();

  // Isolate the node so that it cannot relearn lost state from its peers.
  ProbeWorld isolated_probe = probe;
  isolated_probe.begin_stage("cuts the power of an idle node");
  isolated_probe.controls().isolate(id);
  isolated_probe.narrate(id, "the probe isolates it");
  isolated_probe.controls().crash(id, CrashKind::machine);
  isolated_probe.wait(seconds(1), [&] { return !isolated_probe.world().is_up(id); });
  isolated_probe.controls().restart(id);
  isolated_probe.narrate(id, "the probe starts it");
  // Recorded at startup, because the node may take another snapshot while it applies its log.
  std::optional<LogIndex> restored_snapshot;
  const bool has_recovered = isolated_probe.wait(seconds(1), [&] {
    const node::Node& node = full_node(isolated_probe.world(), id);
    if (!isolated_probe.world().is_up(id) || node.raft() == nullptr) return false;
    if (!restored_snapshot) restored_snapshot = node.store().snapshot();
    return node.applied_index() >= node.raft()->commit_index();
  });
  isolated_probe.check_full_state();
  if (isolated_probe.violation()) return isolated_probe.violation();
  if (!has_recovered) {
    return violation_of("same_knowledge",
                        fmt::format("n{} does not start after a power cut while idle", id.value));
  }
  if (const LogIndex snapshot = full_node(world, id).store().snapshot();
      restored_snapshot != snapshot) {
    return violation_of(
        "same_knowledge",
        fmt::format("n{} had a snapshot up to entry {} while idle, but after a power cut it starts "
                    "from entry {}",
                    id.value, snapshot.value, restored_snapshot.value_or(LogIndex{}).value));
  }
  const node::Node& node = full_node(isolated_probe.world(), id);
  auto difference = state::first_difference(persistent_before, state::dump_persistent_state(node));
  if (!difference && node.applied_index() == applied) {
    difference = state::first_difference(replicated_before, state::dump_replicated_state(node));
  }
  if (!difference) return std::nullopt;
  return violation_of("same_knowledge",
                      fmt::format("{} of n{} was {} while idle, and is {} after a power cut",
                                  difference->part, id.value, difference->a, difference->b));
}

}  // namespace snowflk::sim
