#include "real/embedded/gathered.hpp"

#include <utility>

#include "core/bitcask/format/record.hpp"
#include "core/kv/command.hpp"
#include "core/kv/draft.hpp"

namespace snowflk::real {

bool Gathered::takes(const Change& change) const {
  if (empty()) return true;
  return erases_ != change.value.has_value() &&
         places_.size() < (erases_ ? kErasesMax : kPutsMax) &&
         bytes_ + change.key.size() + change.value.value_or(Bytes{}).size() <= kBytesMax;
}

void Gathered::add(const Change& change) {
  if (empty()) command_.resize(kv::kCommandHeaderBytes);
  // Reserve first, so that push_back() cannot throw after the record is encoded.
  places_.reserve(kErasesMax);
  const Bytes value = change.value.value_or(Bytes{});
  const std::size_t at = command_.size();
  bitcask::encode_record(change.key, value, command_);
  places_.push_back({.key_at = at + bitcask::kRecordHeaderBytes,
                     .key_bytes = static_cast<u32>(change.key.size()),
                     .value_bytes = static_cast<u32>(value.size())});
  erases_ = !change.value;
  bytes_ += change.key.size() + value.size();
}

Gathered::Change Gathered::change_at(const Place& place) const {
  const Bytes both = Bytes{command_}.subspan(place.key_at, place.key_bytes + place.value_bytes);
  return {.key = both.first(place.key_bytes),
          .value = erases_ ? std::nullopt : std::optional{both.last(place.value_bytes)}};
}

std::optional<Gathered::Change> Gathered::find(Bytes key) {
  if (empty()) return std::nullopt;
  for (; indexed_ < places_.size(); ++indexed_) {
    index_.put(change_at(places_[indexed_]).key, indexed_);
  }
  const auto found = index_.find(key);
  return found ? std::optional{change_at(places_[*found])} : std::nullopt;
}

Bytes Gathered::take_command() {
  SNOWFLK_ASSERT(!empty());
  kv::store_header({.op = erases_ ? kv::Op::del : kv::Op::mset, .keys = {}},
                   static_cast<u32>(places_.size()), command_);
  if (std::exchange(indexed_, 0) != 0) index_.clear();
  places_.clear();
  bytes_ = 0;
  return command_;
}

}  // namespace snowflk::real
