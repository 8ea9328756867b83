#include "sim/checkers/history/value_table.hpp"

#include <bit>
#include <cstring>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"

namespace snowflk::sim {
namespace {

/// What `text` adds to the hash of a value in which it begins at `offset`. The hash is a weighted
/// sum of the value's 64-bit words, so it does not depend on how the value is split.
u64 hash_at_offset(std::string_view text, u64 offset) {
  static_assert(std::endian::native == std::endian::little);
  u64 hash = 0;
  while (!text.empty()) {
    const bool is_whole_word = offset % 8 == 0 && text.size() >= 8;
    u64 word = u64{static_cast<u8>(text[0])} << (offset % 8 * 8);
    if (is_whole_word) std::memcpy(&word, text.data(), 8);
    hash += word * (mix64(offset / 8 + 1) | 1);
    offset += is_whole_word ? 8 : 1;
    text.remove_prefix(is_whole_word ? 8 : 1);
  }
  return hash;
}

}  // namespace

std::string_view ValueTable::suffix_of(ValueId id) const {
  return {arena_.data() + values_[id - 1].suffix_end, arena_.data() + values_[id].suffix_end};
}

std::string_view ValueTable::text(ValueId id) const {
  SNOWFLK_ASSERT(id != kAbsent);
  SNOWFLK_ASSERT(id < size());
  if (values_[id].prefix == kAbsent) return suffix_of(id);
  joined_prefixes_.resize(values_[id].depth + 1);
  joined_.resize(length(id));
  for (; joined_prefixes_[values_[id].depth] != id; id = values_[id].prefix) {
    joined_prefixes_[values_[id].depth] = id;
    const std::string_view suffix = suffix_of(id);
    suffix.copy(joined_.data() + length(id) - suffix.size(), suffix.size());
  }
  return joined_;
}

/// REQUIRES: the lengths are equal.
bool ValueTable::equals(ValueId id, ValueId prefix, std::string_view suffix) const {
  if (values_[id].prefix == prefix) return suffix_of(id) == suffix;
  if (prefix == kAbsent) return text(id) == suffix;
  const std::string whole{text(id)};
  return whole.ends_with(suffix) && whole.starts_with(text(prefix));
}

ValueId ValueTable::append(ValueId prefix, std::string_view suffix) {
  const Value value{.suffix_end = arena_.size() + suffix.size(),
                    .hash = values_[prefix].hash + hash_at_offset(suffix, length(prefix)),
                    .length = length(prefix) + suffix.size(),
                    .prefix = prefix,
                    .depth = values_[prefix].depth + 1};
  const u64 mask = slots_.size() - 1;
  u64 at = mix64(value.hash + value.length) & mask;
  for (; slots_[at] != kAbsent; at = (at + 1) & mask) {
    const ValueId id = slots_[at];
    const bool may_be_equal = values_[id].hash == value.hash && length(id) == value.length;
    if (may_be_equal && equals(id, prefix, suffix)) return id;
  }
  slots_[at] = size();
  arena_.insert(arena_.end(), suffix.begin(), suffix.end());
  values_.push_back(value);
  if (2 * values_.size() > slots_.size()) grow();
  return size() - 1;
}

void ValueTable::grow() {
  slots_.assign(slots_.size() * 4, kAbsent);
  const u64 mask = slots_.size() - 1;
  for (ValueId id = 1; id < size(); ++id) {
    u64 at = mix64(values_[id].hash + length(id)) & mask;
    while (slots_[at] != kAbsent) at = (at + 1) & mask;
    slots_[at] = id;
  }
}

}  // namespace snowflk::sim
