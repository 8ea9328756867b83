#include "sim/systems/full/node/full_node.hpp"

#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/state/walk.hpp"

namespace snowflk::sim {

void FullNode::walk(state::Visitor& visitor) const { state::walk_node(visitor, node_); }

void FullNode::on_events(World& /*world*/, Host& host, std::span<const node::Event> events) {
  for (const node::Event& event : events) {
    // A node that awaits admission with an old log will start in a term that it never received in
    // a message. Mark it as having lost its state, so that the checkers treat it as a new node.
    const bool awaits_admission = get_event_if<node::AwaitingAdmission>(event) != nullptr;
    if (awaits_admission && node_.directories().had_log_before_directory_id()) {
      host.lost_state_before_rejoin = true;
    }
    if (get_event_if<node::Started>(event) != nullptr) host.on_started();
  }
}

void FullNode::after_step(World& world, const node::Effects& /*effects*/) {
  if (raft() != nullptr && world.membership().observe(*raft())) redirect_clients(world);
}

void FullNode::complete_view(StepView& view) const {
  view.state = &node_;
  if (!view.deadline_still_due) return;
  const bitcask::Keydir& keydir = node_.replica().records().keydir();
  // A repair searches one table per step for the key of a corrupt value.
  if (node_.is_repairing()) {
    view.task = 0;  // Steps of an interrupted merge do not count against the repair.
    view.task_steps_max = keydir.table_number_limit();
  }
  if (view.raft == nullptr) return;
  // Progress indicator for SpinningNodeChecker: each retry of a merge on a full disk uses a file
  // number.
  view.task = node_.store().next_number();
  // With small per-step limits, a snapshot or merge needs many steps to scan all keys.
  // After a restart, a merge repeats the scan for each group of records whose sizes it must read.
  const NodeBounds& bounds = options().bounds;
  const u64 scans = 4 + 2 * (keydir.size() / bounds.merge_records_max);
  view.task_steps_max = scans * (keydir.size() / bounds.moves_per_step_max +
                                 keydir.tables() / bounds.tables_per_step_max);
}

bool FullNode::accepts_frame(NodeId from) const {
  // A peer must send its directory id before any other frame.
  if (options().always_sends_handshake && node_.directories().announced_id_of(from) == 0) {
    return false;
  }
  return !ignores(from);
}

u64 space_reserve_bytes(const node::Node& node) {
  u64 bytes = 0;
  for (const auto& [file, size] : node.files()) {
    if (file.kind == bitcask::FileKind::reserve && file.number == size) bytes = size;
  }
  return bytes;
}

}  // namespace snowflk::sim
