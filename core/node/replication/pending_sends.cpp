// Loads the payloads of queued AppendEntries messages.
#include "core/node/replication/pending_sends.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"

namespace snowflk::node {
namespace {

std::size_t payload_offset(std::span<const wire::Entry> queued_log_entries, u32 row) {
  SNOWFLK_ASSERT(row < queued_log_entries.size());
  std::size_t offset = 0;
  for (u32 i = 0; i < row; ++i) offset += queued_log_entries[i].info.size;
  return offset;
}

}  // namespace

void PendingSends::add(NodeId to, const raft::AppendEntries& message,
                       std::span<const wire::Entry> queued_log_entries, const bitcask::Store& store,
                       bitcask::Output out) {
  SNOWFLK_ASSERT(message.entry_count == queued_log_entries.size());
  const auto to_same = std::ranges::count(queued_appends_, to, &QueuedMessage::to);
  SNOWFLK_MAYBE(to_same > 0);
  if (static_cast<std::size_t>(to_same) >= store.bounds().pending_sends_max) return;

  QueuedMessage queued;
  queued.to = to;
  queued.message = message;
  queued.queued_log_entries.assign(queued_log_entries.begin(), queued_log_entries.end());
  for (u32 i = 0; i < queued_log_entries.size(); ++i) {
    const LogIndex index = message.prev_log_index + i + 1;
    if (const auto payload = store.payload(index)) {
      queued.payloads.insert(queued.payloads.end(), payload->begin(), payload->end());
      continue;
    }
    queued.payloads.resize(queued.payloads.size() + queued_log_entries[i].info.size);
    queued.pending_payload_reads.push_back(
        PayloadRead{.id = store.read_payload(index, out), .row = i, .read_retries = {}});
  }
  SNOWFLK_ASSERT(!queued.pending_payload_reads.empty());
  queued_appends_.push_back(std::move(queued));
}

std::size_t PendingSends::find(bitcask::DiskReadId id) const {
  for (std::size_t at = 0; at < queued_appends_.size(); ++at) {
    if (std::ranges::find(queued_appends_[at].pending_payload_reads, id, &PayloadRead::id) !=
        queued_appends_[at].pending_payload_reads.end()) {
      return at;
    }
  }
  return queued_appends_.size();
}

bitcask::ReadStatus PendingSends::fill_payload(QueuedMessage& queued, bitcask::DiskReadId id,
                                               std::expected<Bytes, bitcask::DiskError> bytes,
                                               const bitcask::Store& store, bitcask::Output out) {
  const auto pending_payload_reads =
      std::ranges::find(queued.pending_payload_reads, id, &PayloadRead::id);
  SNOWFLK_ASSERT(pending_payload_reads != queued.pending_payload_reads.end());
  const u32 row = pending_payload_reads->row;
  const LogIndex index = queued.message.prev_log_index + row + 1;
  const MutableBytes payload = MutableBytes{queued.payloads}.subspan(
      payload_offset(queued.queued_log_entries, row), queued.queued_log_entries[row].info.size);
  const auto verified = bytes ? store.check_payload(index, *bytes, payload)
                              : std::unexpected{bitcask::ReadFault::too_short};
  if (verified) {
    queued.pending_payload_reads.erase(pending_payload_reads);
    return bitcask::ReadStatus::handled;
  }
  const bitcask::ReadVerdict verdict =
      pending_payload_reads->read_retries.on_failed_read(verified.error());
  if (verdict == bitcask::ReadVerdict::retry_read) {
    pending_payload_reads->id = store.read_payload(index, out);
    return bitcask::ReadStatus::handled;
  }
  if (verdict == bitcask::ReadVerdict::failed) return bitcask::ReadStatus::failed;
  corrupt_record_location_ = store.payload_location(index);
  return bitcask::ReadStatus::corruption;
}

std::span<const wire::Entry> PendingSends::entries(std::size_t at) {
  QueuedMessage& queued = queued_appends_[at];
  SNOWFLK_ASSERT(queued.pending_payload_reads.empty());
  std::size_t offset = 0;
  for (wire::Entry& row : queued.queued_log_entries) {
    row.payload = Bytes{queued.payloads}.subspan(offset, row.info.size);
    offset += row.info.size;
  }
  SNOWFLK_ASSERT(offset == queued.payloads.size());
  return queued.queued_log_entries;
}

}  // namespace snowflk::node
