#include "sim/systems/full/node/full_node.hpp"

#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/versions.hpp"
#include "sim/engine/state/walk.hpp"
#include "sim/systems/full/journal/node_state.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {

void FullNode::walk(state::Visitor& visitor) const { journal::walk_node(visitor, node_); }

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
  view.changes_single_voters = !node_.options().joint_changes;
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
  const NodeBounds& bounds = node_.options().bounds;
  const u64 scans = 4 + 2 * (keydir.size() / bounds.merge_records_max);
  view.task_steps_max = scans * (keydir.size() / bounds.moves_per_step_max +
                                 keydir.tables() / bounds.tables_per_step_max);
}

bool FullNode::accepts_frame(NodeId from) const {
  // A peer must send its directory id before any other frame.
  if (node_.options().always_sends_handshake && node_.directories().announced_id_of(from) == 0) {
    return false;
  }
  return !ignores(from);
}

bool FullNode::forge(ForgedMessage kind, NodeId from, Bytes sent,
                     std::vector<std::byte>& frame) const {
  if (node_.raft() == nullptr) return false;
  if (node_.directories().refuses(from) || node_.versions().refuses(from)) return false;
  // The receiver will reject a frame with an outdated protocol version before Raft sees it.
  if (wire::frame_protocol_version(sent) < node_.versions().needed()) return false;
  const bool awaits_handshake =
      node_.options().always_sends_handshake && node_.directories().announced_id_of(from) == 0;
  // The receiver ignores Raft messages until the handshake completes.
  if (awaits_handshake && expected_rejection(kind)) return false;
  // A node that is out of space ignores new entries, so it would not detect the conflict.
  const bool needs_space = kind == ForgedMessage::lacks_a_committed_entry;
  if (needs_space && (node_.is_full() || !node_.store().can_append(0))) return false;
  return forge_message(kind, node_.raft(), node_.options().version, from, sent, frame);
}

std::optional<EntryContext> FullNode::context_of(LogIndex index) const {
  return EntryContext{.time = node_.store().time_at(index),
                      .version = node_.versions().in_use(index),
                      .bounds = &node_.options().bounds};
}

std::optional<FileLocation> FullNode::locate(LogIndex index) const {
  const bitcask::RecordLocation record = node_.store().record_location(index, 0, 1);
  return FileLocation{{bitcask::FileKind::segment, record.segment}, record.offset};
}

bool FullNode::has_stored_vote(const Disk& disk) const { return vote_slot(disk).has_value(); }

u64 space_reserve_bytes(const node::Node& node) {
  u64 bytes = 0;
  for (const auto& [file, size] : node.files()) {
    if (file.kind == bitcask::FileKind::reserve && file.number == size) bytes = size;
  }
  return bytes;
}

}  // namespace snowflk::sim
