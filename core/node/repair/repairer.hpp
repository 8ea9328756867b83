// Finds damage and repairs it from the peers. Helps peers with theirs.
//
// A damaged node takes no part in Raft. It waits for its disk, surveys its directory, and restores
// what it can (block_repair.hpp). If that fails, it asks for a snapshot (rebuild.hpp). Then it
// starts again.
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

/// A copyable value.
class Repairer {
 public:
  /// Forgets the work on files that was under way. REQUIRES: the disk has ended it.
  void cancel();
  /// The damaged files are about to be replaced.
  void give_up_files() { block_repair_ = BlockRepair{}; }

  // ---- The damaged node ----------------------------------------------------------------------

  /// Whether the damage for which the store refuses can be repaired.
  [[nodiscard]] bool can_repair(const Options& options, const Membership& membership,
                                const bitcask::Store& store) const;
  /// Asks the peers for what is damaged. Returns whether all is restored. REQUIRES: the store has a
  /// survey.
  [[nodiscard]] bool go_on(const Context& context, const Membership& membership, Prng& random);
  /// Whether it waits for what peers send.
  [[nodiscard]] bool has_begun() const { return block_repair_.has_begun(); }
  /// Whether it has begun, and not all is restored.
  [[nodiscard]] bool is_under_way() const { return has_begun() && !block_repair_.done(); }
  void on_reply(const Context& context, NodeId from, const wire::RepairReply& reply);
  void on_reply(const wire::RebuildReply& reply) { rebuild_.hear(reply); }
  /// Whether a snapshot up to `end` keeps all promises of the damaged log.
  [[nodiscard]] bool accepts(const LogEnd& end) const { return rebuild_.accepts(end); }
  /// The same for a part of a snapshot. Notes its sender's term, in which it is answered.
  bool accepts_part(const wire::InstallSnapshot& part);
  [[nodiscard]] Term sender_term() const { return rebuild_.sender_term; }
  /// REQUIRES: is_under_way().
  [[nodiscard]] Instant deadline() const {
    return std::min(block_repair_.deadline(), rebuild_.ask_at);
  }
  /// The log lane is done up to `up_to`.
  void on_done(const Context& context, u64 up_to) { block_repair_.on_done(up_to, context.out()); }

  /// The node gives up its data for room (installer.hpp), and the store refuses from now on.
  void begin_drop(const Context& context);
  [[nodiscard]] bitcask::DataDrop& data_drop() { return data_drop_; }
  [[nodiscard]] bool is_dropping() const { return data_drop_.active(); }

  // ---- Any node ------------------------------------------------------------------------------

  /// A damaged peer asks for a copy.
  void on_request(const Context& context, NodeId from, const wire::Repair& request);
  /// The scrub begins after its interval.
  void pause_scrub(const Context& context);
  /// `peer` is damaged. If it is a member, the scrub pauses.
  void on_damaged_peer(const Context& context, NodeId peer);
  void scrub(const Context& context, const Membership& membership);
  [[nodiscard]] Instant scrub_deadline() const { return scrub_.deadline(); }
  [[nodiscard]] u64 scrubs() const { return scrub_.passes(); }
  ReadResult on_read(const Context& context, const ReadDone& input);

  void check_invariants() const { SNOWFLK_ASSERT(!has_begun() && !is_dropping()); }

 private:
  void begin(const Context& context, Prng& random);
  void ask_for_rebuild(const Context& context, const Membership& membership);

  BlockRepair block_repair_;
  Rebuild rebuild_;
  std::optional<bitcask::Rot> last_rot_;  // for which a repair began
  bitcask::DataDrop data_drop_;
  RepairSource source_;
  bitcask::Scrub scrub_;
  SNOWFLK_STATE(block_repair_, rebuild_, last_rot_, data_drop_, source_, scrub_);
};

}  // namespace snowflk::node
