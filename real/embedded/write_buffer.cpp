#include "real/embedded/write_buffer.hpp"

#include <utility>

#include "core/bitcask/format/record.hpp"
#include "core/kv/command.hpp"
#include "core/kv/parsed_command.hpp"

namespace snowflk::real {

void WriteBuffer::encode(const Change& change, std::vector<std::byte>& command) {
  command.resize(kv::kCommandHeaderBytes);
  bitcask::encode_record(change.key, change.value.value_or(Bytes{}), command);
  kv::store_header({.op = change.value ? kv::Op::mset : kv::Op::del, .keys = {}}, 1, command);
}

void WriteBuffer::reserve() {
  command_.reserve(bitcask::kPendingBytesMax);
  spans_.reserve(bitcask::kPendingBytesMax / bitcask::kPendingPayloadBytesMin);
}

void WriteBuffer::add(const Change& change, Bytes command) {
  if (empty()) command_.resize(kv::kCommandHeaderBytes);
  spans_.push_back({.key_offset = static_cast<u32>(command_.size()) + bitcask::kRecordHeaderBytes,
                    .key_bytes = static_cast<u32>(change.key.size()),
                    .value_bytes = static_cast<u32>(change.value.value_or(Bytes{}).size()),
                    .is_erase = !change.value});
  const Bytes record = command.subspan(kv::kCommandHeaderBytes);
  command_.insert(command_.end(), record.begin(), record.end());
  if (!change.value) erase_count_ += 1;
}

WriteBuffer::Change WriteBuffer::change_at(const RecordSpan& record_span) const {
  const Bytes key_and_value = Bytes{command_}.subspan(
      record_span.key_offset, record_span.key_bytes + record_span.value_bytes);
  return {.key = key_and_value.first(record_span.key_bytes),
          .value = record_span.is_erase
                       ? std::nullopt
                       : std::optional{key_and_value.last(record_span.value_bytes)}};
}

void WriteBuffer::index_changes() {
  for (; indexed_count_ < spans_.size(); ++indexed_count_) {
    index_.put(change_at(spans_[indexed_count_]).key, indexed_count_);
  }
}

std::optional<WriteBuffer::Change> WriteBuffer::find(Bytes key) {
  if (empty()) return std::nullopt;
  index_changes();
  const auto found = index_.find(key);
  return found ? std::optional{change_at(spans_[*found])} : std::nullopt;
}

/// The command erases before it puts, so it gets only the last change of each key.
void WriteBuffer::encode_mixed_changes() {
  index_changes();
  std::vector<Bytes> erased_keys;
  std::vector<Bytes> pairs;
  index_.for_each([&](Bytes, u64 position) {
    const auto [key, value] = change_at(spans_[position]);
    (value ? pairs : erased_keys).push_back(key);
    if (value) pairs.push_back(*value);
  });
  std::vector<std::byte> command;
  const auto encoded = kv::encode_del_mset(erased_keys, pairs, command);
  SNOWFLK_ASSERT(encoded.has_value());
  command_.assign(command.begin(), command.end());
}

Bytes WriteBuffer::take_command() {
  SNOWFLK_ASSERT(!empty());
  if (erase_count_ == 0 || erase_count_ == spans_.size()) {
    kv::store_header({.op = erase_count_ == 0 ? kv::Op::mset : kv::Op::del, .keys = {}},
                     static_cast<u32>(spans_.size()), command_);
  } else {
    encode_mixed_changes();
  }
  if (std::exchange(indexed_count_, 0) != 0) index_.clear();
  spans_.clear();
  erase_count_ = 0;
  return command_;
}

}  // namespace snowflk::real
