// Pending linearizable reads (thesis §6.4). A read waits for its read index, then for the state
// machine to reach that index, and then for any values that must be loaded from disk.
//
// ReadIndex requests are batched in rounds. Reads that arrive while a round is in flight share the
// next one.
#pragma once

#include <optional>
#include <vector>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/machine/replica.hpp"
#include "core/node/apply/value_loader.hpp"
#include "core/node/outbox/origin.hpp"
#include "core/node/outbox/step_budget.hpp"
#include "core/raft/output.hpp"

namespace snowflk::node {

struct WaitingRead {
  Origin origin;
  std::vector<std::byte> command;
  Instant deadline;
  u64 round = 0;
  LogIndex index;  // the read index, once confirmed
  bool confirmed = false;
  // For a read that needs the current time: the leader's entry that must be applied first, or 0.
  LogIndex awaited_entry_index;
  void release() { release_if_large(command); }
  SNOWFLK_STATE(origin, command, deadline, round, index, confirmed, awaited_entry_index);
};

/// A read whose values are being fetched.
struct FetchingRead {
  WaitingRead read;
  ValueLoader value_loader;
  bool has_new_disk_result = false;  // a disk read has completed since the last attempt
  bool failed = false;               // the disk cannot read a value
  void release() {
    read.release();
    value_loader.release();
  }
  SNOWFLK_STATE(read, value_loader, has_new_disk_result, failed);
};

struct ReadAnswer {
  Origin origin;
  Bytes reply;  // valid until the next non-const call on `Reads`
};

class Reads {
 public:
  void add(const Origin& origin, Bytes command, Instant deadline,
           LogIndex awaited_entry_index = {});
  /// Removes the reads that await an entry after `applied`, and returns their origins. Called on a
  /// node that no longer leads: the entry that would give them the time may never be committed.
  std::vector<Origin> abandon_reads_awaiting(LogIndex applied);
  [[nodiscard]] std::size_t size() const { return waiting_reads_.size() + fetching_reads_.size(); }
  [[nodiscard]] std::size_t fetching_count() const { return fetching_reads_.size(); }

  /// Whether to start a round: reads need a read index, and no round is in flight.
  [[nodiscard]] bool is_read_index_round_due() const {
    return !is_round_in_flight_ && has_unconfirmed_reads();
  }
  /// Whether the current round's ReadIndex request has timed out and should be resent.
  [[nodiscard]] bool is_read_index_round_overdue(Instant now) const {
    return is_round_in_flight_ && now >= resend_round_at_;
  }
  /// Records that ReadIndex request `id` was sent, either for a new round or as a retry.
  void on_round_sent(raft::ReadId id, Instant resend_at);
  /// Abandons the current round. Its reads join the next one.
  void abandon_round() { is_round_in_flight_ = false; }
  /// Handles a ReadIndex result. A reply to any attempt of the current round serves all its reads,
  /// because they arrived before the first attempt, so slow replies are still useful. Replies to
  /// older rounds are ignored. After an unconfirmed result, the reads join the next round.
  void on_round_result(const raft::ReadOutcome& outcome);

  /// The first read that a state machine at `applied` may answer; null if there is none.
  [[nodiscard]] WaitingRead* first_ready_read(LogIndex applied);
  /// Removes the first read: it was answered, or waits for values.
  void pop_ready_read() { waiting_reads_.pop_front(); }
  /// Executes the next ready read against `replica`. Returns nullopt if there is none or the budget
  /// is spent. Reads that need values from disk move to a separate queue, so they do not block
  /// others.
  std::optional<ReadAnswer> next_answer(const machine::Replica& replica,
                                        const bitcask::Store& store, bitcask::Output out,
                                        StepBudget& budget);
  /// Handles a completed disk read. Returns `unrelated_read` if another component issued it.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Records& records,
                              bitcask::Output out);
  /// Whether the oldest read has received its value from the disk, and others wait for theirs.
  [[nodiscard]] bool expects_more_values() const {
    return fetching_reads_.size() > 1 && fetching_reads_.front().has_new_disk_result;
  }
  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return corrupt_record_location_;
  }

  /// Calls `on_expired(origin)` for each read whose deadline has passed.
  template <class OnExpired>
  void expire(Instant now, OnExpired on_expired) {
    while (!waiting_reads_.empty() && waiting_reads_.front().deadline <= now) {
      on_expired(waiting_reads_.front().origin);
      waiting_reads_.pop_front();
    }
    while (!fetching_reads_.empty() && fetching_reads_.front().read.deadline <= now) {
      on_expired(fetching_reads_.front().read.origin);
      fetching_reads_.pop_front();
      fetch_totals_.reset();
    }
    if (waiting_reads_.empty()) is_round_in_flight_ = false;
  }
  void forget(ClientId client);
  /// When the next read expires.
  [[nodiscard]] Instant next_request_timeout() const;
  [[nodiscard]] Instant deadline() const;

 private:
  /// Sums over `fetching_reads_`. Each disk read is a step, which must not visit all the others.
  struct FetchTotals {
    u64 charged_bytes = 0;
    u64 reads_with_new_results = 0;
    void add(const FetchingRead& fetching);
    void remove(const FetchingRead& fetching);
  };

  [[nodiscard]] bool has_unconfirmed_reads() const;
  FetchTotals& fetch_totals();
  std::optional<ReadAnswer> answer_after_disk_read(const machine::Replica& replica,
                                                   const bitcask::Store& store, bitcask::Output out,
                                                   StepBudget& budget);
  bool answer(Bytes command, const machine::Replica& replica, ValueLoader& value_loader,
              StepBudget& budget);

  Ring<WaitingRead> waiting_reads_;    // in arrival order, so confirmed reads come first
  Ring<FetchingRead> fetching_reads_;  // in arrival order, so the first expires first
  u64 next_read_round_ = 1;
  u64 in_flight_round_ = 0;
  bool is_round_in_flight_ = false;
  raft::ReadId first_round_request_;  // first ReadIndex request of the round in flight
  raft::ReadId last_round_request_;
  Instant resend_round_at_ = kNever;

  bool any_read_awaits_entry_ = false;
  u64 attempts_ = 0;  // number of read executions, including retries
  bitcask::RecordLocation corrupt_record_location_;
  // Scratch buffers, reused across reads.
  ValueLoader value_loader_;
  std::vector<std::byte> reply_;
  std::size_t prefetched_read_count_ = 0;    // upcoming reads whose keys have been prefetched
  std::size_t prefetched_retry_count_ = 0;   // the same for `fetching_reads_`
  std::optional<FetchTotals> fetch_totals_;  // If unset, fetch_totals() computes it.
  SNOWFLK_STATE(waiting_reads_, fetching_reads_, next_read_round_, in_flight_round_,
                is_round_in_flight_, first_round_request_, last_round_request_, resend_round_at_,
                any_read_awaits_entry_, attempts_, corrupt_record_location_,
                SNOWFLK_NOT_STATE(value_loader_, reply_, prefetched_read_count_,
                                  prefetched_retry_count_, fetch_totals_));
};

}  // namespace snowflk::node
