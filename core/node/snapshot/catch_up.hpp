// What a leader does for followers that are behind: it keeps a bounded part of its log for them,
// and sends its snapshot (§7) to one that lacks entries which the log does not hold any more.
#pragma once

#include <optional>
#include <string>

#include "core/node/disk/disk_health.hpp"
#include "core/node/membership/membership.hpp"
#include "core/node/snapshot/laggards.hpp"
#include "core/node/snapshot/rebuild.hpp"
#include "core/node/snapshot/refused_install.hpp"
#include "core/node/snapshot/snapshot_sender.hpp"

namespace snowflk::node {

/// A copyable value.
class CatchUp {
 public:
  /// What other owners know.
  struct Facts {
    bool is_full = false;
    bool is_in_doubt = false;   // No majority has confirmed this node's state.
    bool has_snapshot = false;  // and it is intact
  };

  /// Forgets the last install and the log that it needed, because the store is opened again.
  void cancel();
  /// Ends it while the store stays open.
  void end_install(bitcask::Store& store) { sender_.end(store); }

  // ---- What is kept (kept_log.cpp) -----------------------------------------------------------

  /// All entries after this one stay in the log.
  [[nodiscard]] LogIndex kept_after(const Context& context, const DiskRoom& room) const;
  /// Whether files stay only for followers. To be called in each step, before bound_what_is_kept().
  bool keeps_files(const Context& context, const DiskRoom& room);
  /// Gives up an install for which too much would have to stay.
  void bound_what_is_kept(const Context& context, const DiskRoom& room);
  /// No snapshot and no merge is due, so the files of an install that was given up are gone.
  void on_merged() { laggards_.merged(); }

  // ---- Installs (catch_up.cpp) ---------------------------------------------------------------

  /// Begins, continues or ends an install.
  void go_on(const Context& context, const Membership& membership, const Facts& facts);
  /// Returns whether the follower has installed the snapshot. The caller then tells Raft.
  [[nodiscard]] bool on_reply(const Context& context, NodeId from,
                              const wire::InstallSnapshotReply& reply);
  void on_no_room(const Context& context, NodeId from, const wire::NoRoom& said);
  /// A damaged node asks for a snapshot (rebuild.hpp). Returns whether this leader must step down.
  [[nodiscard]] bool on_rebuild(const Context& context, const Membership& membership, NodeId from,
                                const wire::Rebuild& request);
  /// Whether this node leads, and a follower that is connected waits for a snapshot.
  [[nodiscard]] static bool owes_snapshot(const Context& context);
  /// Whether a damaged node needs a newer snapshot than the last one, and one taken now would do.
  [[nodiscard]] bool rebuild_waits(const Context& context) const {
    return rebuilds_.waits_for(context.store.snapshot(), context.replica.applied());
  }
  ReadResult on_read(const Context& context, const ReadDone& input);
  [[nodiscard]] Instant deadline() const { return sender_.deadline(); }

  [[nodiscard]] const SnapshotSender& sender() const { return sender_; }
  [[nodiscard]] const Laggards& laggards() const { return laggards_; }
  /// A sentence; empty unless it refuses to send a snapshot.
  [[nodiscard]] const std::string& refusal() const { return refused_.reason; }

  void check_invariants(const Context& context) const {
    if (!sender_.active()) return;
    SNOWFLK_ASSERT(sender_.to() != context.options.self);
    // The follower continues with the entry after its snapshot.
    SNOWFLK_ASSERT(sender_.index() <= context.store.snapshot());
  }

 private:
  [[nodiscard]] bool may_keep_log_after(const Context& context, const DiskRoom& room,
                                        LogIndex index) const;
  [[nodiscard]] bool is_served_by(const Context& context, const Facts& facts, NodeId voter,
                                  LogIndex snapshot) const;
  void begin_install(const Context& context, const Membership& membership, const Facts& facts);
  void send_part(const Context& context, bool in_pieces);
  void give_up_install(const Context& context, Hindrance why);
  void watch_followers(const Context& context, const Membership& membership, const Facts& facts);
  [[nodiscard]] LogIndex held_without(const Context& context, NodeId follower) const;

  SnapshotSender sender_;
  Laggards laggards_;
  Rebuilds rebuilds_;
  RefusedInstall refused_;
  NodeId last_helped_;               // to whom the last snapshot was sent
  std::size_t helped_segments_ = 0;  // of the log, which last_helped_ may still lack
  SNOWFLK_STATE(sender_, laggards_, rebuilds_, refused_, last_helped_, helped_segments_);
};

}  // namespace snowflk::node
