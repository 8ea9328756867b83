// The shared node state that components borrow for the duration of a call.
#pragma once

#include <optional>

#include "core/bitcask/store/read_retries.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/io/phase.hpp"
#include "core/machine/replica.hpp"
#include "core/node/outbox/outbox.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {

/// Created on the stack in each step. Components must not keep references into it.
struct Context {
  Instant now;
  WallTime wall;
  const Options& options;
  const raft::Configuration& members;  // the latest configuration that Raft has used
  const Phase& phase;
  bitcask::Store& store;
  const std::optional<raft::Raft>& raft;  // empty unless the node is running
  machine::Replica& replica;
  Outbox& outbox;
  Effects& effects;

  [[nodiscard]] bitcask::Output out() const { return outbox.store_output(); }
  [[nodiscard]] Peers& peers() const { return outbox.peers(); }
  [[nodiscard]] bitcask::Records& records() const { return replica.records(); }

  void emit(const NodeEvent& event) const { effects.events.emplace_back(event); }
  /// Sends `message` on the stream to `to`, or drops it if `to` is not connected.
  void send(NodeId to, const wire::Message& message) const {
    outbox.send_on_stream(effects, to, message);
  }
  void answer(const Origin& origin, Bytes reply) const { outbox.answer(effects, origin, reply); }
  void answer(const Origin& origin, machine::NodeError error) const {
    outbox.answer_error(effects, origin, kind_of(error), text_of(error));
  }
  /// Replies with an error that guarantees that the command was not and will not be executed.
  void refuse(const Origin& origin, std::string_view text) const {
    outbox.answer_error(effects, origin, machine::ErrorKind::refused, text);
  }

  // The following methods require the running phase.
  [[nodiscard]] bool is_leader() const { return raft->role() == raft::Role::leader; }
  [[nodiscard]] bool is_only_voter() const { return members.is_only_voter(options.self); }
  /// Whether this node is the only member, counting learners.
  [[nodiscard]] bool is_only_member() const { return members.ids().size() == 1 && is_only_voter(); }
  /// Whether a corrupt value fails only the commands that read it, instead of taking the node out
  /// of service. This applies to a sole voter, which has no other voter to repair from.
  ///
  /// A merge that skips such a value marks its key as lost. A larger
  /// cluster has such keys only if it inherited them from a backup or from its time as a single
  /// voter, so its replicas agree on them.
  [[nodiscard]] bool tolerates_corrupt_values() const { return is_only_voter(); }
  [[nodiscard]] Term term() const { return raft->hard_state().current_term; }
  /// Whether `index` is committed, or the log has an entry of `entry_term` there. "If existing log
  /// entry has same index and term as snapshot's last included entry, retain log entries following
  /// it and reply" (Figure 13): those entries may have been committed with this node's
  /// acknowledgement.
  [[nodiscard]] bool has_entry(LogIndex index, Term entry_term) const;
};

/// The result of offering a completed disk read to a component's on_read().
struct ReadResult {
  bitcask::ReadStatus status = bitcask::ReadStatus::unrelated_read;
  /// Location of the corrupt record. Corruption without a location is in a snapshot's hint file.
  std::optional<bitcask::RecordLocation> corrupt_record = std::nullopt;
  bool is_snapshot_unusable = false;  // Only a new snapshot can omit `corrupt_record`.

  static ReadResult handled_if(bool handled) {
    return {handled ? bitcask::ReadStatus::handled : bitcask::ReadStatus::unrelated_read};
  }
  /// Wraps `status`. On corruption, takes the location from `reader`.
  template <class Reader>
  static ReadResult of(bitcask::ReadStatus status, const Reader& reader) {
    if (status != bitcask::ReadStatus::corruption) return {status};
    return {status, reader.corrupt_location()};
  }
  [[nodiscard]] bool was_handled() const { return status != bitcask::ReadStatus::unrelated_read; }
};

}  // namespace snowflk::node
