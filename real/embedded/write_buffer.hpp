// The embedded store's write buffer: either only puts or only erases, not yet submitted to the
// node. Each change is encoded directly into the MSET or DEL command that will carry it.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/keys/keydir.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {

class WriteBuffer {
 public:
  /// Limit on the key and value bytes in one command. A single change may exceed it.
  static constexpr std::size_t kBytesMax = 1U << 20;
  static constexpr std::size_t kPutsMax = 16384;
  static constexpr std::size_t kErasesMax = 2 * kPutsMax;

  struct Change {
    Bytes key;
    std::optional<Bytes> value;  // nullopt for an erase
  };

  [[nodiscard]] bool empty() const { return spans_.empty(); }
  /// Whether `change` can be part of the same command.
  [[nodiscard]] bool can_add(const Change& change) const;
  /// REQUIRES: can_add(change), and the key and value are within the size limits.
  void add(const Change& change);
  /// The last change of `key`; borrowed until the next add().
  std::optional<Change> find(Bytes key);
  /// Empties the buffer and returns its command, valid until the next add(). REQUIRES: !empty().
  Bytes take_command();

 private:
  struct RecordSpan {
    std::size_t key_offset = 0;  // offset in command_; the value follows the key
    u32 key_bytes = 0;
    u32 value_bytes = 0;
  };
  [[nodiscard]] Change change_at(const RecordSpan& record_span) const;

  bool holds_erases_ = false;
  std::size_t bytes_ = 0;  // total size of keys and values
  std::vector<std::byte> command_;
  std::vector<RecordSpan> spans_;
  // Maps keys to indexes in `spans_`. Built lazily, so write-only callers do not pay for it.
  bitcask::Keydir index_{0, kProductionBounds.table_keys_max, entropy()};
  std::size_t indexed_count_ = 0;
};

}  // namespace snowflk::real
