// Repairs corrupt log entries, or a single corrupt record, in place from the peers' copies.
//
// It only writes bytes that the surviving checksums prove to be the original ones. It therefore
// needs neither a leader nor a quorum, and can use peers that are corrupt elsewhere
// (docs/adr/0016).
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/api/options.hpp"
#include "core/node/repair/peer_poll.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::node {

class BlockRepair {
 public:
  struct PeerRequest {
    NodeId to;
    wire::Repair message;  // borrowed until the next call
  };

  /// Schedules the first attempt at `start`. REQUIRES: the store has finished its corruption scan.
  void begin(const bitcask::Store& store, Instant start);
  /// Does a bounded amount of work, and returns a request to send, if any. `keys` is the keydir
  /// from when the corruption was detected.
  std::optional<PeerRequest> make_progress(Instant now, const Options& options,
                                           const std::vector<NodeId>& peers,
                                           const Peers& connections, const bitcask::Keydir& keys,
                                           bitcask::Output out);
  /// Handles a completed disk read. Returns false if another component issued it.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               bitcask::Output out);
  /// Returns whether the peer's copy was accepted.
  bool on_reply(NodeId from, const wire::RepairReply& reply, bitcask::Output out);
  /// Handles the completion of log disk operations up to sequence number `up_to`.
  void on_done(u64 up_to, bitcask::Output out);

  [[nodiscard]] bool has_begun() const { return repair_stage_ != RepairStage::idle; }
  /// Whether everything has been repaired and synced.
  [[nodiscard]] bool done() const { return repair_stage_ == RepairStage::done; }
  /// Whether no peer appears to have a usable copy. Retries may still continue.
  [[nodiscard]] bool has_no_usable_peer_copy() const { return no_peer_has_copy_; }
  [[nodiscard]] Instant deadline() const;

 private:
  enum class RepairStage : u8 {
    idle,
    finding_key,
    awaiting_attempt,
    reading,
    awaiting_peer,
    failed,
    writing,
    done
  };

  void abandon();
  void find_key(const bitcask::Keydir& keys);
  void read_next(bitcask::Output out);
  void try_repair_batch(bitcask::Output out);
  bool advance_batch(bitcask::Output out);
  void next_entry(bool entry_recovered, bitcask::Output out);
  bool repair_value(Bytes value, bitcask::Output out);
  void write(bitcask::FileId file, u64 offset, Bytes repaired_bytes, bitcask::Output out);

  RepairStage repair_stage_ = RepairStage::idle;
  Instant next_attempt_at_ = kNever;
  u32 failed_rounds_ = 0;
  bool no_peer_has_copy_ = false;
  PeerPoll peer_poll_;
  bitcask::RangeReader reader_;
  u64 repair_sync_sequence_ = 0;  // sequence number of the fsync that completes the current repair
  // State for repairing log batches, which are processed from the back.
  std::vector<bitcask::BatchExtent> batches_;
  bitcask::DamagedBatch batch_;
  std::size_t batch_repair_attempt_ = 0;
  LogIndex requested_index_;
  // State for repairing a single record.
  std::optional<bitcask::RecordLocation> record_to_repair_;
  std::size_t next_search_table_ = 0;  // next keydir table to search for the record's key
  std::vector<std::byte> key_;
  std::vector<std::byte> record_;
  SNOWFLK_STATE(repair_stage_, next_attempt_at_, failed_rounds_, no_peer_has_copy_, peer_poll_,
                reader_, repair_sync_sequence_, batches_, batch_, batch_repair_attempt_,
                requested_index_, record_to_repair_, next_search_table_, key_, record_);
};

}  // namespace snowflk::node
