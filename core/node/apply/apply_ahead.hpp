// Reads payloads of committed entries back from the log before it is their turn to be applied.
//
// Needed after a start, and when the log has outgrown the memory for recent entries. If many
// entries wait, those that lie side by side in the log are read at once.
#pragma once

#include <optional>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/apply/fetch.hpp"

namespace snowflk::node {

/// A copyable value.
class ApplyAhead {
 public:
  /// The payload of `index`. If it is not in memory, returns nothing, and asks the disk for it and
  /// for those after it, up to `last`. Borrowed until the next call.
  std::optional<Bytes> payload(LogIndex index, LogIndex last, const bitcask::Store& store,
                               bitcask::Output out);
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out);
  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return rotten_; }
  /// Entries up to `index` are applied: drops what was read of them.
  void applied(LogIndex index);

 private:
  void ask(LogIndex first, LogIndex last, const bitcask::Store& store, bitcask::Output out);
  bitcask::ReadStatus take(std::size_t at, std::expected<Bytes, bitcask::DiskError> bytes,
                           const bitcask::Store& store, bitcask::Output out);

  /// A start fills all slots once, and they stay for as long as the node runs.
  static constexpr std::size_t kKeptBytesMax = 256;
  struct Ahead {
    LogIndex index;
    bitcask::DiskReadId id;
    bitcask::ReadRetries tries;
    bool arrived = false;
    u64 offset = 0;  // of the payload, in what is read
    std::vector<std::byte> payload;
    void release() { release_if_large(payload, kKeptBytesMax); }
    SNOWFLK_STATE(index, id, tries, arrived, offset, payload);
  };
  Ring<Ahead> ahead_;  // ascending, without gaps
  bitcask::RecordLocation rotten_;
  SNOWFLK_STATE(ahead_, rotten_);
};

}  // namespace snowflk::node
