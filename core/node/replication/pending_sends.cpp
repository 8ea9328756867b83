// Loads the payloads of queued AppendEntries messages.
#include "core/node/replication/pending_sends.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"

namespace snowflk::node {
namespace {

std::size_t payload_offset(std::span<const wire::Entry> rows, u32 row) {
  SNOWFLK_ASSERT(row < rows.size());
  std::size_t offset = 0;
  for (u32 i = 0; i < row; ++i) offset += rows[i].info.size;
  return offset;
}

}  // namespace

void PendingSends::add(NodeId to, const raft::AppendEntries& message,
                       std::span<const wire::Entry> rows, const bitcask::Store& store,
                       bitcask::Output out) {
  SNOWFLK_ASSERT(message.entry_count == rows.size());
  const auto to_same = std::ranges::count(waiting_, to, &QueuedMessage::to);
  SNOWFLK_MAYBE(to_same > 0);
  if (static_cast<std::size_t>(to_same) >= store.bounds().pending_sends_max) return;

  QueuedMessage queued;
  queued.to = to;
  queued.message = message;
  queued.rows.assign(rows.begin(), rows.end());
  for (u32 i = 0; i < rows.size(); ++i) {
    const LogIndex index = message.prev_log_index + i + 1;
    if (const auto payload = store.payload(index)) {
      queued.payloads.insert(queued.payloads.end(), payload->begin(), payload->end());
      continue;
    }
    queued.payloads.resize(queued.payloads.size() + rows[i].info.size);
    queued.wanted.push_back(
        PayloadRead{.id = store.read_payload(index, out), .row = i, .tries = {}});
  }
  SNOWFLK_ASSERT(!queued.wanted.empty());
  waiting_.push_back(std::move(queued));
}

std::size_t PendingSends::find(bitcask::DiskReadId id) const {
  for (std::size_t at = 0; at < waiting_.size(); ++at) {
    if (std::ranges::find(waiting_[at].wanted, id, &PayloadRead::id) != waiting_[at].wanted.end()) {
      return at;
    }
  }
  return waiting_.size();
}

bitcask::ReadStatus PendingSends::fill_payload(QueuedMessage& queued, bitcask::DiskReadId id,
                                               std::expected<Bytes, bitcask::DiskError> bytes,
                                               const bitcask::Store& store, bitcask::Output out) {
  const auto wanted = std::ranges::find(queued.wanted, id, &PayloadRead::id);
  SNOWFLK_ASSERT(wanted != queued.wanted.end());
  const u32 row = wanted->row;
  const LogIndex index = queued.message.prev_log_index + row + 1;
  const MutableBytes payload = MutableBytes{queued.payloads}.subspan(
      payload_offset(queued.rows, row), queued.rows[row].info.size);
  const auto verified = bytes ? store.check_payload(index, *bytes, payload)
                              : std::unexpected{bitcask::ReadFault::too_short};
  if (verified) {
    queued.wanted.erase(wanted);
    return bitcask::ReadStatus::taken;
  }
  const bitcask::ReadVerdict verdict = wanted->tries.on_failed_read(verified.error());
  if (verdict == bitcask::ReadVerdict::again) {
    wanted->id = store.read_payload(index, out);
    return bitcask::ReadStatus::taken;
  }
  if (verdict == bitcask::ReadVerdict::failed) return bitcask::ReadStatus::failed;
  rotten_ = store.payload_location(index);
  return bitcask::ReadStatus::corruption;
}

std::span<const wire::Entry> PendingSends::entries(std::size_t at) {
  QueuedMessage& queued = waiting_[at];
  SNOWFLK_ASSERT(queued.wanted.empty());
  std::size_t offset = 0;
  for (wire::Entry& row : queued.rows) {
    row.payload = Bytes{queued.payloads}.subspan(offset, row.info.size);
    offset += row.info.size;
  }
  SNOWFLK_ASSERT(offset == queued.payloads.size());
  return queued.rows;
}

}  // namespace snowflk::node
