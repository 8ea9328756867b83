// Sends a leader's snapshot to one follower that lacks entries which are no part of the log any
// more.
//
// Reads the hints of the snapshot in their order, and for each key the record that they name. Parts
// go one at a time: the follower says which one it wants next. While this lasts, the store removes
// no file of that snapshot, and the log keeps all entries after it (kept_log.cpp has the bound).
//
// The hints alone decide where a part ends. So the sender can go to any part without reading the
// values before it, also after its own restart.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/apply/fetch.hpp"
#include "core/node/snapshot/snapshot_parts.hpp"

namespace snowflk::node {

/// A copyable value.
class SnapshotSender {
 public:
  [[nodiscard]] bool active() const { return !to_.nobody(); }
  [[nodiscard]] NodeId to() const { return to_; }
  /// The last entry that the snapshot includes.
  [[nodiscard]] LogIndex index() const { return index_; }
  /// The size of the snapshot's files that are no part of the log.
  [[nodiscard]] u64 bytes() const { return bytes_; }

  /// `directory`: MemberDirectories::own(). REQUIRES: !active(); the store has a snapshot.
  void begin(NodeId to, u64 directory, Instant now, bitcask::Store& store);
  void end(bitcask::Store& store);
  /// Reads what the next part needs. Returns a part that is to be sent now, perhaps once more.
  /// `piece_bytes`: a larger state is cut into pieces.
  std::optional<SnapshotPart> go_on(Instant now, Duration timeout, u64 piece_bytes,
                                    const bitcask::Store& store, bitcask::Output out);
  /// The follower waits for this part.
  void wants(u64 part, Instant now);
  /// Whether the follower has not answered for `timeout`. After the last part the follower
  /// restarts, so it gets as much extra time as the transfer took.
  [[nodiscard]] bool is_ignored(Instant now, Duration timeout) const {
    return now - heard_at_ > (is_last_ ? timeout + (heard_at_ - begun_at_) : timeout);
  }
  [[nodiscard]] Instant deadline() const { return again_at_; }

  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out);
  /// Whether the rot is in a record that `keys` names. Otherwise it is in a hint or a dead record.
  /// REQUIRES: on_read returned rot.
  [[nodiscard]] bool rotten_is_in(const bitcask::Keydir& keys) const;
  /// The place of that record.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return rotten_; }

 private:
  /// How far the present part has come.
  enum class Step : u8 { gathering, ready, sent };

  /// A row of a hint whose value is read.
  struct Row {
    std::size_t key_at = 0;  // in keys_
    std::size_t key_bytes = 0;
    u64 place = 0;
    u64 part = 0;
    std::optional<u64> deadline{};  // Such a row has no place.
    bitcask::DiskReadId id{};
    bitcask::ReadRetries tries{};
    bool arrived = false;
    std::vector<std::byte> value{};
    SNOWFLK_STATE(key_at, key_bytes, place, part, deadline, id, tries, arrived, value);
  };

  void go_to(u64 part);
  void add_row(Bytes key, u64 place, u64 part_bytes, std::optional<u64> deadline = {});
  void read_hint(const bitcask::Store& store, bitcask::Output out);
  bitcask::ReadStatus take_hint(Bytes bytes, const bitcask::Store& store);
  void ask_for_values(const bitcask::Store& store, bitcask::Output out);
  void add_values();

  NodeId to_;
  LogIndex index_;
  u64 bytes_ = 0;
  Instant begun_at_;
  std::vector<bitcask::ManifestFile> hints_;
  std::vector<u64> numbers_;  // of the files with records, ascending
  std::size_t hint_ = 0;      // the one that is read
  bitcask::DiskRead read_;
  bool reading_ = false;
  bitcask::ReadRetries tries_;
  bitcask::HintDecoder decoder_;
  std::vector<Row> rows_;
  std::size_t asked_ = 0;  // of rows_: how many were asked for, or need no value
  std::size_t added_ = 0;  // of rows_: how many are in the part
  std::vector<std::byte> keys_;
  OutgoingState state_;
  std::vector<std::byte> part_;
  std::optional<StatePiece> piece_;  // if the part is one
  u64 cutting_ = 0;                  // the part that the next row of a hint belongs to
  u64 cut_bytes_ = 0;                // of its rows so far
  u64 number_ = 0;                   // of the part
  Step step_ = Step::gathering;
  bool is_last_ = false;  // of the parts
  Instant again_at_ = kNever;
  Instant heard_at_;
  bitcask::RecordLocation rotten_;
  SNOWFLK_STATE(to_, index_, bytes_, begun_at_, hints_, numbers_, hint_, read_, reading_, tries_,
                decoder_, rows_, asked_, added_, keys_, state_, part_, piece_, cutting_, cut_bytes_,
                number_, step_, is_last_, again_at_, heard_at_, rotten_);
};

}  // namespace snowflk::node
