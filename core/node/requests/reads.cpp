// Batches reads into ReadIndex rounds and executes them.
#include "core/node/requests/reads.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"
#include "core/machine/read_barrier.hpp"
#include "core/machine/reply.hpp"

namespace snowflk::node {
namespace {

/// The memory charged to a read that waits for the disk. The minimum bounds their number.
u64 bytes_charged_to(const FetchingRead& fetching) {
  constexpr u64 kMinChargedBytes = 64 << 10;
  return std::max(fetching.value_loader.bytes(), kMinChargedBytes);
}

Bytes command_of(const WaitingRead& read) { return read.command; }
Bytes command_of(const FetchingRead& fetching) { return fetching.read.command; }

/// Call before executing the first of `reads`. Prefetches the first key of each upcoming read, so
/// that their CPU cache misses overlap. `prefetched_count` counts the reads that are still covered.
template <class Read>
void prefetch_keys(const Ring<Read>& reads, const bitcask::Records& records,
                   std::size_t& prefetched_count) {
  if (prefetched_count != 0) {
    prefetched_count -= 1;
    return;
  }
  if (reads.size() == 1) return;
  std::array<Bytes, bitcask::Records::kPrefetchMax> keys{};
  const std::size_t count = std::min(keys.size(), reads.size());
  for (std::size_t at = 0; at < count; ++at) {
    const auto record = bitcask::peek_first_record(command_of(reads[at]));
    if (record) keys[at] = record->key;
  }
  records.prefetch(std::span{keys}.first(count));
  prefetched_count = count - 1;
}

}  // namespace

void Reads::add(const Origin& origin, Bytes command, Instant deadline,
                LogIndex awaited_entry_index) {
  WaitingRead& read = waiting_reads_.extend();
  read.origin = origin;
  read.command.assign(command.begin(), command.end());
  read.deadline = deadline;
  read.round = next_read_round_;
  read.index = LogIndex{};
  read.confirmed = false;
  read.awaited_entry_index = awaited_entry_index;
  any_read_awaits_entry_ = any_read_awaits_entry_ || awaited_entry_index != LogIndex{};
}

std::vector<Origin> Reads::abandon_reads_awaiting(LogIndex applied) {
  std::vector<Origin> origins;
  if (!std::exchange(any_read_awaits_entry_, false)) return origins;
  waiting_reads_.remove_if([&](const WaitingRead& read) {
    if (read.awaited_entry_index > applied) origins.push_back(read.origin);
    return read.awaited_entry_index > applied;
  });
  if (!has_unconfirmed_reads()) is_round_in_flight_ = false;
  return origins;
}

bool Reads::has_unconfirmed_reads() const {
  return !waiting_reads_.empty() && !waiting_reads_.back().confirmed;
}

void Reads::on_round_sent(raft::ReadId id, Instant resend_at) {
  SNOWFLK_ASSERT(has_unconfirmed_reads());
  if (!is_round_in_flight_) {
    is_round_in_flight_ = true;
    in_flight_round_ = next_read_round_;
    next_read_round_ += 1;
    first_round_request_ = id;
  }
  SNOWFLK_ASSERT(first_round_request_ <= id);
  last_round_request_ = id;
  resend_round_at_ = resend_at;
}

void Reads::on_round_result(const raft::ReadOutcome& outcome) {
  if (!is_round_in_flight_ || outcome.read < first_round_request_ ||
      outcome.read > last_round_request_) {
    return;
  }
  SNOWFLK_ASSERT(in_flight_round_ < next_read_round_);
  is_round_in_flight_ = false;
  if (!outcome.confirmed) return;  // The round's reads join the next round.
  for (std::size_t at = 0; at < waiting_reads_.size(); ++at) {
    WaitingRead& read = waiting_reads_[at];
    if (read.confirmed || read.round > in_flight_round_) continue;
    read.confirmed = true;
    read.index = outcome.index;
  }
}

WaitingRead* Reads::first_ready_read(LogIndex applied) {
  if (waiting_reads_.empty()) return nullptr;
  WaitingRead& first = waiting_reads_.front();
  if (first.awaited_entry_index > applied) return nullptr;
  return first.confirmed && first.index <= applied ? &first : nullptr;
}

// Thesis §6.4, 4. and 5.: "It waits for its state machine to advance at least as far as the
// readIndex", then it "issues the query against its state machine".
std::optional<ReadAnswer> Reads::next_answer(const machine::Replica& replica,
                                             const bitcask::Store& store, bitcask::Output out,
                                             StepBudget& budget) {
  if (auto fetch_result = answer_after_disk_read(replica, store, out, budget)) return fetch_result;
  while (WaitingRead* read = first_ready_read(replica.applied())) {
    if (!budget.has_budget_to_read() ||
        fetch_totals().charged_bytes >= store.bounds().fetched_bytes_max) {
      break;
    }
    prefetch_keys(waiting_reads_, replica.records(), prefetched_read_count_);
    value_loader_.clear();
    if (answer(read->command, replica, value_loader_, budget)) {
      const ReadAnswer read_answer{.origin = read->origin, .reply = reply_};
      pop_ready_read();
      return read_answer;
    }
    value_loader_.start_reads(store, out);
    FetchingRead& fetching = fetching_reads_.extend();  // Swapping reuses the slot's buffers.
    std::swap(fetching.read, *read);
    std::swap(fetching.value_loader, value_loader_);
    fetching.has_new_disk_result = fetching.failed = false;
    fetch_totals().add(fetching);
    pop_ready_read();
  }
  return std::nullopt;
}

void Reads::FetchTotals::add(const FetchingRead& fetching) {
  charged_bytes += bytes_charged_to(fetching);
  if (fetching.has_new_disk_result) reads_with_new_results += 1;
}

void Reads::FetchTotals::remove(const FetchingRead& fetching) {
  SNOWFLK_ASSERT(charged_bytes >= bytes_charged_to(fetching));
  charged_bytes -= bytes_charged_to(fetching);
  if (fetching.has_new_disk_result) reads_with_new_results -= 1;
}

Reads::FetchTotals& Reads::fetch_totals() {
  if (fetch_totals_) return *fetch_totals_;
  FetchTotals& totals = fetch_totals_.emplace(FetchTotals{});
  for (std::size_t at = 0; at < fetching_reads_.size(); ++at) totals.add(fetching_reads_[at]);
  return totals;
}

std::optional<ReadAnswer> Reads::answer_after_disk_read(const machine::Replica& replica,
                                                        const bitcask::Store& store,
                                                        bitcask::Output out, StepBudget& budget) {
  FetchTotals& totals = fetch_totals();
  for (std::size_t at = 0; totals.reads_with_new_results != 0; ++at) {
    FetchingRead& fetching = fetching_reads_[at];
    if (!budget.has_budget_to_read()) break;
    if (!fetching.has_new_disk_result) continue;
    if (at == 0) prefetch_keys(fetching_reads_, replica.records(), prefetched_retry_count_);
    totals.remove(fetching);
    fetching.has_new_disk_result = false;
    SNOWFLK_ASSERT(fetching.read.confirmed);
    if (fetching.failed) {
      reply_.clear();
      machine::ReplyWriter{reply_}.error(machine::ErrorKind::refused, machine::kDiskErrorText);
    } else if (!answer(fetching.read.command, replica, fetching.value_loader, budget)) {
      fetching.value_loader.start_reads(store, out);
      totals.add(fetching);
      continue;
    }
    const Origin origin = fetching.read.origin;
    fetching_reads_.erase(at);
    return ReadAnswer{.origin = origin, .reply = reply_};
  }
  return std::nullopt;
}

/// Runs the read and writes its reply. Returns false if it needs values that are not in memory.
bool Reads::answer(Bytes command, const machine::Replica& replica, ValueLoader& value_loader,
                   StepBudget& budget) {
  reply_.clear();
  machine::ReplyWriter reply{reply_};
  if (machine::is_read_barrier(command)) {
    reply.ok();
    return true;
  }
  u64 work = 0;
  const machine::ApplyStatus status =
      replica.read(command, value_loader.loaded_values(), reply, ++attempts_, &work);
  budget.charge_read_work(work);
  SNOWFLK_ASSERT(status != machine::ApplyStatus::malformed);  // Validated at admission.
  if (status == machine::ApplyStatus::done) return true;
  const auto damaged = value_loader.damaged();
  if (damaged) reply.error(machine::ErrorKind::refused, corrupt_value_error(*damaged));
  return damaged.has_value();
}

bitcask::ReadStatus Reads::on_read(bitcask::DiskReadId id,
                                   std::expected<Bytes, bitcask::DiskError> bytes,
                                   const bitcask::Store& store, bitcask::Records& records,
                                   bitcask::Output out) {
  for (std::size_t at = 0; at < fetching_reads_.size(); ++at) {
    FetchingRead& fetching = fetching_reads_[at];
    const bitcask::ReadStatus fetch_result =
        fetching.value_loader.on_read(id, bytes, store, records, out);
    if (fetch_result == bitcask::ReadStatus::unrelated_read) continue;
    if (fetch_result == bitcask::ReadStatus::corruption) {
      corrupt_record_location_ = fetching.value_loader.corrupt_location();
    }
    if (fetch_result == bitcask::ReadStatus::failed) fetching.failed = true;
    if (fetch_result != bitcask::ReadStatus::handled ||
        !fetching.value_loader.has_multiple_reads_pending()) {
      if (!fetching.has_new_disk_result) fetch_totals().reads_with_new_results += 1;
      fetching.has_new_disk_result = true;
    }
    return fetch_result == bitcask::ReadStatus::failed ? bitcask::ReadStatus::handled
                                                       : fetch_result;
  }
  return bitcask::ReadStatus::unrelated_read;
}

void Reads::forget(ClientId client) {
  waiting_reads_.remove_if([&](const WaitingRead& read) { return read.origin.is_client(client); });
  fetching_reads_.remove_if(
      [&](const FetchingRead& fetching) { return fetching.read.origin.is_client(client); });
  fetch_totals_.reset();
  if (!has_unconfirmed_reads()) is_round_in_flight_ = false;
}

Instant Reads::next_request_timeout() const {
  return std::min(waiting_reads_.empty() ? kNever : waiting_reads_.front().deadline,
                  fetching_reads_.empty() ? kNever : fetching_reads_.front().read.deadline);
}

Instant Reads::deadline() const {
  return std::min(next_request_timeout(), is_round_in_flight_ ? resend_round_at_ : kNever);
}

}  // namespace snowflk::node
