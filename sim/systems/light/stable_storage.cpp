#include "sim/systems/light/stable_storage.hpp"

#include <algorithm>
#include <iterator>

#include "sim/disk/starting_log.hpp"

namespace snowflk::sim {

StableStorage::StableStorage(const WorldOptions& world, NodeId node)
    : crashes_(stream_of(world.seed, node.value, Stream::disk_crash)) {
  if (node.value > world.start.size()) return;
  const StartingLog& start = world.start[node.value - 1];
  hard_state_ = {.current_term = start.term, .voted_for = start.voted_for};
  commit_index_ = start.commit_index;
  for (const Term term : start.entry_terms) {
    last_written_ = last_written_.next();
    log_.push_back({term, std::string{as_text(starting_command(last_written_))}});
  }
}

void StableStorage::update_last_written(const Write& write) {
  SNOWFLK_ASSERT(write.first <= last_written_.next());
  if (write.first != LogIndex{}) last_written_ = write.first.previous() + write.entries.size();
}

u64 StableStorage::begin(Write write) {
  update_last_written(write);
  pending_.push_back(std::move(write));
  return ++ticket_;
}

void StableStorage::store(Write write) {
  update_last_written(write);
  for (std::size_t newer_count = 0; newer_count < pending_.size(); ++newer_count) {
    const Write& pending_write = pending_[pending_.size() - 1 - newer_count];
    if ((pending_write.first == LogIndex{}) != (write.first == LogIndex{})) continue;
    make_durable_up_to(ticket_ - newer_count);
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
  for (; pending_.size() > ticket_ - ticket; pending_.pop_front()) make_durable(pending_.front());
}

void StableStorage::sync(node::Effects& effects) {
  if (syncing_ != synced_ || synced_ == ticket_) return;
  syncing_ = ticket_;
  effects.disk.push_back({.sequence = ++syncs_, .action = bitcask::Sync{}});
}

void StableStorage::on_synced() {
  make_durable_up_to(syncing_);
  synced_ = syncing_;
}

void StableStorage::crash(Unsynced unsynced, bool in_flight) {
  if (unsynced == Unsynced::kept) make_durable_up_to(ticket_);
  if (unsynced == Unsynced::drawn && in_flight) {
    make_durable_up_to(synced_ + crashes_.below(syncing_ - synced_ + 1));
  }
  pending_.clear();
  last_written_ = LogIndex{log_.size()};
  ticket_ = syncing_ = synced_ = syncs_ = 0;
}

LogIndex StableStorage::durable_index() const {
  LogIndex durable{log_.size()};
  for (std::size_t at = 0; at < pending_.size(); ++at) {
    const LogIndex first = pending_[at].first;
    if (first != LogIndex{}) durable = std::min(durable, first.previous());
  }
  return durable;
}

}  // namespace snowflk::sim
