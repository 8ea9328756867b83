// The keydir: finds a key's table, splits full tables, and joins sparse ones.
#include "core/bitcask/keys/keydir.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {
namespace {

/// A directory row that spans more than one table.
constexpr u32 kSpansMultipleTables = UINT32_MAX;

}  // namespace

Keydir::Keydir(u64 salt, u64 table_keys_max, u64 secret)
    : salt_(salt),
      secret_(secret),
      table_keys_max_(table_keys_max),
      ranges_(1),
      tables_{Table{.keys = KeydirTable{salt, secret}}} {}

// ---- Lookup ------------------------------------------------------------------------------------

u32 Keydir::directory_lookup(u64 hash) const {
  return depth_ == 0 ? 0 : directory_[hash >> (64 - depth_)];
}

u32 Keydir::table_of(u64 hash, Bytes key) const {
  const u32 table = directory_lookup(hash);
  return table != kSpansMultipleTables ? table : search_table(hash, key);
}

[[gnu::noinline]] u32 Keydir::search_table(u64 hash, Bytes key) const {
  const u64 position_prefix = coarse_position(hash);
  const Range& last = ranges_[range_before(position_prefix + kTieBreakMask + 1)];
  if (last.begin < position_prefix) return last.table;
  return ranges_[range_at(exact_position(hash, key, salt_), as_text(key))].table;
}

std::size_t Keydir::range_at(u64 position, std::string_view key) const {
  const auto next = std::ranges::partition_point(ranges_, [&](const Range& range) {
    return range.begin != position ? range.begin < position : tables_[range.table].from.key <= key;
  });
  return static_cast<std::size_t>(next - ranges_.begin()) - 1;
}

std::size_t Keydir::range_before(u64 position) const {
  const auto next = std::ranges::lower_bound(ranges_, position, {}, &Range::begin);
  return static_cast<std::size_t>(next - ranges_.begin()) - 1;
}

std::span<const Keydir::Range> Keydir::overlapping_ranges(KeyRange range) const {
  return std::span{ranges_}
      .first(range_before(range.end()) + 1)
      .subspan(range_at(range.begin(), {}));
}

const Keydir::Table* Keydir::first_table_from(std::size_t number) const {
  const auto found = std::ranges::lower_bound(tables_, number, {}, &Table::number);
  return found == tables_.end() ? nullptr : &*found;
}

std::size_t Keydir::next_table(std::size_t number) const {
  const Table* next = first_table_from(number + 1);
  return next == nullptr ? table_number_limit() : next->number;
}

bool Keydir::range_exceeds_limits(KeyRange range, u64 keys_max, u64 bytes_max) const {
  const std::span<const Range> ranges = overlapping_ranges(range);
  u64 keys = 0;
  u64 bytes = 0;
  for (std::size_t index = 1; index + 1 < ranges.size(); ++index) {
    keys += tables_[ranges[index].table].keys.size();
    bytes += tables_[ranges[index].table].keys.live_bytes();
    if (keys > keys_max || bytes > bytes_max) return true;
  }
  return false;
}

void Keydir::prefetch_slot(u64 hash) const {
  const u32 table = directory_lookup(hash);
  if (table != kSpansMultipleTables) tables_[table].keys.prefetch_slot(hash);
}

void Keydir::prefetch_entry(u64 hash) const {
  const u32 table = directory_lookup(hash);
  if (table != kSpansMultipleTables) tables_[table].keys.prefetch_entry(hash);
}

std::optional<u64> Keydir::find(u64 hash, Bytes key) const {
  return tables_[table_of(hash, key)].keys.find(hash, key);
}

// ---- Updates -----------------------------------------------------------------------------------

// Inlines all callees for speed; rare paths such as split() are marked noinline.
[[gnu::flatten]] std::optional<u64> Keydir::put(u64 hash, Bytes key, u64 value) {
  const u32 table = table_of(hash, key);
  const auto old_value = tables_[table].keys.put(hash, key, value);
  // NOLINTNEXTLINE(bugprone-optional-value-conversion): g++ copies an optional slowly, via memory.
  if (old_value) return *old_value;
  size_ += 1;
  key_bytes_ += KeydirTable::stored_bytes(key);
  if (tables_[table].keys.is_full(table_keys_max_)) split(table);
  return std::nullopt;
}

bool Keydir::replace(Bytes key, u64 expected, u64 value) {
  const u64 hash = hash_of(key);
  return tables_[table_of(hash, key)].keys.replace(hash, key, expected, value);
}

std::optional<u64> Keydir::erase(Bytes key) {
  const u64 hash = hash_of(key);
  const auto old_value = tables_[table_of(hash, key)].keys.erase(hash, key);
  if (!old_value) return std::nullopt;
  size_ -= 1;
  key_bytes_ -= KeydirTable::stored_bytes(key);
  return old_value;
}

