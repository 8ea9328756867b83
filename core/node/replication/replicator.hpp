// Executes Raft's output: persists the hard state and entries, and sends messages.
//
// Raft sees only entry metadata, so payloads and timestamps are attached here. Messages that depend
// on persistent state wait in the `DurabilityGate`. A leader's AppendEntries do not, so it writes
// to its own disk in parallel with replication.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "core/node/membership/membership.hpp"
#include "core/node/replication/durability_gate.hpp"
#include "core/node/replication/log_clock.hpp"
#include "core/node/replication/pending_sends.hpp"

namespace snowflk::node {

class Replicator {
 public:
  /// Initialises from the recovered state, and persists Raft's hard state if it differs.
  /// `timestamp` is the snapshot's timestamp.
  void start(const Context& context, WallTime timestamp);
  /// Drops all queued messages. Called when the node leaves Raft.
  void cancel();
  /// Drops the messages that wait for payload reads. Called after log compaction.
  void forget_pending_sends() { pending_sends_.clear(); }

  /// The output buffer to pass to Raft. Every such call must be followed by
  /// `process_raft_output()`.
  [[nodiscard]] raft::Output& raft_output() { return raft_output_; }
  /// Executes and clears Raft's output. `view` is the AppendEntries that Raft just processed, if
  /// any. Returns the ReadIndex results, valid until the next call.
  [[nodiscard]] std::span<const raft::ReadOutcome> process_raft_output(
      const Context& context, Membership& membership,
      const wire::AppendEntriesView* view = nullptr);

  /// Passes an AppendEntries to Raft. If `accepts_entries` is false, the entries are stripped: the
  /// message acts as a heartbeat, and the leader resends them later.
  void on_append_entries(Instant now, raft::Raft& raft, const Membership& membership, NodeId from,
                         const wire::AppendEntriesView& view, bool accepts_entries);
  /// Appends an entry, and returns its index. REQUIRES: the node leads.
  LogIndex propose(const Context& context, raft::Raft& raft, Membership& membership,
                   raft::EntryKind kind, Bytes payload);
  /// Starts batching proposals instead of sending each one. Otherwise the first few of a burst
  /// would fill the in-flight window, and the rest would wait for a follower's fsync.
  void begin_batching() { is_batching_proposals_ = true; }
  /// Stops batching. Returns whether Raft has unsent proposals.
  [[nodiscard]] bool end_batching() {
    is_batching_proposals_ = false;
    return std::exchange(has_unsent_proposals_, false);
  }

  /// Whether a queued message can now be sent, because the writes that it depends on are durable.
  [[nodiscard]] bool has_durable_message(const bitcask::Store& store) const {
    return gate_.open(store.durable_ticket());
  }
  /// Sends the first such message. Returns true if it was addressed to this node (its own vote or
  /// match index) and was delivered directly to Raft.
  [[nodiscard]] bool release_message(const Context& context, raft::Raft& raft,
                                     const Membership& membership);

  ReadResult on_read(const Context& context, const ReadDone& input);
  [[nodiscard]] LogClock& clock() { return clock_; }
  [[nodiscard]] const LogClock& clock() const { return clock_; }

  void check_invariants(const Context& context) const {
    // The store has Raft's term, vote and entries: in memory, in flight or durable.
    SNOWFLK_ASSERT(stored_hard_state_ == context.raft->hard_state());
    SNOWFLK_ASSERT(context.store.last_index() == context.raft->log().last_index());
    // All of Raft's output has been processed.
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
  bool is_batching_proposals_ = false;
  bool has_unsent_proposals_ = false;
  // Scratch buffers, reused across calls.
  raft::Output raft_output_;
  decltype(raft::Output::reads) reads_;
  std::vector<raft::EntryInfo> entry_infos_;
  std::vector<wire::Entry> entries_;
  SNOWFLK_STATE(stored_hard_state_, clock_, gate_, pending_sends_, is_batching_proposals_,
                has_unsent_proposals_,
                SNOWFLK_NOT_STATE(raft_output_, reads_, entry_infos_, entries_));
};

}  // namespace snowflk::node
