// Read-ahead for the payloads of committed entries that are waiting to be applied.
//
// Needed after a restart, and when unapplied entries no longer fit in the entry cache. With a large
// backlog, adjacent entries are coalesced into one disk read.
#pragma once

#include <optional>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/apply/value_loader.hpp"

namespace snowflk::node {

class PayloadReadAhead {
 public:
  /// Returns the payload of `index`, valid until the next call. If it is not in memory, returns
  /// nullopt and starts reading from `index` up to at most `last`.
  std::optional<Bytes> payload(LogIndex index, LogIndex last, const bitcask::Store& store,
                               bitcask::Output out);
  /// Handles a completed disk read. Returns `unrelated_read` if another component issued it.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out);
  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return corrupt_record_location_;
  }
  /// Discards the buffered payloads up to `index`, which has been applied.
  void applied(LogIndex index);

 private:
  void start_reads(LogIndex first, LogIndex last, const bitcask::Store& store, bitcask::Output out);
  bitcask::ReadStatus complete_read(std::size_t at, std::expected<Bytes, bitcask::DiskError> bytes,
                                    const bitcask::Store& store, bitcask::Output out);

  /// Larger buffers are freed after use. The ring never shrinks, so it would otherwise keep all the
  /// memory that log replay needed.
  static constexpr std::size_t kRetainedBufferBytesMax = 256;
  struct BufferedPayload {
    LogIndex index;
    bitcask::DiskReadId id;
    bitcask::ReadRetries read_retries;
    bool is_loaded = false;
    u64 offset = 0;  // payload offset within the coalesced read
    std::vector<std::byte> payload;
    void release() { release_if_large(payload, kRetainedBufferBytesMax); }
    SNOWFLK_STATE(index, id, read_retries, is_loaded, offset, payload);
  };
  Ring<BufferedPayload> buffered_payloads_;  // consecutive indexes
  bitcask::RecordLocation corrupt_record_location_;
  SNOWFLK_STATE(buffered_payloads_, corrupt_record_location_);
};

}  // namespace snowflk::node
