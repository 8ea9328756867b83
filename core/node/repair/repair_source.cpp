#include "core/node/repair/repair_source.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"

namespace snowflk::node {
namespace {

RepairSource::AddressedReply not_found_reply(NodeId to, LogIndex index) {
  return {.to = to, .reply = {.index = index}};
}

RepairSource::AddressedReply found_reply(NodeId to, LogIndex index,
                                         const bitcask::EntryRow& entry_metadata, Bytes data) {
  return {.to = to,
          .reply = {.index = index,
                    .found = true,
                    .entry_term = entry_metadata.term,
                    .time_ms = static_cast<u64>(entry_metadata.time.value),
                    .entry_kind = entry_metadata.kind,
                    .data = data}};
}

}  // namespace

std::optional<RepairSource::AddressedReply> RepairSource::serve_entry(NodeId peer, LogIndex index,
                                                                      const raft::Log* log,
                                                                      const bitcask::Store& store,
                                                                      bitcask::Output out) {
  SNOWFLK_ASSERT(index != LogIndex{});  // Index 0 denotes a request for a value.
  if (const bitcask::DamageScan* damage_scan = store.damage_scan()) {
    const auto batch = std::find_if(damage_scan->batches.rbegin(), damage_scan->batches.rend(),
                                    [&](const auto& extent) { return extent.has(index); });
    if (batch == damage_scan->batches.rend()) return not_found_reply(peer, index);
    const bitcask::RecordLocation read_location{batch->segment, batch->offset,
                                                static_cast<u32>(batch->bytes)};
    return read({.peer = peer, .index = index, .read_location = read_location, .batch = *batch},
                out);
  }
  SNOWFLK_ASSERT(log != nullptr);
  if (index <= store.floor() || index > store.last_index()) return not_found_reply(peer, index);
  const raft::EntryInfo& entry = log->entry(index);
  const bitcask::EntryRow entry_metadata{.term = entry.term,
                                         .time = store.time_at(index),
                                         .size = entry.size,
                                         .crc = store.crc_at(index),
                                         .kind = static_cast<u8>(entry.kind)};
  if (const auto payload = store.payload(index)) {
    return found_reply(peer, index, entry_metadata, *payload);
  }
  return read({.peer = peer,
               .index = index,
               .read_location = store.payload_location(index),
               .entry_metadata = entry_metadata},
              out);
}

std::optional<RepairSource::AddressedReply> RepairSource::serve_value(
    NodeId peer, const bitcask::KeyLookup& found, bitcask::Output out) {
  if (found.where == bitcask::KeyLookup::Where::absent) return not_found_reply(peer, {});
  if (found.where == bitcask::KeyLookup::Where::memory) {
    return found_reply(peer, {}, {}, found.value);
  }
  if (found.location.is_lost()) return not_found_reply(peer, {});
  return read({.peer = peer, .read_location = found.location}, out);
}

std::nullopt_t RepairSource::read(PendingRepairRead pending, bitcask::Output out) {
  std::erase_if(pending_repair_reads_,
                [&](const PendingRepairRead& earlier) { return earlier.peer == pending.peer; });
  const bitcask::RecordLocation& read_location = pending.read_location;
  pending.reader.begin(bitcask::data_file(read_location.segment), read_location.offset,
                       read_location.length, out);
  pending_repair_reads_.push_back(std::move(pending));
  return std::nullopt;
}

/// Verifies the bytes read and stores them in `data_`. Returns nullopt if this copy is corrupt too.
std::optional<bitcask::EntryRow> RepairSource::verify_and_copy_data(
    const PendingRepairRead& pending) {
  SNOWFLK_ASSERT(!pending.reader.busy());
  const Bytes bytes = pending.reader.bytes();
  const bitcask::RecordLocation& read_location = pending.read_location;
  if (pending.batch) {
    bitcask::DamagedBatch batch;
    if (!batch.open(*pending.batch, bytes, false)) return std::nullopt;
    return batch.copy(pending.index, data_);
  }
  if (pending.index == LogIndex{}) {
    const auto record = bitcask::decode_record(
        bytes, bitcask::location_mask(read_location.segment, read_location.offset));
    if (!record) return std::nullopt;
    data_.assign(record->value.begin(), record->value.end());
    return pending.entry_metadata;
  }
  data_.assign(bytes.begin(), bytes.end());
  bitcask::mask_payload(data_, read_location.segment, read_location.offset);
  return crc32c(data_) == pending.entry_metadata.crc ? std::optional{pending.entry_metadata}
                                                     : std::nullopt;
}

bool RepairSource::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                           bitcask::Output out, std::optional<AddressedReply>& answer) {
  for (auto pending = pending_repair_reads_.begin(); pending != pending_repair_reads_.end();
       ++pending) {
    if (!pending->reader.on_read(id, bytes, out)) continue;
    if (pending->reader.busy()) return true;
    const auto entry_metadata = verify_and_copy_data(*pending);
    answer = entry_metadata ? found_reply(pending->peer, pending->index, *entry_metadata, data_)
                            : not_found_reply(pending->peer, pending->index);
    pending_repair_reads_.erase(pending);
    return true;
  }
  return false;
}

}  // namespace snowflk::node
