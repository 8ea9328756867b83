#include "sim/systems/in_memory/stable_storage.hpp"

#include <algorithm>
#include <iterator>

#include "sim/systems/raft/node_options.hpp"

namespace snowflk::sim {

StableStorage::StableStorage(const WorldOptions& world, NodeId node)
    : crash_outcome_prng_(stream_of(world.seed, node.value, Stream::disk_crash)) {
  if (node.value > world.start.size()) return;
  const StartingLog& start = world.start[node.value - 1];
  hard_state_ = {.current_term = start.term, .voted_for = start.voted_for};
  commit_index_ = start.commit_index;
  for (const Term term : start.entry_terms) {
    last_written_log_index_ = last_written_log_index_.next();
    log_.push_back({term, std::string{as_text(preloaded_entry_payload(last_written_log_index_))}});
  }
}

void StableStorage::update_last_written(const Write& write) {
  SNOWFLK_ASSERT(write.first <= last_written_log_index_.next());
  if (write.first != LogIndex{}) {
    last_written_log_index_ = write.first.previous() + write.entries.size();
  }
}

u64 StableStorage::begin(Write write) {
  update_last_written(write);
  unsynced_write_queue_.push_back(std::move(write));
  return ++last_write_ticket_;
}

void StableStorage::store(Write write) {
  update_last_written(write);
  for (std::size_t newer_count = 0; newer_count < unsynced_write_queue_.size(); ++newer_count) {
    const Write& pending_write =
        unsynced_write_queue_[unsynced_write_queue_.size() - 1 - newer_count];
    if ((pending_write.first == LogIndex{}) != (write.first == LogIndex{})) continue;
    make_durable_up_to(last_write_ticket_ - newer_count);
    break;
  }
  make_durable(write);
}

void StableStorage::make_durable(Write& write) {
  if (write.name) {
    values_.erase(*write.name);
    if (write.value) values_.emplace(*std::move(write.name), *std::move(write.value));
    return;
  }
  if (write.first == LogIndex{}) {
    hard_state_ = write.hard_state;
    return;
  }
  log_.resize(write.first.value - 1);
  std::ranges::move(write.entries, std::back_inserter(log_));
}

void StableStorage::make_durable_up_to(u64 ticket) {
  for (; unsynced_write_queue_.size() > last_write_ticket_ - ticket;
       unsynced_write_queue_.pop_front()) {
    make_durable(unsynced_write_queue_.front());
  }
}

void StableStorage::sync(node::Effects& effects) {
  if (sync_target_ticket_ != last_synced_ticket_ || last_synced_ticket_ == last_write_ticket_) {
    return;
  }
  sync_target_ticket_ = last_write_ticket_;
  effects.disk.push_back({.sequence = ++sync_op_sequence_, .action = bitcask::Sync{}});
}

void StableStorage::on_synced() {
  make_durable_up_to(sync_target_ticket_);
  last_synced_ticket_ = sync_target_ticket_;
}

void StableStorage::crash(Unsynced unsynced, bool sync_in_flight) {
  if (unsynced == Unsynced::kept) make_durable_up_to(last_write_ticket_);
  if (unsynced == Unsynced::drawn && sync_in_flight) {
    make_durable_up_to(last_synced_ticket_ +
                       crash_outcome_prng_.below(sync_target_ticket_ - last_synced_ticket_ + 1));
  }
  unsynced_write_queue_.clear();
  last_written_log_index_ = LogIndex{log_.size()};
  last_write_ticket_ = sync_target_ticket_ = last_synced_ticket_ = sync_op_sequence_ = 0;
}

LogIndex StableStorage::durable_index() const {
  LogIndex durable{log_.size()};
  for (std::size_t at = 0; at < unsynced_write_queue_.size(); ++at) {
    const LogIndex first = unsynced_write_queue_[at].first;
    if (first != LogIndex{}) durable = std::min(durable, first.previous());
  }
  return durable;
}

}  // namespace snowflk::sim
