// The follower side of InstallSnapshot (§7): receives a snapshot and replaces the node's state.
//
// The follower keeps its term and vote but discards its whole log. If the log contained the
// snapshot's last entry, no snapshot would be needed; if it has a conflicting entry there, the
// entries after it are uncommitted.
//
// A follower without space for the snapshot may delete its data first, provided that a majority of
// the voters, not counting the follower, stores a committed entry E that the follower lacks. It is
// then part of no quorum until it is rebuilt (rebuild.hpp). No committed entry is lost:
//
// - Every committed entry in the follower's log precedes E, so that majority has them all.
// - If several followers delete their data, take the latest such E. The majority that stores it
//   lacks neither E nor any earlier entry, so none of its members has deleted anything.
#pragma once

#include <optional>
#include <string>

#include "core/node/outbox/context.hpp"
#include "core/node/snapshot/install_checkpoint.hpp"
#include "core/node/snapshot/out_of_space_timer.hpp"
#include "core/node/snapshot/snapshot_receiver.hpp"

namespace snowflk::node {

class Installer {
 public:
  /// Status supplied by other components for handling a `FollowerBehind` message.
  struct NodeStatus {
    bool is_merging = false;
    bool refuses_entries = false;  // rejecting entries for lack of space
    bool may_drop_data = false;    // the options allow it, and the node is not stopping
    bool can_be_rebuilt = false;   // corrupt, and a snapshot at `held_index` would be recent enough
    u64 reserve_bytes = 0;
  };

  explicit Installer(const Options& options) : receiver_(options.segment_bytes) {}
  /// Starts searching for a snapshot that was partially received before the restart.
  void start(const Context& context) {
    checkpoint_search_.begin(context.store.recovered().unlisted);
  }
  /// Cancels the transfer. REQUIRES: no disk operation is in flight.
  void cancel(const Options& options);

  /// Handles a snapshot chunk on a running node, after checking its term and sender.
  void on_chunk(const Context& context, NodeId from, const wire::InstallSnapshot& message,
                const std::optional<SnapshotStatePiece>& piece);
  /// Stores a chunk that the caller has already validated.
  void store_chunk(const Context& context, NodeId from, const wire::InstallSnapshot& message,
                   const std::optional<SnapshotStatePiece>& piece);
  /// Returns true if the node must delete its data to make space for a snapshot.
  [[nodiscard]] bool on_follower_behind(const Context& context, NodeId from,
                                        const wire::FollowerBehind& notice,
                                        const NodeStatus& node_status);

  /// Advances the search begun by start(). Must be called before `make_progress()`.
  void resume(const Context& context);
  /// Writes received data and requests the next chunk, using `term` in the reply. If
  /// is_installing() is true afterwards, the node must leave Raft.
  void make_progress(const Context& context, Term term);
  /// Whether make_progress() would do something now.
  [[nodiscard]] bool has_work() const { return is_active() && is_mid_write_; }
  /// Switches the store to the snapshot. REQUIRES: is_installing(), and the store is quiescent.
  void install(const Context& context) const;

  void on_done(const Context& context, u64 up_to) { receiver_.on_done(up_to, context.out()); }
  bool on_disk_error(const DiskOpFailed& input) {
    return receiver_.on_disk_error(input.sequence, input.error);
  }
  ReadResult on_read(const Context& context, const ReadDone& input) {
    return ReadResult::handled_if(checkpoint_search_.on_read(input.id, input.bytes, context.out()));
  }
  [[nodiscard]] Instant deadline() const { return receiver_.deadline(); }

  /// Whether a snapshot has been partially or fully received.
  [[nodiscard]] bool is_active() const { return receiver_.active(); }
  /// Whether the node has left Raft to restart from the received snapshot.
  [[nodiscard]] bool is_installing() const {
    return receiver_.step() == SnapshotReceiver::ReceiveStage::installing;
  }
  [[nodiscard]] bool lacks_space() const { return receiver_.lacks_space(); }
  /// Why the node rejects the leader's snapshot. Empty if it does not.
  [[nodiscard]] const std::string& refusal() const { return refused_install_.reason; }

  void check_invariants() const {
    SNOWFLK_ASSERT(!is_installing());
    SNOWFLK_ASSERT(!checkpoint_search_.active() || !receiver_.active());
  }

 private:
  /// A snapshot that this node cannot load, so that it is reported instead of retried.
  struct RefusedInstall {
    NodeId peer{};     // NodeId{} if there is none
    LogIndex index{};  // the snapshot's last index
    std::string reason{};
    SNOWFLK_STATE(peer, index, reason);
  };

  SnapshotReceiver receiver_;
  CheckpointSearch checkpoint_search_;
  OutOfSpaceTimer out_of_space_timer_;
  RefusedInstall refused_install_;
  bool is_mid_write_ = false;  // the receiver can continue without waiting for the disk
  SNOWFLK_STATE(receiver_, checkpoint_search_, out_of_space_timer_, refused_install_,
                is_mid_write_);
};

}  // namespace snowflk::node
