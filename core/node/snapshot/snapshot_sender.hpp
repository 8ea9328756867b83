// Sends the leader's snapshot to one follower that needs compacted entries.
//
// The sender reads the snapshot's hint files in order, and the record that each hint entry points
// to. Chunks ("parts") are sent stop-and-wait: the follower names the next one it wants. During the
// transfer, the snapshot's files are pinned and the log after it is retained (see log_retention.cpp
// for the limit).
//
// Chunk boundaries depend only on the hint files, so the sender can seek to any chunk without
// reading the preceding values, even after its own restart.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/apply/value_loader.hpp"
#include "core/node/snapshot/snapshot_chunks.hpp"

namespace snowflk::node {

class SnapshotSender {
 public:
  [[nodiscard]] bool active() const { return !recipient_.nobody(); }
  [[nodiscard]] NodeId to() const { return recipient_; }
  /// The last entry that the snapshot includes.
  [[nodiscard]] LogIndex index() const { return index_; }
  /// Total size of the snapshot's files, excluding segments that are still in the Raft log.
  [[nodiscard]] u64 bytes() const { return bytes_; }

  /// `directory` is this node's directory id. REQUIRES: !active(), and the store has a snapshot.
  void begin(NodeId to, u64 directory, Instant now, bitcask::Store& store);
  void end(bitcask::Store& store);
  /// Reads the data for the next chunk. Returns a chunk to send now, or to resend after `timeout`.
  /// A state larger than `piece_bytes` is split across chunks.
  std::optional<SnapshotChunk> make_progress(Instant now, Duration timeout, u64 piece_bytes,
                                             const bitcask::Store& store, bitcask::Output out);
  /// Handles the follower's request for chunk `part`.
  void on_chunk_requested(u64 part, Instant now);
  /// Whether the follower has not answered for `timeout`. After the last chunk the follower
  /// restarts, so it gets as much extra time as the transfer took.
  [[nodiscard]] bool has_timed_out(Instant now, Duration timeout) const {
    return now - last_follower_contact_ >
           (is_last_chunk_ ? timeout + (last_follower_contact_ - transfer_started_at_) : timeout);
  }
  [[nodiscard]] Instant deadline() const { return resend_chunk_at_; }

  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out);
  /// The key of the corrupt record, unless the corruption is in a hint file or in a record that is
  /// dead in `keys`. REQUIRES: on_read() reported corruption.
  [[nodiscard]] std::optional<Bytes> live_corrupt_key(const bitcask::Keydir& keys) const;
  /// The location of the corrupt record.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return corrupt_record_location_;
  }
  /// The mark to put in its place.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_record_mark() const {
    return corrupt_record_mark_;
  }

 private:
  /// The stage of the current chunk.
  enum class ChunkStage : u8 { loading, ready, sent };

  /// One key from a hint file, and the read of its value.
  struct HintEntry {
    std::size_t key_buffer_offset = 0;  // offset in `keys_`
    std::size_t key_bytes = 0;
    u64 packed_value_location = 0;
    u64 part = 0;
    std::optional<u64> deadline{};  // set for an expiry entry, which has no value location
    bitcask::DiskReadId id{};
    bitcask::ReadRetries read_retries{};
    bool is_loaded = false;
    std::vector<std::byte> value{};
    SNOWFLK_STATE(key_buffer_offset, key_bytes, packed_value_location, part, deadline, id,
                  read_retries, is_loaded, value);
  };

  void seek_to_chunk(u64 part);
  void add_hint_entry(Bytes key, u64 packed_value_location, u64 chunk_bytes,
                      std::optional<u64> deadline = {});
  void read_hint(const bitcask::Store& store, bitcask::Output out);
  bitcask::ReadStatus decode_hint_block(Bytes bytes, const bitcask::Store& store);
  void start_value_reads(const bitcask::Store& store, bitcask::Output out);
  void add_values();

  NodeId recipient_;
  LogIndex index_;
  u64 bytes_ = 0;
  Instant transfer_started_at_;
  std::vector<bitcask::ManifestFile> hints_;
  std::vector<u64> data_file_numbers_;  // data file numbers, sorted
  std::size_t current_hint_index_ = 0;  // index of the hint file being read
  bitcask::DiskRead read_;
  bool hint_read_pending_ = false;
  bitcask::ReadRetries read_retries_;
  bitcask::HintDecoder decoder_;
  std::vector<HintEntry> buffered_hint_entries_;
  std::size_t hint_entries_requested_ =
      0;  // leading `buffered_hint_entries_` whose value was requested or is not needed
  std::size_t hint_entries_added_ = 0;  // leading `buffered_hint_entries_` already added to a chunk
  std::vector<std::byte> keys_;
  SnapshotStateSplitter state_;
  std::vector<std::byte> chunk_data_;
  std::optional<SnapshotStatePiece> piece_;  // set if the current chunk is a piece of the state
  u64 next_entry_chunk_ = 0;                 // chunk to which the next hint entry is assigned
  u64 next_entry_chunk_bytes_ = 0;           // bytes assigned to that chunk so far
  u64 current_chunk_ = 0;                    // number of the current chunk
  ChunkStage chunk_stage_ = ChunkStage::loading;
  bool is_last_chunk_ = false;  // the current chunk is the final one
  Instant resend_chunk_at_ = kNever;
  Instant last_follower_contact_;
  bitcask::RecordLocation corrupt_record_location_;
  bitcask::RecordLocation corrupt_record_mark_;
  SNOWFLK_STATE(recipient_, index_, bytes_, transfer_started_at_, hints_, data_file_numbers_,
                current_hint_index_, read_, hint_read_pending_, read_retries_, decoder_,
                buffered_hint_entries_, hint_entries_requested_, hint_entries_added_, keys_, state_,
                chunk_data_, piece_, next_entry_chunk_, next_entry_chunk_bytes_, current_chunk_,
                chunk_stage_, is_last_chunk_, resend_chunk_at_, last_follower_contact_,
                corrupt_record_location_, corrupt_record_mark_);
};

}  // namespace snowflk::node
