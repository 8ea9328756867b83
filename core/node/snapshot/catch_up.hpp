// Leader-side support for lagging followers. The leader retains a bounded amount of log for them,
// and sends its snapshot (§7) to a follower that needs compacted entries.
//
// One snapshot is sent at a time. A transfer that pins too much disk space is aborted, so that a
// slow follower cannot fill the leader's disk.
#pragma once

#include <optional>
#include <string>

#include "core/node/disk/disk_health.hpp"
#include "core/node/membership/membership.hpp"
#include "core/node/snapshot/lagging_followers.hpp"
#include "core/node/snapshot/rebuild.hpp"
#include "core/node/snapshot/snapshot_sender.hpp"

namespace snowflk::node {

class CatchUp {
 public:
  /// Status supplied by other components.
  struct NodeStatus {
    bool is_full = false;
    bool is_state_suspect = false;  // this node's state may have diverged
    bool has_snapshot = false;      // an intact snapshot exists
  };

  /// Resets the snapshot transfer and its log retention. Called when the store is reopened.
  void cancel();
  /// Ends the snapshot transfer and unpins its files.
  void end_snapshot_send(bitcask::Store& store) { sender_.end(store); }

  // ---- Log retention (log_retention.cpp) -----------------------------------------------------

  /// Returns the highest index that may be compacted.
  [[nodiscard]] LogIndex retain_log_after(const Context& context,
                                          const DiskSpace& disk_space) const;
  /// Whether files are retained only for followers.
  [[nodiscard]] bool retains_files(const Context& context, const DiskSpace& disk_space) const;
  /// Whether the snapshot transfer pins too much log or disk space.
  [[nodiscard]] bool exceeds_retention_limit(const Context& context,
                                             const DiskSpace& disk_space) const;
  /// Aborts the snapshot transfer if so.
  void enforce_retention_limit(const Context& context, const DiskSpace& disk_space);
  /// Called when compaction is idle, which means that an aborted transfer's files have been
  /// removed.
  void on_compaction_idle() { lagging_followers_.on_merges_done(); }
  [[nodiscard]] bool awaits_compaction() const { return lagging_followers_.awaits_merges(); }

  // ---- Snapshot transfers (catch_up.cpp) -----------------------------------------------------

  /// Starts, advances or ends a snapshot transfer.
  void make_progress(const Context& context, const Membership& membership,
                     const NodeStatus& node_status);
  /// Whether make_progress() would start or end a transfer now.
  [[nodiscard]] bool has_work(const Context& context, const NodeStatus& node_status) const;
  /// Returns whether the follower has installed the snapshot. The caller then tells Raft.
  [[nodiscard]] bool on_reply(const Context& context, NodeId from,
                              const wire::InstallSnapshotReply& reply);
  void on_follower_out_of_space(const Context& context, NodeId from,
                                const wire::NoDiskSpace& peer_message);
  /// Handles a corrupt node's snapshot request (rebuild.hpp). Returns true if the leader must step
  /// down.
  [[nodiscard]] bool on_rebuild_request(const Context& context, const Membership& membership,
                                        NodeId from, const wire::Rebuild& request);
  /// Whether this node is the leader and a connected follower needs a snapshot.
  [[nodiscard]] static bool follower_needs_snapshot(const Context& context);
  /// Whether a corrupt node needs a newer snapshot, and one taken now would be recent enough.
  [[nodiscard]] bool rebuild_needs_snapshot(const Context& context) const {
    return rebuild_requests_.needs_newer_snapshot(context.store.snapshot(),
                                                  context.replica.applied());
  }
  ReadResult on_read(const Context& context, const ReadDone& input);
  [[nodiscard]] Instant deadline() const { return sender_.deadline(); }

  [[nodiscard]] const SnapshotSender& sender() const { return sender_; }
  [[nodiscard]] const LaggingFollowers& lagging_followers() const { return lagging_followers_; }

  void check_invariants(const Context& context) const {
    if (!sender_.active()) return;
    SNOWFLK_ASSERT(sender_.to() != context.options.self);
    // The follower continues with the entry after its snapshot.
    SNOWFLK_ASSERT(sender_.index() <= context.store.snapshot());
  }

 private:
  [[nodiscard]] bool may_keep_log_after(const Context& context, const DiskSpace& disk_space,
                                        LogIndex index) const;
  [[nodiscard]] bool should_send_snapshot(const Context& context, const NodeStatus& node_status,
                                          NodeId voter, LogIndex snapshot) const;
  void update_extra_retained_segments(const bitcask::Store& store);
  [[nodiscard]] bool is_transfer_obsolete(const Context& context,
                                          const NodeStatus& node_status) const;
  [[nodiscard]] NodeId next_recipient(const Context& context, const NodeStatus& node_status) const;
  void send_chunk(const Context& context);
  void abort_snapshot_send(const Context& context, SnapshotAbortReason why);
  void check_lagging_followers(const Context& context, const Membership& membership,
                               const NodeStatus& node_status);
  [[nodiscard]] LogIndex quorum_match_without(const Context& context, NodeId follower) const;

  SnapshotSender sender_;
  LaggingFollowers lagging_followers_;
  RebuildRequests rebuild_requests_;
  NodeId last_snapshot_recipient_;
  // extra log segments retained while the last snapshot recipient catches up
  std::size_t extra_retained_segments_ = 0;
  SNOWFLK_STATE(sender_, lagging_followers_, rebuild_requests_, last_snapshot_recipient_,
                extra_retained_segments_);
};

}  // namespace snowflk::node
