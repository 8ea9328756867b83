// The keydir: finds a key's table, and splits tables that are large.
#include "core/bitcask/keys/keydir.hpp"

#include <numeric>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {
namespace {

// The low half of the hash places a key in its table, the high half chooses the table.
constexpr unsigned kDepthMax = 32;

}  // namespace

Keydir::Keydir(u64 salt, u64 table_keys_max)
    : salt_(salt), table_keys_max_(table_keys_max), directory_{0}, tables_{KeydirTable{0, salt}} {}

u32 Keydir::table_of(u64 hash) const {
  if (depth_ == 0) return 0;
  return directory_[hash >> (64 - depth_)];
}

std::optional<u64> Keydir::find(u64 hash, Bytes key) const {
  return tables_[table_of(hash)].find(hash, key);
}

std::optional<u64> Keydir::put(u64 hash, Bytes key, u64 value) {
  const u32 table = table_of(hash);
  const auto before = tables_[table].put(hash, key, value);
  if (before) return before;
  size_ += 1;
  key_bytes_ += KeydirTable::stored_bytes(key);
  if (tables_[table].large(table_keys_max_) && tables_[table].depth() < kDepthMax) split(table);
  return std::nullopt;
}

bool Keydir::replace(Bytes key, u64 expected, u64 value) {
  const u64 hash = hash_of(key);
  return tables_[table_of(hash)].replace(hash, key, expected, value);
}

std::optional<u64> Keydir::erase(Bytes key) {
  const u64 hash = hash_of(key);
  const auto before = tables_[table_of(hash)].erase(hash, key);
  if (!before) return std::nullopt;
  size_ -= 1;
  key_bytes_ -= KeydirTable::stored_bytes(key);
  return before;
}

void Keydir::clear() { *this = Keydir{salt_, table_keys_max_}; }

void Keydir::erase_all() {
  for (KeydirTable& table : tables_) table = KeydirTable{table.depth(), salt_};
  size_ = key_bytes_ = 0;
}

void Keydir::reserve(u64 keys, u64 key_bytes) {
  SNOWFLK_ASSERT(size_ == 0);
  depth_ = 0;
  while (!KeydirTable::holds(keys >> depth_, key_bytes, table_keys_max_)) depth_ += 1;
  tables_.assign(std::size_t{1} << depth_, KeydirTable{depth_, salt_});
  for (KeydirTable& table : tables_) table.reserve(keys >> depth_, key_bytes);
  directory_.resize(tables_.size());
  std::iota(directory_.begin(), directory_.end(), 0U);
}

void Keydir::split(u32 table) {
  const u32 upper = static_cast<u32>(tables_.size());
  tables_.push_back(tables_[table].split());
  const unsigned depth = tables_[table].depth();

  if (depth > depth_) {
    std::vector<u32> doubled(directory_.size() * 2);
    for (std::size_t row = 0; row < doubled.size(); ++row) doubled[row] = directory_[row / 2];
    directory_ = std::move(doubled);
    depth_ = depth;
  }
  for (std::size_t row = 0; row < directory_.size(); ++row) {
    const bool high = ((row >> (depth_ - depth)) & 1) != 0;
    if (directory_[row] == table && high) directory_[row] = upper;
  }
}

u64 Keydir::memory() const {
  u64 bytes = sizeof(Keydir) + directory_.capacity() * sizeof(u32);
  bytes += (tables_.capacity() - tables_.size()) * sizeof(KeydirTable);
  for (const KeydirTable& table : tables_) bytes += table.memory();
  return bytes;
}

}  // namespace snowflk::bitcask