void Keydir::clear() { *this = Keydir{salt_, table_keys_max_, secret_}; }

void Keydir::erase_all() {
  for (Table& table : tables_) table.keys = KeydirTable{salt_, secret_};
  size_ = key_bytes_ = 0;
}

void Keydir::reserve(u64 keys, u64 key_bytes) {
  SNOWFLK_ASSERT(size_ == 0);
  unsigned bits = 0;
  while (!KeydirTable::can_hold(keys >> bits, key_bytes, table_keys_max_)) bits += 1;
  tables_.resize(std::size_t{1} << bits);
  ranges_.resize(tables_.size());
  for (u32 index = 0; index < tables_.size(); ++index) {
    const u64 begin = KeyRange{.bits = bits, .prefix = index}.begin();
    ranges_[index] = {.begin = begin, .table = index};
    tables_[index] = {
        .keys = KeydirTable{salt_, secret_}, .from = {.position = begin}, .number = index};
    tables_[index].keys.reserve(keys >> bits, key_bytes);
  }
  rebuild_directory();
}

// ---- Splitting and joining ---------------------------------------------------------------------

[[gnu::noinline]] void Keydir::split(u32 table) {
  const u32 new_table = static_cast<u32>(tables_.size());
  auto [bound, keys] = tables_[table].keys.split(table_keys_max_);
  const std::size_t range = range_at(bound.position, bound.key) + 1;
  ranges_.insert(ranges_.begin() + static_cast<std::ptrdiff_t>(range),
                 {.begin = bound.position, .table = new_table});
  tables_.push_back(
      {.keys = std::move(keys), .from = std::move(bound), .number = table_number_limit()});
  2 * tables_.size() > directory_.size() ? rebuild_directory() : fill_directory_rows(range);

  // Adversarial keys can fill one range after another and leave the earlier ones empty. Let the
  // table count grow only while tables are a quarter full on average.
  const u64 tables_max = 4 + 4 * size_ / table_keys_max_ +
                         4 * (size_ * sizeof(u64) + key_bytes_) / KeydirTable::kArenaBytesMax;
  // A skewed key distribution also leaves the tables preallocated by reserve() unused.
  const bool is_skewed =
      directory_lookup(ranges_[range].begin << (64 - kKeyPositionBits)) == kSpansMultipleTables;
  if (is_skewed || tables_.size() > tables_max) merge_sparse_tables();
  SNOWFLK_ASSERT(tables_.size() <= std::max<u64>(new_table, tables_max));
  SNOWFLK_ASSERT(directory_.size() <= 4 * tables_.size());
}

void Keydir::merge_sparse_tables() {
  const auto lower_range = std::ranges::adjacent_find(ranges_, [&](const Range& a, const Range& b) {
    return tables_[a.table].keys.can_join(tables_[b.table].keys, table_keys_max_);
  });
  if (lower_range == ranges_.end()) return;
  // Keep the higher-numbered table, so that a traversal in progress misses no key.
  const u32 surviving_table = std::max(lower_range[0].table, lower_range[1].table);
  const u32 removed_table = lower_range[0].table + lower_range[1].table - surviving_table;
  tables_[surviving_table].keys.join(tables_[removed_table].keys);
  tables_[surviving_table].from = tables_[lower_range->table].from;
  lower_range->table = surviving_table;
  ranges_.erase(lower_range + 1);
  tables_.erase(tables_.begin() + static_cast<std::ptrdiff_t>(removed_table));
  for (Range& range : ranges_) range.table -= range.table > removed_table ? 1 : 0;
  rebuild_directory();
}

void Keydir::rebuild_directory() {
  directory_.assign(std::bit_ceil(2 * tables_.size()), kSpansMultipleTables);
  depth_ = static_cast<unsigned>(std::countr_zero(directory_.size()));
  for (std::size_t range = 0; range < ranges_.size(); ++range) fill_directory_rows(range);
}

/// Updates the rows of `directory_` that `range` starts in or covers.
void Keydir::fill_directory_rows(std::size_t range) {
  const unsigned shift = kKeyPositionBits - depth_;
  const u32 table = ranges_[range].table;
  const KeyBound& from = tables_[table].from;
  const u64 end =
      range + 1 < ranges_.size() ? ranges_[range + 1].begin >> shift : directory_.size();
  u64 row = from.position >> shift;
  if (row << shift != from.position || !from.key.empty()) directory_[row++] = kSpansMultipleTables;
  for (; row < end; ++row) directory_[row] = table;
}

u64 Keydir::memory() const {
  u64 bytes = sizeof(Keydir) + directory_.capacity() * sizeof(u32);
  bytes += ranges_.capacity() * sizeof(Range) + tables_.capacity() * sizeof(Table);
  for (const Table& table : tables_) bytes += table.keys.heap_bytes() + table.from.key.size();
  return bytes;
}

}  // namespace snowflk::bitcask
