#include "core/kv/keyspace.hpp"

#include "core/base/assert.hpp"

namespace snowflk::kv {

WallTime StoredKeys::deadline_of(Bytes key) const {
  const bitcask::ExpiryTable& deadlines = state_.records().deadlines();
  const WallTime deadline = deadlines.of(key);
  return deadlines.has_passed(deadline) ? kNoExpiry : deadline;
}

void StoredKeys::put(const CommandRecord& record) {
  SNOWFLK_ASSERT(change_ != nullptr);
  SNOWFLK_ASSERT(record.value.size() <= machine::kValueBytesMax);
  watches_->prefetch(record.key);
  change_->put(record.offset, record.length, record.key, record.value);
  set_deadline(record.key, kNoExpiry);
}

void StoredKeys::put_all(const CommandView& command) {
  SNOWFLK_ASSERT(change_ != nullptr);
  SNOWFLK_ASSERT(command.spec().has(kCarriesValues));
  if (command.key_count() < bulk_keys_) return Keyspace::put_all(command);
  bitcask::BulkPuts bulk = change_->bulk();
  command.for_each_key([&](const CommandRecord& record) {
    bulk.put(record.offset, record.length, record.key);
    set_deadline(record.key, kNoExpiry);
  });
  bulk.flush();
}

void StoredKeys::put_computed(Bytes key, Bytes value, Bytes suffix) {
  SNOWFLK_ASSERT(change_ != nullptr);
  change_->put_computed(key, value, suffix);
  set_deadline(key, deadline_of(key));  // Clears an expiry time that has already passed.
}

void StoredKeys::set_deadline(Bytes key, WallTime deadline) {
  SNOWFLK_ASSERT(change_ != nullptr);
  change_->set_deadline(key, deadline);
  watches_->touch(key, state_.index());
}

bool StoredKeys::erase(Bytes key) {
  SNOWFLK_ASSERT(change_ != nullptr);
  const bool existed = change_->erase(key);
  if (existed) watches_->touch(key, state_.index());
  return existed;
}

}  // namespace snowflk::kv
