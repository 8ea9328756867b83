// Receives a leader's snapshot (§7), and replaces the node's state by it.
//
// The follower keeps its term and its vote. It needs none of its log: if its log had the last entry
// of the snapshot, it would need no snapshot, and entries after another one there are not
// committed.
//
// A follower without room for the snapshot may drop its data if a majority without it holds a
// committed entry that it lacks. Each committed entry in its own log comes before that one, so that
// majority has them all. And its members never drop theirs for that entry or an earlier one,
// because they do not lack it. So among the followers that drop their data, take the one that
// relied on the latest entry: the majority that it relied on still has its data. Until it is
// rebuilt (rebuild.hpp), the follower counts nowhere.
#pragma once

#include <optional>
#include <string>

#include "core/node/outbox/context.hpp"
#include "core/node/snapshot/install_checkpoint.hpp"
#include "core/node/snapshot/refused_install.hpp"
#include "core/node/snapshot/shortage.hpp"
#include "core/node/snapshot/snapshot_receiver.hpp"

namespace snowflk::node {

/// A copyable value.
class Installer {
 public:
  /// What other owners know when a leader says that the node is behind.
  struct Facts {
    bool is_merging = false;
    bool refuses_entries = false;  // for lack of room
    bool may_drop_data = false;    // Its options allow it, and it does not stop.
    bool can_be_rebuilt = false;   // It is damaged, and a snapshot up to the held entry would do.
    u64 reserve_bytes = 0;
  };

  explicit Installer(const Options& options) : receiver_(options.segment_bytes) {}
  /// Looks for what an earlier incarnation has received.
  void start(const Context& context) { search_.begin(context.store.recovered().unlisted); }
  /// Forgets the work that was under way. REQUIRES: the disk has ended it.
  void cancel(const Options& options);

  /// A part for a running node.
  void on_part(const Context& context, NodeId from, const wire::InstallSnapshot& message,
               const std::optional<StatePiece>& piece);
  /// A part that the caller has accepted.
  void take_part(const Context& context, NodeId from, const wire::InstallSnapshot& message,
                 const std::optional<StatePiece>& piece);
  /// Returns whether the node must drop its data to make room.
  [[nodiscard]] bool on_behind(const Context& context, NodeId from, const wire::Behind& told,
                               const Facts& facts);

  /// Goes on with the search of start(). To be called before go_on().
  void resume(const Context& context);
  /// Writes what has come, and asks for the next part in `term`. Returns whether there is more to
  /// do at once. If is_installing() afterwards, the node must leave Raft.
  [[nodiscard]] bool go_on(const Context& context, Term term);
  /// Lets the store switch to the snapshot. REQUIRES: is_installing(); the store is at rest.
  void install(const Context& context) const;

  void on_done(const Context& context, u64 up_to) { receiver_.on_done(up_to, context.out()); }
  bool on_refused(const DiskRefused& input) {
    return receiver_.on_refused(input.sequence, input.error);
  }
  ReadResult on_read(const Context& context, const ReadDone& input) {
    return ReadResult::taken_if(search_.on_read(input.id, input.bytes, context.out()));
  }
  [[nodiscard]] Instant deadline() const { return receiver_.deadline(); }

  /// Whether it has a part of a snapshot, or all of it.
  [[nodiscard]] bool is_active() const { return receiver_.active(); }
  /// Whether the node starts again from the snapshot, and takes part in nothing until then.
  [[nodiscard]] bool is_installing() const {
    return receiver_.step() == SnapshotReceiver::Step::installing;
  }
  [[nodiscard]] bool lacks_space() const { return receiver_.lacks_space(); }
  /// A sentence; empty unless it refuses a snapshot.
  [[nodiscard]] const std::string& refusal() const { return refused_.reason; }

  void check_invariants() const {
    SNOWFLK_ASSERT(!is_installing());
    SNOWFLK_ASSERT(!search_.active() || !receiver_.active());
  }

 private:
  SnapshotReceiver receiver_;
  CheckpointSearch search_;
  Shortage shortage_;
  RefusedInstall refused_;
  SNOWFLK_STATE(receiver_, search_, shortage_, refused_);
};

}  // namespace snowflk::node
