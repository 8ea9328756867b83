#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

WallTime StoredKeys::deadline_of(Bytes key) const {
  const bitcask::Deadlines& deadlines = state_.records().deadlines();
  const WallTime deadline = deadlines.of(key);
  return deadlines.has_passed(deadline) ? kNoDeadline : deadline;
}

void StoredKeys::put(const CommandRecord& record) {
  change_->put(record.offset, record.length, record.key, record.value);
  set_deadline(record.key, kNoDeadline);
}

void StoredKeys::put_all(const CommandView& command) {
  constexpr u32 kBulkKeysMin = 256;
  if (command.key_count() < kBulkKeysMin) return Keyspace::put_all(command);
  bitcask::BulkPuts bulk = change_->bulk();
  command.for_each_key([&](const CommandRecord& record) {
    bulk.put(record.offset, record.length, record.key);
    set_deadline(record.key, kNoDeadline);
  });
  bulk.flush();
}

void StoredKeys::put_computed(Bytes key, Bytes value, Bytes more) {
  change_->put_computed(key, value, more);
  set_deadline(key, deadline_of(key));  // This drops one that has passed.
}

void StoredKeys::set_deadline(Bytes key, WallTime deadline) {
  change_->set_deadline(key, deadline);
  watches_->touch(key, state_.index());
}

bool StoredKeys::erase(Bytes key) {
  const bool existed = change_->erase(key);
  if (existed) watches_->touch(key, state_.index());
  return existed;
}

}  // namespace snowflk::kv
