// Outgoing AppendEntries messages that wait for their payloads to be read from disk.
//
// Raft does not know which entries are cached. A message with uncached entries is sent unchanged
// once they have been read, even in a later term; to the receiver this looks like network delay. If
// the log is truncated first, the message is dropped, which looks like packet loss.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/apply/value_loader.hpp"
#include "core/raft/messages.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

class PendingSends {
 public:
  /// Queues `message`, whose entry metadata is `queued_log_entries`. Copies cached payloads and
  /// starts reads for the rest. Drops the message if `pending_sends_max` messages are already
  /// queued for the peer.
  void add(NodeId to, const raft::AppendEntries& message,
           std::span<const wire::Entry> queued_log_entries, const bitcask::Store& store,
           bitcask::Output out);

  /// Handles a completed disk read. Returns `unrelated_read` if another component issued it.
  /// Calls send(to, message, entries) for the message that it completes.
  template <class Send>
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out, Send send) {
    const std::size_t at = find(id);
    if (at == queued_appends_.size()) return bitcask::ReadStatus::unrelated_read;
    const bitcask::ReadStatus status = fill_payload(queued_appends_[at], id, bytes, store, out);
    const bool complete = queued_appends_[at].pending_payload_reads.empty();
    if (complete) send(queued_appends_[at].to, queued_appends_[at].message, entries(at));
    // A message with an unreadable entry is not sent at all. The follower rejects the next
    // heartbeat, and the leader sends the entries again.
    if (complete || status != bitcask::ReadStatus::handled) {
      queued_appends_.erase(queued_appends_.begin() + static_cast<std::ptrdiff_t>(at));
    }
    return status;
  }
  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return corrupt_record_location_;
  }

  void clear() { queued_appends_.clear(); }

 private:
  struct PayloadRead {
    bitcask::DiskReadId id;
    u32 row = 0;
    bitcask::ReadRetries read_retries;
    SNOWFLK_STATE(id, row, read_retries);
  };
  struct QueuedMessage {
    NodeId to;
    raft::AppendEntries message;
    std::vector<wire::Entry>
        queued_log_entries;  // entries() fills in the payloads once all are loaded
    std::vector<std::byte> payloads;
    std::vector<PayloadRead> pending_payload_reads;
    SNOWFLK_STATE(to, message, queued_log_entries, payloads, pending_payload_reads);
  };

  [[nodiscard]] std::size_t find(bitcask::DiskReadId id) const;
  bitcask::ReadStatus fill_payload(QueuedMessage& queued, bitcask::DiskReadId id,
                                   std::expected<Bytes, bitcask::DiskError> bytes,
                                   const bitcask::Store& store, bitcask::Output out);
  std::span<const wire::Entry> entries(std::size_t at);

  std::vector<QueuedMessage> queued_appends_;
  bitcask::RecordLocation corrupt_record_location_;
  SNOWFLK_STATE(queued_appends_, corrupt_record_location_);
};

}  // namespace snowflk::node
