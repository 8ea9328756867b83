#include "core/node/repair/repair_source.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"

namespace snowflk::node {
namespace {

RepairSource::Answer no_copy(NodeId to, LogIndex index) {
  return {.to = to, .reply = {.index = index}};
}

RepairSource::Answer with_copy(NodeId to, LogIndex index, const bitcask::EntryRow& row,
                               Bytes data) {
  return {.to = to,
          .reply = {.index = index,
                    .found = true,
                    .entry_term = row.term,
                    .time_ms = static_cast<u64>(row.time.value),
                    .entry_kind = row.kind,
                    .data = data}};
}

}  // namespace

std::optional<RepairSource::Answer> RepairSource::of_entry(NodeId peer, LogIndex index,
                                                           const raft::Log* log,
                                                           const bitcask::Store& store,
                                                           bitcask::Output out) {
  SNOWFLK_ASSERT(index != LogIndex{});  // Index 0 denotes a request for a value.
  if (const bitcask::DamageScan* survey = store.survey()) {
    const auto batch = std::find_if(survey->batches.rbegin(), survey->batches.rend(),
                                    [&](const auto& extent) { return extent.has(index); });
    if (batch == survey->batches.rend()) return no_copy(peer, index);
    const bitcask::RecordLocation place{batch->segment, batch->offset,
                                        static_cast<u32>(batch->bytes)};
    return read({.peer = peer, .index = index, .place = place, .batch = *batch}, out);
  }
  SNOWFLK_ASSERT(log != nullptr);
  if (index <= store.floor() || index > store.last_index()) return no_copy(peer, index);
  const raft::EntryInfo& entry = log->entry(index);
  const bitcask::EntryRow row{.term = entry.term,
                              .time = store.time_at(index),
                              .size = entry.size,
                              .crc = store.crc_at(index),
                              .kind = static_cast<u8>(entry.kind)};
  if (const auto payload = store.payload(index)) return with_copy(peer, index, row, *payload);
  return read({.peer = peer, .index = index, .place = store.payload_location(index), .row = row},
              out);
}

std::optional<RepairSource::Answer> RepairSource::of_value(NodeId peer, const bitcask::Found& found,
                                                           bitcask::Output out) {
  if (found.where == bitcask::Found::Where::absent) return no_copy(peer, {});
  if (found.where == bitcask::Found::Where::memory) return with_copy(peer, {}, {}, found.value);
  if (found.location == bitcask::kCorruptValueLocation) return no_copy(peer, {});
  return read({.peer = peer, .place = found.location}, out);
}

std::nullopt_t RepairSource::read(PendingRepairRead wanted, bitcask::Output out) {
  std::erase_if(wanted_,
                [&](const PendingRepairRead& earlier) { return earlier.peer == wanted.peer; });
  const bitcask::RecordLocation& place = wanted.place;
  wanted.reader.begin(bitcask::data_file(place.segment), place.offset, place.length, out);
  wanted_.push_back(std::move(wanted));
  return std::nullopt;
}

/// Verifies the bytes read and stores them in `data_`. Returns nullopt if this copy is corrupt too.
std::optional<bitcask::EntryRow> RepairSource::take_data(const PendingRepairRead& wanted) {
  SNOWFLK_ASSERT(!wanted.reader.busy());
  const Bytes bytes = wanted.reader.bytes();
  const bitcask::RecordLocation& place = wanted.place;
  if (wanted.batch) {
    bitcask::DamagedBatch batch;
    if (!batch.open(*wanted.batch, bytes, false)) return std::nullopt;
    return batch.copy(wanted.index, data_);
  }
  if (wanted.index == LogIndex{}) {
    const auto record =
        bitcask::decode_record(bytes, bitcask::location_mask(place.segment, place.offset));
    if (!record) return std::nullopt;
    data_.assign(record->value.begin(), record->value.end());
    return wanted.row;
  }
  data_.assign(bytes.begin(), bytes.end());
  bitcask::mask_payload(data_, place.segment, place.offset);
  return crc32c(data_) == wanted.row.crc ? std::optional{wanted.row} : std::nullopt;
}

bool RepairSource::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                           bitcask::Output out, std::optional<Answer>& answer) {
  for (auto wanted = wanted_.begin(); wanted != wanted_.end(); ++wanted) {
    if (!wanted->reader.on_read(id, bytes, out)) continue;
    if (wanted->reader.busy()) return true;
    const auto row = take_data(*wanted);
    answer = row ? with_copy(wanted->peer, wanted->index, *row, data_)
                 : no_copy(wanted->peer, wanted->index);
    wanted_.erase(wanted);
    return true;
  }
  return false;
}

}  // namespace snowflk::node
