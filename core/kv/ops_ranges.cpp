// The ops on byte ranges and bits of a value.
#include <algorithm>
#include <bit>
#include <vector>

#include "core/base/assert.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

struct Range {
  std::size_t begin = 0;
  std::size_t end = 0;
};

/// Converts the command's inclusive start and end indexes to a half-open range within `count`
/// elements. As in Redis, negative indexes count from the end and are clamped to the start.
Range requested_range(const CommandView& command, std::size_t count) {
  SNOWFLK_ASSERT(command.spec().operands == 2);
  const i64 first = command.operand(0);
  const i64 last = command.operand(1);
  if (first < 0 && last < 0 && first > last) return {};
  const auto size = static_cast<i64>(count);
  const auto resolve_index = [&](i64 index) {
    return std::max(index < 0 ? size + index : index, i64{0});
  };
  const i64 from = resolve_index(first);
  const i64 to = std::min(resolve_index(last), size - 1);
  if (from > to) return {};
  return {static_cast<std::size_t>(from), static_cast<std::size_t>(to + 1)};
}

Bytes value_or_empty(const CommandContext& call) {
  SNOWFLK_ASSERT(call.command.reads_values());
  return call.keys.value_of(call.key()).value_or(Bytes{});
}

std::byte mask_for_bit(u64 bit) { return std::byte{0x80} >> bit % 8; }

i64 bit_at(Bytes value, u64 bit) {
  return bit / 8 < value.size() && (value[bit / 8] & mask_for_bit(bit)) != std::byte{0} ? 1 : 0;
}

std::vector<std::byte> zero_padded_copy(u64 size, Bytes value) {
  SNOWFLK_ASSERT(size <= machine::kValueBytesMax);
  std::vector<std::byte> padded(std::max<u64>(size, value.size()));
  std::ranges::copy(value, padded.begin());
  return padded;
}

}  // namespace

void run_getrange(const CommandContext& call) {
  const Bytes value = value_or_empty(call);
  const auto [begin, end] = requested_range(call.command, value.size());
  SNOWFLK_ASSERT(begin <= end && end <= value.size());
  call.reply.bulk(value.subspan(begin, end - begin));
}

void run_setrange(const CommandContext& call) {
  const Bytes new_bytes = call.command.first().value;
  SNOWFLK_ASSERT(new_bytes.size() <= machine::kValueBytesMax);
  if (new_bytes.empty()) return call.reply.integer(std::ssize(value_or_empty(call)));
  const auto offset = static_cast<u64>(call.command.operand());
  if (offset > machine::kValueBytesMax - new_bytes.size()) return call.fail(kValueTooLongText);
  std::vector<std::byte> value = zero_padded_copy(offset + new_bytes.size(), value_or_empty(call));
  std::ranges::copy(new_bytes, value.data() + offset);
  call.keys.put_computed(call.key(), value, {});
  call.reply.integer(std::ssize(value));
}

void run_getbit(const CommandContext& call) {
  call.reply.integer(bit_at(value_or_empty(call), static_cast<u64>(call.command.operand())));
}

void run_setbit(const CommandContext& call) {
  const auto bit = static_cast<u64>(call.command.operand(0));
  if (bit / 8 >= machine::kValueBytesMax) return call.fail(kValueTooLongText);
  const Bytes old_value = value_or_empty(call);
  call.reply.integer(bit_at(old_value, bit));
  const bool bit_changes = bit_at(old_value, bit) != call.command.operand(1);
  if (!bit_changes && bit / 8 < old_value.size()) return;
  std::vector<std::byte> value = zero_padded_copy(bit / 8 + 1, old_value);
  if (bit_changes) value[bit / 8] ^= mask_for_bit(bit);
  call.keys.put_computed(call.key(), value, {});
}

void run_bitcount(const CommandContext& call) {
  const Bytes value = value_or_empty(call);
  const std::size_t bits_per_unit = call.command.has(kRangeInBits) ? 1 : 8;
  const Range range = requested_range(call.command, value.size() * 8 / bits_per_unit);
  const u64 end = range.end * bits_per_unit;
  SNOWFLK_ASSERT(end <= value.size() * 8);
  i64 count = 0;
  for (u64 bit = range.begin * bits_per_unit; bit < end;) {
    if (bit % 8 == 0 && bit + 64 <= end) {
      count += std::popcount(bitcask::load_le<u64>(&value[bit / 8]));
      bit += 64;
      continue;
    }
    count += bit_at(value, bit);
    bit += 1;
  }
  call.reply.integer(count);
}

}  // namespace snowflk::kv
