// Which writes go on, and which node leads, when disks are full or stalled.
//
// The reserve (bitcask/io/reserve.hpp) is for getting out of a full disk: for deletions, elections,
// snapshots and merges. Other writes are refused, and reads go on.
#pragma once

#include <optional>

#include "core/bitcask/io/reserve.hpp"
#include "core/node/disk/disk_watch.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// What other owners are told about the disk.
struct DiskRoom {
  bool is_full = false;   // It has no room but that of the reserve.
  bool is_short = false;  // It is full, or would soon be with what is kept for followers.
  u64 reserve_bytes = 0;
};

/// A copyable value.
class DiskHealth {
 public:
  void open(const Context& context, std::span<const bitcask::FoundFile> files);
  /// Tells the store how large its segments may be.
  void size_segments(const Context& context) const;

  [[nodiscard]] bool is_full() const { return reserve_.is_released(); }
  /// For reports. During startup, is_full() also holds if the disk merely may be full.
  [[nodiscard]] bool is_known_full() const { return is_full() && !reserve_.is_unverified(); }
  [[nodiscard]] DiskRoom room() const {
    return {.is_full = is_full(),
            .is_short = is_full() || reserve_.is_tight(),
            .reserve_bytes = reserve_.bytes()};
  }

  // ---- The disk's answers --------------------------------------------------------------------

  /// The background lane is done up to `up_to`.
  void on_done(const Context& context, u64 up_to);
  /// Whether the refused operation of the background lane was for the reserve.
  bool on_refused(u64 sequence) { return reserve_.on_refused(sequence); }
  /// The disk has refused another file, so the reserve is released.
  void on_no_space(const Context& context);
  void reads_begun(u64 count) { reads_begun_ += count; }
  void read_ended() { reads_ended_ += 1; }

  // ---- In each step --------------------------------------------------------------------------

  /// Takes the reserve back, unless it is `in_use`, and tells the peers of the room. Returns
  /// whether a merge may make room now.
  [[nodiscard]] bool watch_room(const Context& context, bool in_use);
  /// Only takes the reserve back. For a node that is not in the running phase.
  void take_reserve_back(const Context& context) { reserve_.go_on(context.now, context.out()); }
  /// While the node `keeps_files` for followers, it probes how much room is left.
  void look_ahead(const Context& context, bool keeps_files, u64 file_bytes) {
    reserve_.look_ahead(context.now, keeps_files, file_bytes, context.out());
  }
  /// Notes the disk's progress. Returns why this node must stop leading; nothing if it need not.
  [[nodiscard]] std::optional<raft::StepDownReason> watch_progress(const Context& context);
  [[nodiscard]] Instant deadline(bool reserve_in_use) const {
    return std::min(reserve_in_use ? kNever : reserve_.deadline(), full_ ? full_->tell_at : kNever);
  }

  // ---- Elections -----------------------------------------------------------------------------

  /// Whether the disk is out of space or stalled.
  [[nodiscard]] bool is_unfit(const Context& context) const;
  /// Whether the node skips this election timeout, so that a node with room can win.
  bool yields_election(const Context& context);
  /// Whether this node leads, is full, and a majority with room could do without it.
  [[nodiscard]] bool gives_way(const Context& context) const {
    return full_ && can_give_way(context);
  }

  // ---- Writes --------------------------------------------------------------------------------

  /// Whether the disk has no room for the largest append that was lately refused.
  [[nodiscard]] bool out_of_space(const Context& context) const;
  [[nodiscard]] bool majority_has_room(const Context& context) const;
  /// Whether a full leader may soon have a successor with room.
  [[nodiscard]] bool expects_other_leader(const Context& context) const {
    return is_newly_full(context) || can_give_way(context);
  }
  /// Whether a leader must wait for commits before it appends more.
  [[nodiscard]] bool strains_reserve(const Context& context) const;
  /// Whether a leader can append so many bytes now.
  bool has_room(const Context& context, u64 bytes);
  /// Whether the log has refused an append, and has had no room for it since.
  [[nodiscard]] bool awaits_room() const { return refused_room_ != 0; }
  /// Whether a follower takes `count` entries of so many bytes.
  bool takes_entries(const Context& context, u32 count, u64 bytes);
  /// Whether a full follower takes no more entries.
  [[nodiscard]] bool has_spent_its_share(const Context& context) const;

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(reads_ended_ <= reads_begun_);
    SNOWFLK_ASSERT(context.options.reserves || !full_);
  }

 private:
  struct Full {
    Instant since{};
    Instant tell_at{};     // when the peers hear of it again
    LogIndex merged_at{};  // the last entry applied when the node last tried to make room
    u64 spent = 0;         // bytes of the reserve
    u32 timeouts = 0;      // of elections
    SNOWFLK_STATE(since, tell_at, merged_at, spent, timeouts);
  };

  void announce_room(const Context& context);
  [[nodiscard]] bool is_newly_full(const Context& context) const;
  [[nodiscard]] bool can_give_way(const Context& context) const;

  bitcask::Reserve reserve_;
  std::optional<Full> full_;
  u64 refused_room_ = 0;   // bytes of the largest append refused since the disk last had room
  DiskWatch write_watch_;  // for changes that are not durable
  DiskWatch read_watch_;
  u64 reads_begun_ = 0;
  u64 reads_ended_ = 0;
  SNOWFLK_STATE(reserve_, full_, refused_room_, write_watch_, read_watch_, reads_begun_,
                reads_ended_);
};

}  // namespace snowflk::node
