// Reads that wait (thesis §6.4): first for their read index, then until the state machine has
// reached it, then for values from the disk.
//
// The node asks the leader for the read index in rounds. While one round is under way, later reads
// gather for the next, so many reads cost one question.
#pragma once

#include <optional>
#include <vector>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/machine/replica.hpp"
#include "core/node/apply/fetch.hpp"
#include "core/node/outbox/origin.hpp"
#include "core/node/outbox/step_budget.hpp"
#include "core/raft/output.hpp"

namespace snowflk::node {

struct WaitingRead {
  Origin origin;
  std::vector<std::byte> command;
  Instant deadline;
  u64 round = 0;
  LogIndex index;  // once confirmed: the read index, from which on any state may answer
  bool confirmed = false;
  LogIndex awaited;  // an entry of this leader that must be applied too
  void release() { release_if_large(command); }
  SNOWFLK_STATE(origin, command, deadline, round, index, confirmed, awaited);
};

/// A read whose values are being fetched.
struct FetchingRead {
  WaitingRead read;
  Fetch fetch;
  bool news = false;    // a disk read has ended since it was last tried
  bool failed = false;  // the disk cannot read a value
  void release() { *this = {}; }
  SNOWFLK_STATE(read, fetch, news, failed);
};

/// An answer to a read.
struct ReadAnswer {
  Origin origin;
  Bytes reply;  // borrowed until the next call that is not const
};

/// A copyable value.
class Reads {
 public:
  void add(const Origin& origin, Bytes command, Instant deadline, LogIndex awaited = {});
  /// The node does not lead, so its entries may never be committed.
  void await_no_entries();
  [[nodiscard]] std::size_t size() const { return waiting_.size() + fetching_.size(); }

  /// Whether to start a round now: reads have gathered, and no round is under way.
  [[nodiscard]] bool round_due() const { return !asked_ && gathered(); }
  /// Whether to ask for the present round again: it is due, and has no answer yet.
  [[nodiscard]] bool round_overdue(Instant now) const { return asked_ && now >= ask_again_at_; }
  /// The node has asked for a read index: for the gathered reads, or once more for the present
  /// round. `id`: that of the question.
  void round_asked(raft::ReadId id, Instant ask_again_at);
  /// The round gets no answer: its reads gather again.
  void round_given_up() { asked_ = false; }
  /// Takes an answer. The answer to any question of the present round serves all its reads, because
  /// they came before the first question; so slow answers are not lost. An answer to an older round
  /// is ignored. After one that is not confirmed, the reads gather again.
  void round_answered(const raft::ReadOutcome& outcome);

  /// The first read that a state machine at `applied` may answer; null if there is none.
  [[nodiscard]] WaitingRead* first_ready(LogIndex applied);
  /// Removes the first read: it was answered, or waits for values.
  void pop_ready() { waiting_.pop_front(); }
  /// The next answer that `replica` can give in its present state; nothing if there is none, or if
  /// the budget is spent. A read whose values are not in memory asks for them and waits apart from
  /// the others.
  std::optional<ReadAnswer> next_answer(const machine::Replica& replica,
                                        const bitcask::Store& store, bitcask::Output out,
                                        StepBudget& budget);
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Records& records,
                              bitcask::Output out);
  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return rotten_; }

  /// Calls expired(origin) for each read whose deadline has passed.
  template <class Expired>
  void expire(Instant now, Expired expired) {
    while (!waiting_.empty() && waiting_.front().deadline <= now) {
      expired(waiting_.front().origin);
      waiting_.pop_front();
    }
    fetching_.remove_if([&](const FetchingRead& fetching) {
      if (fetching.read.deadline > now) return false;
      expired(fetching.read.origin);
      return true;
    });
    if (waiting_.empty()) asked_ = false;
  }
  void forget(ClientId client);
  /// When the next read expires.
  [[nodiscard]] Instant expiry() const;
  [[nodiscard]] Instant deadline() const;

 private:
  [[nodiscard]] bool gathered() const;
  [[nodiscard]] u64 fetched_bytes() const;
  [[nodiscard]] std::size_t prefetch(const bitcask::Records& records) const;
  std::optional<ReadAnswer> answer_fetched(const machine::Replica& replica,
                                           const bitcask::Store& store, bitcask::Output out,
                                           StepBudget& budget);
  bool answer(Bytes command, const machine::Replica& replica, Fetch& fetch, StepBudget& budget);

  Ring<WaitingRead> waiting_;  // in the order they came, so the confirmed ones are in front
  Ring<FetchingRead> fetching_;
  u64 gathering_round_ = 1;
  u64 asked_round_ = 0;
  bool asked_ = false;
  raft::ReadId first_asked_;  // the first question of the round under way
  raft::ReadId last_asked_;
  Instant ask_again_at_ = kNever;

  bool awaits_entries_ = false;
  u64 attempts_ = 0;  // at an answer
  bitcask::RecordLocation rotten_;
  // Reused from answer to answer.
  Fetch fetch_;
  std::vector<std::byte> reply_;
  std::size_t prefetched_ = 0;  // So many of the next reads are in the processor's cache.
  SNOWFLK_STATE(waiting_, fetching_, gathering_round_, asked_round_, asked_, first_asked_,
                last_asked_, ask_again_at_, awaits_entries_, attempts_, rotten_,
                SNOWFLK_NOT_STATE(fetch_, reply_, prefetched_));
};

}  // namespace snowflk::node
