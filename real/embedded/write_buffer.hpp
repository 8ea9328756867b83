// The embedded store's puts and erases that are not yet submitted to the node. They become one
// command.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/format/pending.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {

class WriteBuffer {
 public:
  struct Change {
    Bytes key;
    std::optional<Bytes> value;  // nullopt for an erase
  };

  /// Replaces `command` with a command that makes only this change.
  static void encode(const Change& change, std::vector<std::byte>& command);

  [[nodiscard]] bool empty() const { return spans_.empty(); }
  /// An upper bound on the size of the command.
  [[nodiscard]] std::size_t bytes() const { return empty() ? 0 : command_.size(); }
  /// Reserves memory, so that add() cannot throw for changes that fit into a PENDING file.
  void reserve();
  /// `command` is the encode() of `change`.
  void add(const Change& change, Bytes command);
  /// The last change of `key`; borrowed until the next add().
  std::optional<Change> find(Bytes key);
  /// Empties the buffer and returns its command, valid until the next add(). REQUIRES: !empty().
  Bytes take_command();

 private:
  struct RecordSpan {
    u32 key_offset = 0;  // offset in command_; the value follows the key
    u32 key_bytes = 0;
    u32 value_bytes = 0;
    bool is_erase = false;
  };
  [[nodiscard]] Change change_at(const RecordSpan& record_span) const;
  void index_changes();
  void encode_mixed_changes();

  std::size_t erase_count_ = 0;
  std::vector<std::byte> command_;  // room for a header, and one record for each change
  std::vector<RecordSpan> spans_;
  // Maps keys to indexes in `spans_`. Built lazily, so write-only callers do not pay for it.
  bitcask::Keydir index_{0, kProductionBounds.table_keys_max, entropy()};
  std::size_t indexed_count_ = 0;
};

}  // namespace snowflk::real
