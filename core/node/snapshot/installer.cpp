#include "core/node/snapshot/installer.hpp"

#include "core/base/assert.hpp"
#include "core/node/membership/versions.hpp"

namespace snowflk::node {
namespace {

/// Before deleting its data, a follower waits for free space as long as a transfer would take at
/// 125 MB/s.
constexpr Duration kSpaceWaitPerSnapshotByte{8};

/// Whether a majority has every committed entry that this node may hold, and can rebuild it.
bool can_safely_drop_data(const Context& context, const wire::FollowerBehind& notice,
                          const Installer::NodeStatus& node_status) {
  if (!node_status.may_drop_data || notice.held_index == LogIndex{}) return false;
  if (context.raft) return !context.has_entry(notice.held_index, notice.held_term);
  return node_status.can_be_rebuilt;
}

bool has_no_data(const Context& context) {
  if (context.raft) return context.store.last_index() == LogIndex{};
  const bitcask::Corruption* corruption = context.store.corruption();
  return corruption != nullptr && corruption->rule == bitcask::rules::kDataDropped;
}

}  // namespace

void Installer::cancel(const Options& options) {
  receiver_ = SnapshotReceiver{options.segment_bytes};
  checkpoint_search_ = {};
  out_of_space_timer_ = {};
}

void Installer::on_chunk(const Context& context, NodeId from, const wire::InstallSnapshot& message,
                         const std::optional<SnapshotStatePiece>& piece) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  // Accept chunks only from the current leader, as learned from its heartbeats.
  if (message.term != context.term() || context.raft->leader() != from) return;
  const LogIndex index = message.last_included_index;
  if (context.has_entry(index, message.last_included_term)) {
    return context.send(
        from,
        wire::InstallSnapshotReply{
            .term = message.term, .last_included_index = index, .next_part = 0, .installed = true});
  }
  store_chunk(context, from, message, piece);
}

void Installer::store_chunk(const Context& context, NodeId from,
                            const wire::InstallSnapshot& message,
                            const std::optional<SnapshotStatePiece>& piece) {
  SNOWFLK_ASSERT(!is_installing());
  if (checkpoint_search_.active()) return;  // The leader resends the chunk.
  const LogIndex index = message.last_included_index;
  if (refused_install_.peer == from && refused_install_.index == index) return;
  const SnapshotChunk part{
      .number = message.part, .done = message.done, .data = message.data, .piece = piece};
  const auto rejection =
      receiver_.take(from, index, message.last_included_term, part, context.options, context.store);
  if (!rejection) return;
  refused_install_ = {.peer = from,
                      .index = index,
                      .reason = "this node cannot catch up, because the snapshot of " +
                                text_of(std::vector{from}) + " is refused: " + *rejection};
}

bool Installer::on_follower_behind(const Context& context, NodeId from,
                                   const wire::FollowerBehind& notice,
                                   const NodeStatus& node_status) {
  SNOWFLK_ASSERT(!is_installing());
  if (context.raft && context.raft->leader() != from) return false;
  if (context.raft && node_status.is_merging) {
    out_of_space_timer_.end();
    return false;
  }
  const bool for_snapshot = receiver_.lacks_space();
  if (!for_snapshot && !(context.raft && node_status.refuses_entries)) return false;
  const Duration timeout = context.options.election_timeout_max;
  const Duration stalled_for = out_of_space_timer_.stall_duration(
      context.now, {.last = context.store.last_index(), .part = receiver_.next_part()}, timeout);
  if (stalled_for < timeout) return false;
  // The leader's data may have shrunk. If it now fits in the space that the partial snapshot takes,
  // discard that and start over.
  const u64 received = receiver_.bytes();
  if (for_snapshot && notice.bytes <= received && receiver_.can_discard_transfer() &&
      out_of_space_timer_.should_restart_transfer(notice.bytes)) {
    out_of_space_timer_.end();
    receiver_.drop(context.store);
    return false;
  }
  const bool has_waited_long_enough =
      stalled_for >= timeout + kSpaceWaitPerSnapshotByte * static_cast<i64>(notice.bytes);
  const u64 local_bytes = context.store.stored_bytes();
  const bool would_fit =
      local_bytes != 0 && notice.bytes + node_status.reserve_bytes <= local_bytes + received;
  if (has_waited_long_enough && would_fit && can_safely_drop_data(context, notice, node_status)) {
    return true;
  }
  if (for_snapshot || has_waited_long_enough) context.send(from, wire::NoDiskSpace{for_snapshot});
  return false;
}

void Installer::resume(const Context& context) {
  if (!refused_install_.peer.nobody() && context.raft &&
      context.replica.applied() >= refused_install_.index) {
    refused_install_ = {};  // The node has caught up in another way.
  }
  if (!checkpoint_search_.active()) return;
  const auto found = checkpoint_search_.make_progress(context.store, context.out());
  if (found) receiver_.resume(*found);
}

void Installer::make_progress(const Context& context, Term term) {
  SNOWFLK_ASSERT(is_active() && !is_installing());
  const bool is_obsolete = context.raft && context.has_entry(receiver_.index(), receiver_.term());
  if (is_obsolete && receiver_.can_discard_transfer()) return receiver_.drop(context.store);
  const SnapshotReceiver::OwnState own{context.records(), has_no_data(context)};
  is_mid_write_ = receiver_.make_progress(context.now, own, context.store, context.out());
  if (receiver_.step() == SnapshotReceiver::ReceiveStage::complete && !is_obsolete) {
    context.emit(SnapshotReceived{.index = receiver_.index(), .from = receiver_.from()});
    receiver_.begin_install();
  } else if (receiver_.take_pending_chunk_request()) {
    context.send(receiver_.from(),
                 wire::InstallSnapshotReply{.term = term,
                                            .last_included_index = receiver_.index(),
                                            .next_part = receiver_.next_part(),
                                            .installed = false});
  }
}

void Installer::install(const Context& context) const {
  SNOWFLK_ASSERT(is_installing() && !context.raft);
  SNOWFLK_ASSERT(context.store.is_quiescent());
  if (context.phase == Phase::refusing) {
    return context.store.replace(receiver_.edit(), receiver_.term(), context.out());
  }
  context.store.install(receiver_.edit(), context.out());
}

}  // namespace snowflk::node
