// Stores and sends what Raft has decided, or holds it back until it is durable.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "core/node/membership/membership.hpp"
#include "core/node/replication/durability_gate.hpp"
#include "core/node/replication/log_clock.hpp"
#include "core/node/replication/pending_sends.hpp"

namespace snowflk::node {

/// A copyable value.
class Replicator {
 public:
  /// Continues from what the store has recovered, and stores what Raft has changed of that.
  /// `stamp`: that of the snapshot.
  void start(const Context& context, WallTime stamp);
  /// Drops all messages that wait, because the node has left Raft.
  void cancel();
  /// Drops the messages that wait for entries, because entries have left the log.
  void forget_pending_sends() { pending_sends_.clear(); }

  /// Each call of Raft writes here. carry_out() follows it.
  [[nodiscard]] raft::Output& raft_output() { return raft_output_; }
  /// `view`: the AppendEntries that Raft was given, if any. Returns what has become of reads, which
  /// is borrowed until the next call.
  [[nodiscard]] std::span<const raft::ReadOutcome> carry_out(
      const Context& context, Membership& membership,
      const wire::AppendEntriesView* view = nullptr);

  /// Gives the message to Raft. If not `takes_entries`, it still counts as a heartbeat with a
  /// consistency check, and the leader sends the entries again.
  void on_append_entries(Instant now, raft::Raft& raft, const Membership& membership, NodeId from,
                         const wire::AppendEntriesView& view, bool takes_entries);
  /// Appends an entry, and returns its index. REQUIRES: the node leads.
  LogIndex propose(const Context& context, raft::Raft& raft, Membership& membership,
                   raft::EntryKind kind, Bytes payload);
  /// From now on, proposals are not sent. Otherwise the first few of many would each take one of
  /// the messages that may be in flight, and the others would wait for a follower's sync.
  void gather() { gathers_ = true; }
  /// Ends that. Returns whether Raft has proposals to send.
  [[nodiscard]] bool end_gathering() {
    gathers_ = false;
    return std::exchange(has_unsent_, false);
  }

  /// Whether a message has waited for changes that are durable now.
  [[nodiscard]] bool has_durable_message(const bitcask::Store& store) const {
    return gate_.open(store.durable_ticket());
  }
  /// Sends that message. One to the node itself (its own vote, its own match index) goes straight
  /// to Raft; then it returns true.
  [[nodiscard]] bool release_message(const Context& context, raft::Raft& raft,
                                     const Membership& membership);

  ReadResult on_read(const Context& context, const ReadDone& input);
  [[nodiscard]] LogClock& clock() { return clock_; }

  void check_invariants(const Context& context) const {
    // The store has Raft's term, vote and entries: in memory, in flight or durable.
    SNOWFLK_ASSERT(stored_hard_state_ == context.raft->hard_state());
    SNOWFLK_ASSERT(context.store.last_index() == context.raft->log().last_index());
    // All that Raft has decided was carried out.
    SNOWFLK_ASSERT(raft_output_.messages.empty() && raft_output_.events.empty());
  }

 private:
  void store_hard_state(const Context& context);
  void store_entries(const Context& context, Membership& membership,
                     const wire::AppendEntriesView& view);
  void transmit(const Context& context, const Membership& membership,
                const raft::Outgoing& message);
  void transmit_entries(const Context& context, NodeId to, const raft::AppendEntries& message);

  raft::HardState stored_hard_state_;
  LogClock clock_;
  DurabilityGate gate_;
  PendingSends pending_sends_;
  bool gathers_ = false;
  bool has_unsent_ = false;
  // These are reused from call to call.
  raft::Output raft_output_;
  decltype(raft::Output::reads) reads_;
  std::vector<raft::EntryInfo> entry_infos_;
  std::vector<wire::Entry> entries_;
  SNOWFLK_STATE(stored_hard_state_, clock_, gate_, pending_sends_, gathers_, has_unsent_,
                SNOWFLK_NOT_STATE(raft_output_, reads_, entry_infos_, entries_));
};

}  // namespace snowflk::node
