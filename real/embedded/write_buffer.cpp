#include "real/embedded/write_buffer.hpp"

#include <utility>

#include "core/bitcask/format/record.hpp"
#include "core/kv/command.hpp"
#include "core/kv/parsed_command.hpp"

namespace snowflk::real {

bool WriteBuffer::can_add(const Change& change) const {
  if (empty()) return true;
  return holds_erases_ != change.value.has_value() &&
         spans_.size() < (holds_erases_ ? kErasesMax : kPutsMax) &&
         bytes_ + change.key.size() + change.value.value_or(Bytes{}).size() <= kBytesMax;
}

void WriteBuffer::add(const Change& change) {
  if (empty()) command_.resize(kv::kCommandHeaderBytes);
  // Reserve first, so that push_back() cannot throw after the record is encoded.
  spans_.reserve(kErasesMax);
  const Bytes value = change.value.value_or(Bytes{});
  const std::size_t record_offset = command_.size();
  bitcask::encode_record(change.key, value, command_);
  spans_.push_back({.key_offset = record_offset + bitcask::kRecordHeaderBytes,
                    .key_bytes = static_cast<u32>(change.key.size()),
                    .value_bytes = static_cast<u32>(value.size())});
  holds_erases_ = !change.value;
  bytes_ += change.key.size() + value.size();
}

WriteBuffer::Change WriteBuffer::change_at(const RecordSpan& record_span) const {
  const Bytes key_and_value = Bytes{command_}.subspan(
      record_span.key_offset, record_span.key_bytes + record_span.value_bytes);
  return {.key = key_and_value.first(record_span.key_bytes),
          .value = holds_erases_ ? std::nullopt
                                 : std::optional{key_and_value.last(record_span.value_bytes)}};
}

std::optional<WriteBuffer::Change> WriteBuffer::find(Bytes key) {
  if (empty()) return std::nullopt;
  for (; indexed_count_ < spans_.size(); ++indexed_count_) {
    index_.put(change_at(spans_[indexed_count_]).key, indexed_count_);
  }
  const auto found = index_.find(key);
  return found ? std::optional{change_at(spans_[*found])} : std::nullopt;
}

Bytes WriteBuffer::take_command() {
  SNOWFLK_ASSERT(!empty());
  kv::store_header({.op = holds_erases_ ? kv::Op::del : kv::Op::mset, .keys = {}},
                   static_cast<u32>(spans_.size()), command_);
  if (std::exchange(indexed_count_, 0) != 0) index_.clear();
  spans_.clear();
  bytes_ = 0;
  return command_;
}

}  // namespace snowflk::real
