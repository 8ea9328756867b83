// Appends to peers that wait until their entries are read back from the log on disk.
//
// Raft does not know which entries are still in memory. A message that needs others is sent
// unchanged once they have been read, even in a later term: its receiver sees a slow network. If
// the log is truncated before that, the message is dropped: its receiver sees a lost message.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/apply/fetch.hpp"
#include "core/raft/messages.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

class PendingSends {
 public:
  /// Begins to gather the payloads of `message`, whose rows are `rows`: copies those in memory and
  /// asks the disk for the others. Drops the message if kPendingSendsMax already wait for the peer.
  void add(NodeId to, const raft::AppendEntries& message, std::span<const wire::Entry> rows,
           const bitcask::Store& store, bitcask::Output out);

  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  /// Calls send(to, message, entries) for the message that it completes.
  template <class Send>
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out, Send send) {
    const std::size_t at = find(id);
    if (at == waiting_.size()) return bitcask::ReadStatus::not_mine;
    const bitcask::ReadStatus fetched = fill(waiting_[at], id, bytes, store, out);
    const bool complete = waiting_[at].wanted.empty();
    if (complete) send(waiting_[at].to, waiting_[at].message, entries(at));
    // A message with an unreadable entry is not sent at all. The follower refuses the next
    // heartbeat, and the leader sends the entries again.
    if (complete || fetched != bitcask::ReadStatus::taken) {
      waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(at));
    }
    return fetched;
  }
  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return rotten_; }

  void clear() { waiting_.clear(); }

 private:
  struct Wanted {
    bitcask::DiskReadId id;
    u32 row = 0;
    bitcask::ReadRetries tries;
    SNOWFLK_STATE(id, row, tries);
  };
  struct Waiting {
    NodeId to;
    raft::AppendEntries message;
    std::vector<wire::Entry> rows;  // entries() sets the payloads when all are there
    std::vector<std::byte> payloads;
    std::vector<Wanted> wanted;
    SNOWFLK_STATE(to, message, rows, payloads, wanted);
  };

  [[nodiscard]] std::size_t find(bitcask::DiskReadId id) const;
  bitcask::ReadStatus fill(Waiting& waiting, bitcask::DiskReadId id,
                           std::expected<Bytes, bitcask::DiskError> bytes,
                           const bitcask::Store& store, bitcask::Output out);
  std::span<const wire::Entry> entries(std::size_t at);

  std::vector<Waiting> waiting_;
  bitcask::RecordLocation rotten_;
  SNOWFLK_STATE(waiting_, rotten_);
};

}  // namespace snowflk::node
