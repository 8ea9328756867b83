// Scrubs for corruption, repairs it from peers, and serves the peers' repair requests.
//
// Corrupt entries may be committed, so a node never truncates them. Instead it leaves Raft, waits
// for pending disk operations, scans its directory and repairs in place what it can
// (block_repair.hpp). If that fails, it requests a snapshot (rebuild.hpp). Then it reruns recovery.
#pragma once

#include <optional>

#include "core/base/prng.hpp"
#include "core/bitcask/compaction/scrub.hpp"
#include "core/bitcask/io/data_drop.hpp"
#include "core/node/membership/membership.hpp"
#include "core/node/repair/block_repair.hpp"
#include "core/node/repair/repair_source.hpp"
#include "core/node/snapshot/rebuild.hpp"

namespace snowflk::node {

class Repairer {
 public:
  /// Cancels the repair and the scrub. REQUIRES: no disk operation is in flight.
  void cancel();
  /// Cancels in-place repair, because a snapshot is about to replace the corrupt files.
  void cancel_block_repair() { block_repair_ = BlockRepair{}; }

  // ---- The damaged node ----------------------------------------------------------------------

  /// Whether the corruption that the store reported may be repairable.
  [[nodiscard]] bool can_repair(const Membership& membership, const bitcask::Store& store) const;
  /// Requests the corrupt data from peers. Returns true once everything is repaired.
  /// REQUIRES: the store has finished its corruption scan.
  [[nodiscard]] bool make_progress(const Context& context, const Membership& membership,
                                   Prng& random);
  /// Whether a repair has started, so that replies from peers are expected.
  [[nodiscard]] bool has_begun() const { return block_repair_.has_begun(); }
  /// Whether a repair has started and not yet finished.
  [[nodiscard]] bool is_in_progress() const { return has_begun() && !block_repair_.done(); }
  void on_reply(const Context& context, NodeId from, const wire::RepairReply& reply);
  void on_reply(const wire::RebuildReply& reply) { rebuild_.record_reply(reply); }
  /// Whether a snapshot up to `end` is at least as up-to-date as the corrupt log.
  [[nodiscard]] bool accepts_snapshot_up_to(const LogEnd& end) const {
    return rebuild_.accepts_snapshot_up_to(end);
  }
  /// Like accepts_snapshot_up_to(), for a snapshot chunk. Also records the sender's term for use in
  /// replies.
  bool accepts_chunk(const wire::InstallSnapshot& part);
  [[nodiscard]] Term sender_term() const { return rebuild_.sender_term; }
  /// When to poll the repair again. REQUIRES: `is_in_progress()`.
  [[nodiscard]] Instant deadline() const {
    return std::min(block_repair_.deadline(), rebuild_.next_rebuild_request_at);
  }
  /// Handles the completion of log disk operations up to sequence number `up_to`.
  void on_done(const Context& context, u64 up_to) { block_repair_.on_done(up_to, context.out()); }

  /// Starts deleting the node's data to free space (installer.hpp), and takes the store out of
  /// service.
  void begin_discarding_data(const Context& context);
  [[nodiscard]] bitcask::DataDiscarder& data_discarder() { return data_discarder_; }
  [[nodiscard]] bool is_discarding_data() const { return data_discarder_.active(); }

  // ---- Any node ------------------------------------------------------------------------------

  /// Serves a corrupt peer's request for an entry or value.
  void on_request(const Context& context, NodeId from, const wire::Repair& request);
  /// Postpones scrubbing by one scrub interval.
  void pause_scrub(const Context& context);
  /// Postpones scrubbing if the corrupt `peer` is a member.
  void on_damaged_peer(const Context& context, NodeId peer);
  void scrub(const Context& context, const Membership& membership);
  [[nodiscard]] Instant scrub_deadline() const { return scrubber_.deadline(); }
  [[nodiscard]] u64 scrub_pass_count() const { return scrubber_.completed_pass_count(); }
  ReadResult on_read(const Context& context, const ReadDone& input);

  void check_invariants() const { SNOWFLK_ASSERT(!has_begun() && !is_discarding_data()); }

 private:
  void begin(const Context& context, Prng& random);
  void request_rebuild(const Context& context, const Membership& membership);

  BlockRepair block_repair_;
  Rebuild rebuild_;
  std::optional<bitcask::Corruption> last_corruption_;  // what triggered the last repair
  bitcask::DataDiscarder data_discarder_;
  RepairSource repair_source_;
  bitcask::Scrubber scrubber_;
  SNOWFLK_STATE(block_repair_, rebuild_, last_corruption_, data_discarder_, repair_source_,
                scrubber_);
};

}  // namespace snowflk::node
