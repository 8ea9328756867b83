// The leader's replication progress and flow control for one follower.
//
// Invariant: match_index < next_index. In `probe` the leader does not know where the logs agree and
// sends one message per heartbeat; in `replicate` it sends without waiting for replies, up to a
// window; in `snapshot` it has compacted the entries that the follower lacks, and sends heartbeats
// until the follower has a snapshot (§7).
#pragma once

#include <array>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::raft {

enum class ProgressState : u8 { probe, replicate, snapshot };

/// Unacknowledged AppendEntries messages: a ring buffer of their last indexes and sizes.
class Inflight {
 public:
  static constexpr std::size_t kMessagesMax = 16;

  [[nodiscard]] bool full(std::size_t messages_max, u64 bytes_max) const {
    return count_ >= messages_max || (count_ > 0 && bytes_ >= bytes_max);
  }
  [[nodiscard]] bool empty() const { return count_ == 0; }
  [[nodiscard]] std::size_t count() const { return count_; }
  /// The last index of the message at position `at`, oldest first. REQUIRES: at < count().
  [[nodiscard]] LogIndex last_of(std::size_t at) const {
    SNOWFLK_ASSERT(at < count_);
    return inflight_messages_[(oldest_message_slot_ + at) % kMessagesMax].last;
  }
  void add(LogIndex last, u64 bytes);
  /// Forgets the messages that end at or before `match`.
  void acknowledge(LogIndex match);
  void clear() {
    count_ = 0;
    bytes_ = 0;
  }

 private:
  struct SentMessage {
    LogIndex last;
    u64 bytes = 0;
    SNOWFLK_STATE(last, bytes);
  };
  std::array<SentMessage, kMessagesMax> inflight_messages_{};
  std::size_t oldest_message_slot_ = 0;
  std::size_t count_ = 0;
  u64 bytes_ = 0;
  SNOWFLK_STATE(inflight_messages_, oldest_message_slot_, count_, bytes_);
};

struct Progress {
  // "for each server, index of the next log entry to send to that server" (Figure 2)
  LogIndex next_index{1};
  // "for each server, index of highest log entry known to be replicated on server"
  LogIndex match_index;
  ProgressState state = ProgressState::probe;
  bool probe_sent = false;                // in `probe`: paused until a reply or the next heartbeat
  LogIndex commit_sent;                   // highest leader_commit sent to the follower
  u64 read_round = 0;                     // highest ReadRound that the follower has acknowledged
  Instant last_contact;                   // time of the follower's last reply in this term
  Instant promised_until = kDistantPast;  // expiry of the lease it granted, on the leader's clock
  Inflight inflight;
  SNOWFLK_STATE(next_index, match_index, state, probe_sent, commit_sent, read_round, last_contact,
                promised_until, inflight);

  /// Records an acknowledgement up to `match`. Returns true if match_index advanced.
  bool advance(LogIndex match);
  /// Enters the `probe` state at index `next`, for example after a rejection.
  void probe_from(LogIndex next);
  /// Enters the `snapshot` state, because the entry at next_index has been compacted.
  void await_snapshot() {
    state = ProgressState::snapshot;
    inflight.clear();
  }
};

}  // namespace snowflk::raft
