// A leader's view of one follower, and the limit of what is in flight to it.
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

/// The messages that wait for a reply: a small ring with the last index of each.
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
    return sent_[(first_ + at) % kMessagesMax].last;
  }
  void add(LogIndex last, u64 bytes);
  /// Forgets the messages that end at or before `match`.
  void acknowledge(LogIndex match);
  void clear() {
    count_ = 0;
    bytes_ = 0;
  }

 private:
  struct Sent {
    LogIndex last;
    u64 bytes = 0;
    SNOWFLK_STATE(last, bytes);
  };
  std::array<Sent, kMessagesMax> sent_{};
  std::size_t first_ = 0;
  std::size_t count_ = 0;
  u64 bytes_ = 0;
  SNOWFLK_STATE(sent_, first_, count_, bytes_);
};

struct Progress {
  // "for each server, index of the next log entry to send to that server" (Figure 2)
  LogIndex next_index{1};
  // "for each server, index of highest log entry known to be replicated on server"
  LogIndex match_index;
  ProgressState state = ProgressState::probe;
  bool probe_sent = false;            // probe: wait for an answer or the next heartbeat
  LogIndex commit_sent;               // the highest leader_commit sent to it
  u64 read_round = 0;                 // the highest read round it has echoed
  Instant last_contact;               // when it last answered in this term
  Instant promised_until = kLongAgo;  // it helps no other leader before, by this leader's clock
  Inflight inflight;
  SNOWFLK_STATE(next_index, match_index, state, probe_sent, commit_sent, read_round, last_contact,
                promised_until, inflight);

  /// The follower acknowledged all entries up to `match`. Returns whether that is new.
  bool advance(LogIndex match);
  /// After a refusal or a loss: searches again for the index where the logs agree, from `next` on.
  void probe_from(LogIndex next);
  /// The entry at next_index was compacted away.
  void await_snapshot() {
    state = ProgressState::snapshot;
    inflight.clear();
  }
};

}  // namespace snowflk::raft
