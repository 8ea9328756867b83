// Issues bounded read-ahead and verifies the results.
#include "core/node/apply/payload_read_ahead.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {

std::optional<Bytes> PayloadReadAhead::payload(LogIndex index, LogIndex last,
                                               const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(index <= last);
  applied(index.previous());
  if (!ahead_.empty() && ahead_.front().index == index) {
    if (!ahead_.front().arrived) return std::nullopt;
    return Bytes{ahead_.front().payload};
  }
  if (const auto in_memory = store.payload(index)) return in_memory;

  SNOWFLK_ASSERT(ahead_.empty());
  ask(index, last, store, out);
  return std::nullopt;
}

void PayloadReadAhead::ask(LogIndex first, LogIndex last, const bitcask::Store& store,
                           bitcask::Output out) {
  SNOWFLK_ASSERT(last <= store.durable_index());
  const NodeBounds& bounds = store.bounds();
  const bool many = last - first >= bounds.many_entries;
  const std::size_t most = many ? bounds.many_entries : bounds.read_ahead_max;
  std::size_t group = 0;  // first entry of the coalesced read being built
  bitcask::RecordLocation read;
  const auto issue = [&] {
    if (group == ahead_.size()) return;
    const auto id = out.disk.read(bitcask::data_file(read.segment), read.offset, read.length);
    for (; group < ahead_.size(); ++group) ahead_[group].id = id;
  };
  u64 bytes = 0;
  for (LogIndex next = first; next <= last && bytes < bounds.read_ahead_bytes_max;
       next = next.next()) {
    if (ahead_.size() == most || store.payload(next)) break;
    const bitcask::RecordLocation place = store.payload_location(next);
    bytes += place.length;
    const u64 end = read.offset + bitcask::align_up(read.length, bitcask::kRecordAlign);
    const bool follows = many && group < ahead_.size() && place.segment == read.segment &&
                         place.offset == end && read.length < bounds.joined_read_bytes_max;
    if (!follows) {
      issue();
      read = place;
    }
    BufferedPayload& ahead = ahead_.extend();
    ahead.index = next;
    ahead.tries = {};
    ahead.arrived = false;
    ahead.offset = place.offset - read.offset;
    read.length = static_cast<u32>(ahead.offset + place.length);
  }
  issue();
  SNOWFLK_ASSERT(ahead_.front().index == first);
  SNOWFLK_ASSERT(ahead_.size() <= most);
}

bitcask::ReadStatus PayloadReadAhead::on_read(bitcask::DiskReadId id,
                                              std::expected<Bytes, bitcask::DiskError> bytes,
                                              const bitcask::Store& store, bitcask::Output out) {
  bitcask::ReadStatus fetched = bitcask::ReadStatus::not_mine;
  for (std::size_t at = 0; at < ahead_.size(); ++at) {
    if (ahead_[at].id != id || ahead_[at].arrived) continue;
    fetched = take(at, bytes, store, out);
    if (fetched != bitcask::ReadStatus::taken) return fetched;
  }
  return fetched;
}

bitcask::ReadStatus PayloadReadAhead::take(std::size_t at,
                                           std::expected<Bytes, bitcask::DiskError> bytes,
                                           const bitcask::Store& store, bitcask::Output out) {
  BufferedPayload& ahead = ahead_[at];
  SNOWFLK_ASSERT(!ahead.arrived);
  ahead.payload.resize(store.payload_location(ahead.index).length);
  const auto read = [&] { return bytes->subspan(std::min<u64>(ahead.offset, bytes->size())); };
  const auto good = bytes ? store.check_payload(ahead.index, read(), ahead.payload)
                          : std::unexpected{bitcask::ReadFault::too_short};
  if (good) {
    ahead.arrived = true;
    return bitcask::ReadStatus::taken;
  }
  const bitcask::ReadVerdict verdict = ahead.tries.missed(good.error());
  if (verdict == bitcask::ReadVerdict::again) {
    ahead.id = store.read_payload(ahead.index, out);  // Retry only this entry.
    ahead.offset = 0;
    return bitcask::ReadStatus::taken;
  }
  if (verdict == bitcask::ReadVerdict::failed) return bitcask::ReadStatus::failed;
  rotten_ = store.payload_location(ahead.index);
  return bitcask::ReadStatus::rot;
}

void PayloadReadAhead::applied(LogIndex index) {
  while (!ahead_.empty() && ahead_.front().index <= index) ahead_.pop_front();
}

}  // namespace snowflk::node
