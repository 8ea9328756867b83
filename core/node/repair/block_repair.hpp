// Restores damaged bytes from the copies that peers have: entries of the log, or one record.
//
// It writes only bytes that were written there before, as the checksums that are left prove. So it
// needs no leader and no majority, and peers that are damaged elsewhere can help (docs/adr/0016).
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

/// A copyable value.
class BlockRepair {
 public:
  struct Question {
    NodeId to;
    wire::Repair message;  // borrowed until the next call
  };

  /// Its first round begins at `start`. REQUIRES: the store has a survey.
  void begin(const bitcask::Store& store, Instant start);
  /// Does a bounded piece of the work. `keys`: those that the node had when it found the damage.
  std::optional<Question> go_on(Instant now, const Options& options,
                                const std::vector<NodeId>& peers, const Peers& streams,
                                const bitcask::Keydir& keys, bitcask::Output out);
  /// False: the read belongs to another part.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               bitcask::Output out);
  /// Returns whether the copy was taken.
  bool on_reply(NodeId from, const wire::RepairReply& reply, bitcask::Output out);
  /// The log lane is done up to `up_to`.
  void on_done(u64 up_to, bitcask::Output out);

  [[nodiscard]] bool has_begun() const { return step_ != Step::idle; }
  /// All is restored and durable.
  [[nodiscard]] bool done() const { return step_ == Step::done; }
  /// The peers seem to have no copies. It may still try again and again.
  [[nodiscard]] bool is_stuck() const { return stuck_; }
  [[nodiscard]] Instant deadline() const;

 private:
  enum class Step : u8 { idle, finding_key, pausing, reading, asking, failed, writing, done };

  void give_up();
  void find_key(const bitcask::Keydir& keys);
  void read_next(bitcask::Output out);
  void try_batch(bitcask::Output out);
  bool advance_batch(bitcask::Output out);
  void next_entry(bool has_last, bitcask::Output out);
  bool take_value(Bytes value, bitcask::Output out);
  void write(bitcask::FileId file, u64 offset, Bytes restored, bitcask::Output out);

  Step step_ = Step::idle;
  Instant again_at_ = kNever;
  u32 rounds_ = 0;
  bool stuck_ = false;
  PeerPoll poll_;
  bitcask::RangeReader reader_;
  u64 synced_by_ = 0;
  // Batches. The last one is next.
  std::vector<bitcask::BatchExtent> batches_;
  bitcask::DamagedBatch batch_;
  std::size_t attempt_ = 0;
  LogIndex wanted_;
  // Or a record.
  std::optional<bitcask::RecordLocation> place_;
  std::size_t table_ = 0;  // in which its key is looked for next
  std::vector<std::byte> key_;
  std::vector<std::byte> record_;
  SNOWFLK_STATE(step_, again_at_, rounds_, stuck_, poll_, reader_, synced_by_, batches_, batch_,
                attempt_, wanted_, place_, table_, key_, record_);
};

}  // namespace snowflk::node
