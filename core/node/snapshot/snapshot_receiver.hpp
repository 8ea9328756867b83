// Writes an incoming snapshot to new merged files. Each is followed by a hint file that indexes its
// records, and then by a checkpoint. Nothing takes effect until the manifest is updated.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/compaction/hint_file.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/api/options.hpp"
#include "core/node/snapshot/install_checkpoint.hpp"
#include "core/node/snapshot/snapshot_chunks.hpp"

namespace snowflk::node {

class SnapshotReceiver {
 public:
  /// The state that the snapshot would replace.
  struct OwnState {
    const bitcask::Records& records;
    bool is_empty = false;  // the node has neither a log nor a snapshot
  };
  /// The stage of the transfer.
  enum class ReceiveStage : u8 {
    awaiting_chunk,  // waiting for a chunk
    writing_chunk,   // writing a chunk; the next one is requested afterwards
    finishing,       // the last chunk has arrived; writing the final files
    complete,        // all files are durable
    installing       // the node is restarting from the snapshot
  };

  /// `file_bytes` is the target size of data files. An oversized record gets a larger file.
  explicit SnapshotReceiver(u64 file_bytes = 0) : file_bytes_(file_bytes) {}

  [[nodiscard]] bool active() const { return !install_progress_.from.nobody(); }
  [[nodiscard]] NodeId from() const { return install_progress_.from; }
  /// The last entry that the snapshot includes.
  [[nodiscard]] LogIndex index() const { return install_progress_.index; }
  [[nodiscard]] Term term() const { return install_progress_.term; }
  /// The number of the next expected chunk. REQUIRES: active().
  [[nodiscard]] u64 next_part() const { return next_chunk_number_; }
  /// Total size of the completed files.
  [[nodiscard]] u64 bytes() const {
    u64 sum = 0;
    for (const bitcask::FoundFile& written_file : install_progress_.files()) {
      sum += written_file.size;
    }
    return sum;
  }
  [[nodiscard]] ReceiveStage step() const { return receive_stage_; }

  /// Resumes a transfer that a restart interrupted. REQUIRES: !active().
  void resume(const InstallCheckpoint& checkpoint);
  /// Accepts a chunk. A different sender or series restarts the transfer. If the chunk completes a
  /// snapshot that this node must not install, discards the transfer and returns the reason.
  std::optional<std::string> take(NodeId from, LogIndex index, Term term,
                                  const SnapshotChunk& chunk, const Options& options,
                                  bitcask::Store& store);
  /// Does a bounded amount of work. Returns true if more work is ready.
  bool make_progress(Instant now, const OwnState& own, bitcask::Store& store, bitcask::Output out);
  /// Whether to request next_part() from the sender now. Returns true once per chunk.
  bool take_pending_chunk_request();
  /// REQUIRES: step() is complete.
  void begin_install();
  [[nodiscard]] bitcask::SnapshotEdit edit() const;
  /// Discards everything received so far. REQUIRES: can_discard_transfer().
  void drop(bitcask::Store& store);
  /// False while the disk may still read from this object's write buffers.
  [[nodiscard]] bool can_discard_transfer() const { return !file_.busy() && !hint_.busy(); }

  [[nodiscard]] Instant deadline() const { return std::min(hint_.deadline(), retry_at_); }
  /// Whether the next file could not be created for lack of space.
  [[nodiscard]] bool lacks_space() const {
    return file_.step() == bitcask::FileWriterState::full || hint_.lacks_space();
  }
  void on_done(u64 up_to, bitcask::Output out) {
    file_.on_done(up_to, out);
    hint_.on_done(up_to, out);
  }
  bool on_disk_error(u64 sequence, bitcask::DiskError error) {
    return file_.on_disk_error(sequence, error) || hint_.on_disk_error(sequence, error);
  }

 private:
  enum class WriteStage : u8 { records, hint, checkpoint };

  [[nodiscard]] bool continues_transfer(NodeId from, LogIndex index, u64 chunk) const;
  std::optional<std::string> load_state(const SnapshotChunk& chunk, const Options& options,
                                        bitcask::Store& store);
  bool write_hint(Instant now, bitcask::Store& store, bitcask::Output out);
  void buffer_key_records(const OwnState& own, bitcask::Store& store);
  void track_lost_value(const SnapshotKeyRecord& received, const OwnState& own);
  bool write_records(Instant now, const OwnState& own, bitcask::Store& store, bitcask::Output out);

  u64 file_bytes_;
  InstallCheckpoint install_progress_;
  ReceiveStage receive_stage_ = ReceiveStage::awaiting_chunk;
  WriteStage write_stage_ = WriteStage::records;
  u64 next_chunk_number_ = 0;
  std::vector<std::byte> chunk_data_;     // the chunk being written
  std::size_t chunk_bytes_consumed_ = 0;  // bytes of `chunk_data_` consumed
  SnapshotStateAssembler state_pieces_;
  std::vector<std::byte> state_;
  bitcask::Keydir keys_;  // keys received since the last hint file
  bitcask::Keydir received_expiries_;
  bitcask::Keydir endangered_keys_;  // the sender has lost values that this node may have
  bitcask::FileWriter file_;
  std::vector<std::byte> record_write_buffer_;  // write buffer for `file_`
  bitcask::HintFileWriter hint_;
  Instant retry_at_ = kNever;  // when to retry after running out of space
  SNOWFLK_STATE(file_bytes_, install_progress_, receive_stage_, write_stage_, next_chunk_number_,
                chunk_data_, chunk_bytes_consumed_, state_pieces_, state_, keys_,
                received_expiries_, endangered_keys_, file_, record_write_buffer_, hint_,
                retry_at_);
};

}  // namespace snowflk::node
