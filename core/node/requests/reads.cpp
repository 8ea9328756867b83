// Batches reads into ReadIndex rounds and executes them.
#include "core/node/requests/reads.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"
#include "core/machine/reply.hpp"

namespace snowflk::node {

void Reads::add(const Origin& origin, Bytes command, Instant deadline, LogIndex awaited) {
  WaitingRead& read = waiting_.extend();
  read.origin = origin;
  read.command.assign(command.begin(), command.end());
  read.deadline = deadline;
  read.round = gathering_round_;
  read.index = LogIndex{};
  read.confirmed = false;
  read.awaited = awaited;
  awaits_entries_ = awaits_entries_ || awaited != LogIndex{};
}

void Reads::clear_awaited_entries() {
  if (!std::exchange(awaits_entries_, false)) return;
  for (std::size_t at = 0; at < waiting_.size(); ++at) waiting_[at].awaited = {};
}

bool Reads::has_unconfirmed_reads() const {
  return !waiting_.empty() && !waiting_.back().confirmed;
}

void Reads::on_round_sent(raft::ReadId id, Instant resend_at) {
  SNOWFLK_ASSERT(has_unconfirmed_reads());
  if (!asked_) {
    asked_ = true;
    asked_round_ = gathering_round_;
    gathering_round_ += 1;
    first_asked_ = id;
  }
  SNOWFLK_ASSERT(first_asked_ <= id);
  last_asked_ = id;
  ask_again_at_ = resend_at;
}

void Reads::on_round_result(const raft::ReadOutcome& outcome) {
  if (!asked_ || outcome.read < first_asked_ || outcome.read > last_asked_) return;
  SNOWFLK_ASSERT(asked_round_ < gathering_round_);
  asked_ = false;
  if (!outcome.confirmed) return;  // The round's reads join the next round.
  for (std::size_t at = 0; at < waiting_.size(); ++at) {
    WaitingRead& read = waiting_[at];
    if (read.confirmed || read.round > asked_round_) continue;
    read.confirmed = true;
    read.index = outcome.index;
  }
}

WaitingRead* Reads::first_ready(LogIndex applied) {
  if (waiting_.empty()) return nullptr;
  WaitingRead& first = waiting_.front();
  if (first.awaited > applied) return nullptr;
  return first.confirmed && first.index <= applied ? &first : nullptr;
}

// Thesis §6.4, 4. and 5.: "It waits for its state machine to advance at least as far as the
// readIndex", then it "issues the query against its state machine".
std::optional<ReadAnswer> Reads::next_answer(const machine::Replica& replica,
                                             const bitcask::Store& store, bitcask::Output out,
                                             StepBudget& budget) {
  if (auto fetch_result = answer_after_disk_read(replica, store, out, budget)) return fetch_result;
  while (WaitingRead* read = first_ready(replica.applied())) {
    if (!budget.may_read() || fetched_bytes() >= store.bounds().fetched_bytes_max) break;
    if (prefetched_ == 0) prefetched_ = prefetch(replica.records());
    prefetched_ -= 1;
    fetch_.clear();
    if (answer(read->command, replica, fetch_, budget)) {
      const ReadAnswer answered{.origin = read->origin, .reply = reply_};
      pop_ready();
      return answered;
    }
    fetch_.start_reads(store, out);
    fetching_.push_back(
        FetchingRead{.read = std::move(*read), .fetch = std::exchange(fetch_, ValueLoader{})});
    pop_ready();
  }
  return std::nullopt;
}

/// Prefetches the first key of each upcoming read so that their CPU cache misses overlap. Returns
/// the number of reads covered.
std::size_t Reads::prefetch(const bitcask::Records& records) const {
  if (waiting_.size() == 1) return 1;
  std::array<Bytes, bitcask::Records::kPrefetchMax> keys{};
  const std::size_t count = std::min(keys.size(), waiting_.size());
  for (std::size_t at = 0; at < count; ++at) {
    const auto record = bitcask::peek_first_record(waiting_[at].command);
    if (record) keys[at] = record->key;
  }
  records.prefetch(std::span{keys}.first(count));
  return count;
}

/// Each read that waits for the disk costs CPU time in every step, so it is charged a minimum size.
u64 Reads::fetched_bytes() const {
  constexpr u64 kMinChargedBytes = 64 << 10;
  u64 bytes = 0;
  for (std::size_t at = 0; at < fetching_.size(); ++at) {
    bytes += std::max(fetching_[at].fetch.bytes(), kMinChargedBytes);
  }
  return bytes;
}

std::optional<ReadAnswer> Reads::answer_after_disk_read(const machine::Replica& replica,
                                                        const bitcask::Store& store,
                                                        bitcask::Output out, StepBudget& budget) {
  for (std::size_t at = 0; at < fetching_.size(); ++at) {
    FetchingRead& fetching = fetching_[at];
    if (!budget.may_read()) break;
    if (!std::exchange(fetching.news, false)) continue;
    SNOWFLK_ASSERT(fetching.read.confirmed);
    if (fetching.failed) {
      reply_.clear();
      machine::ReplyWriter{reply_}.error(machine::ErrorKind::refused, machine::kDiskErrorText);
    } else if (!answer(fetching.read.command, replica, fetching.fetch, budget)) {
      fetching.fetch.start_reads(store, out);
      continue;
    }
    const Origin origin = fetching.read.origin;
    fetching_.erase(at);
    return ReadAnswer{.origin = origin, .reply = reply_};
  }
  return std::nullopt;
}

/// Runs the read and writes its reply. Returns false if it needs values that are not in memory.
bool Reads::answer(Bytes command, const machine::Replica& replica, ValueLoader& fetch,
                   StepBudget& budget) {
  reply_.clear();
  machine::ReplyWriter reply{reply_};
  u64 work = 0;
  const machine::ApplyStatus status =
      replica.read(command, fetch.loaded_values(), reply, ++attempts_, &work);
  budget.spend_read(work);
  SNOWFLK_ASSERT(status != machine::ApplyStatus::malformed);  // Validated at admission.
  if (status == machine::ApplyStatus::done) return true;
  const auto damaged = fetch.damaged();
  if (damaged) reply.error(machine::ErrorKind::refused, corrupt_value_error(*damaged));
  return damaged.has_value();
}

bitcask::ReadStatus Reads::on_read(bitcask::DiskReadId id,
                                   std::expected<Bytes, bitcask::DiskError> bytes,
                                   const bitcask::Store& store, bitcask::Records& records,
                                   bitcask::Output out) {
  for (std::size_t at = 0; at < fetching_.size(); ++at) {
    FetchingRead& fetching = fetching_[at];
    const bitcask::ReadStatus fetch_result = fetching.fetch.on_read(id, bytes, store, records, out);
    if (fetch_result == bitcask::ReadStatus::not_mine) continue;
    if (fetch_result == bitcask::ReadStatus::corruption) {
      rotten_ = fetching.fetch.corrupt_location();
    }
    if (fetch_result == bitcask::ReadStatus::failed) fetching.failed = true;
    if (fetch_result != bitcask::ReadStatus::taken ||
        !fetching.fetch.has_multiple_reads_pending()) {
      fetching.news = true;
    }
    return fetch_result == bitcask::ReadStatus::failed ? bitcask::ReadStatus::taken : fetch_result;
  }
  return bitcask::ReadStatus::not_mine;
}

void Reads::forget(ClientId client) {
  waiting_.remove_if([&](const WaitingRead& read) { return read.origin.is_client(client); });
  fetching_.remove_if(
      [&](const FetchingRead& fetching) { return fetching.read.origin.is_client(client); });
  if (!has_unconfirmed_reads()) asked_ = false;
}

Instant Reads::expiry() const {
  Instant earliest = waiting_.empty() ? kNever : waiting_.front().deadline;
  for (std::size_t at = 0; at < fetching_.size(); ++at) {
    earliest = std::min(earliest, fetching_[at].read.deadline);
  }
  return earliest;
}

Instant Reads::deadline() const { return std::min(expiry(), asked_ ? ask_again_at_ : kNever); }

}  // namespace snowflk::node
