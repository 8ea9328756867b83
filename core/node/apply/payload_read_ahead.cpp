// Issues bounded read-ahead and verifies the results.
#include "core/node/apply/payload_read_ahead.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {

std::optional<Bytes> PayloadReadAhead::payload(LogIndex index, LogIndex last,
                                               const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(index <= last);
  applied(index.previous());
  if (!buffered_payloads_.empty() && buffered_payloads_.front().index == index) {
    if (!buffered_payloads_.front().is_loaded) return std::nullopt;
    return Bytes{buffered_payloads_.front().payload};
  }
  if (const auto in_memory = store.payload(index)) return in_memory;

  SNOWFLK_ASSERT(buffered_payloads_.empty());
  start_reads(index, last, store, out);
  return std::nullopt;
}

void PayloadReadAhead::start_reads(LogIndex first, LogIndex last, const bitcask::Store& store,
                                   bitcask::Output out) {
  SNOWFLK_ASSERT(last <= store.durable_index());
  const NodeBounds& bounds = store.bounds();
  const bool has_large_backlog = last - first >= bounds.many_entries;
  const std::size_t max_entries = has_large_backlog ? bounds.many_entries : bounds.read_ahead_max;
  std::size_t group_start = 0;  // first entry of the coalesced read being built
  bitcask::RecordLocation read;
  const auto issue_read = [&] {
    if (group_start == buffered_payloads_.size()) return;
    const auto id = out.disk.read(bitcask::data_file(read.segment), read.offset, read.length);
    for (; group_start < buffered_payloads_.size(); ++group_start) {
      buffered_payloads_[group_start].id = id;
    }
  };
  u64 bytes = 0;
  for (LogIndex next = first; next <= last && bytes < bounds.read_ahead_bytes_max;
       next = next.next()) {
    if (buffered_payloads_.size() == max_entries || store.payload(next)) break;
    const bitcask::RecordLocation location = store.payload_location(next);
    bytes += location.length;
    const u64 end = read.offset + align_up(read.length, bitcask::kRecordAlign);
    const bool is_adjacent = has_large_backlog && group_start < buffered_payloads_.size() &&
                             location.segment == read.segment && location.offset == end &&
                             read.length < bounds.joined_read_bytes_max;
    if (!is_adjacent) {
      issue_read();
      read = location;
    }
    BufferedPayload& buffered = buffered_payloads_.extend();
    buffered.index = next;
    buffered.read_retries = {};
    buffered.is_loaded = false;
    buffered.offset = location.offset - read.offset;
    read.length = static_cast<u32>(buffered.offset + location.length);
  }
  issue_read();
  SNOWFLK_ASSERT(buffered_payloads_.front().index == first);
  SNOWFLK_ASSERT(buffered_payloads_.size() <= max_entries);
}

bitcask::ReadStatus PayloadReadAhead::on_read(bitcask::DiskReadId id,
                                              std::expected<Bytes, bitcask::DiskError> bytes,
                                              const bitcask::Store& store, bitcask::Output out) {
  bitcask::ReadStatus status = bitcask::ReadStatus::unrelated_read;
  for (std::size_t at = 0; at < buffered_payloads_.size(); ++at) {
    if (buffered_payloads_[at].id != id || buffered_payloads_[at].is_loaded) continue;
    status = complete_read(at, bytes, store, out);
    if (status != bitcask::ReadStatus::handled) return status;
  }
  return status;
}

bitcask::ReadStatus PayloadReadAhead::complete_read(std::size_t at,
                                                    std::expected<Bytes, bitcask::DiskError> bytes,
                                                    const bitcask::Store& store,
                                                    bitcask::Output out) {
  BufferedPayload& buffered = buffered_payloads_[at];
  SNOWFLK_ASSERT(!buffered.is_loaded);
  buffered.payload.resize(store.payload_location(buffered.index).length);
  const auto read = [&] { return bytes->subspan(std::min<u64>(buffered.offset, bytes->size())); };
  const auto verified = bytes ? store.check_payload(buffered.index, read(), buffered.payload)
                              : std::unexpected{bitcask::ReadFault::too_short};
  if (verified) {
    buffered.is_loaded = true;
    return bitcask::ReadStatus::handled;
  }
  const bitcask::ReadVerdict verdict = buffered.read_retries.on_failed_read(verified.error());
  if (verdict == bitcask::ReadVerdict::retry_read) {
    buffered.id = store.read_payload(buffered.index, out);  // Retry only this entry.
    buffered.offset = 0;
    return bitcask::ReadStatus::handled;
  }
  if (verdict == bitcask::ReadVerdict::failed) return bitcask::ReadStatus::failed;
  corrupt_record_location_ = store.payload_location(buffered.index);
  return bitcask::ReadStatus::corruption;
}

void PayloadReadAhead::applied(LogIndex index) {
  while (!buffered_payloads_.empty() && buffered_payloads_.front().index <= index) {
    buffered_payloads_.pop_front();
  }
}

}  // namespace snowflk::node
