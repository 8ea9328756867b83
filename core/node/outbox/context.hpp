// What a node lends to the owners of its state, for the length of one call.
#pragma once

#include <optional>

#include "core/bitcask/store/read_retries.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"
#include "core/node/api/phase.hpp"
#include "core/node/outbox/outbox.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {

/// Each step makes one on its stack. An owner stores no part of it.
struct Context {
  Instant now;
  WallTime wall;
  const Options& options;
  const raft::Configuration& members;  // the latest in the log, as of the last time that Raft ran
  const Phase& phase;
  bitcask::Store& store;
  const std::optional<raft::Raft>& raft;  // nothing unless the node is running
  machine::Replica& replica;
  Outbox& outbox;
  Effects& effects;

  [[nodiscard]] bitcask::Output out() const { return outbox.store_output(); }
  [[nodiscard]] Peers& peers() const { return outbox.peers(); }
  [[nodiscard]] bitcask::Records& records() const { return replica.records(); }

  void emit(const NodeEvent& event) const { effects.events.emplace_back(event); }
  /// No effect if there is no stream to `to`.
  void send(NodeId to, const wire::Message& message) const {
    outbox.send_on_stream(effects, to, message);
  }
  void answer(const Origin& origin, Bytes reply) const { outbox.answer(effects, origin, reply); }
  void answer(const Origin& origin, machine::NodeError error) const {
    outbox.answer_error(effects, origin, kind_of(error), text_of(error));
  }
  /// Tells a client that its command was not carried out, and never will be.
  void refuse(const Origin& origin, std::string_view text) const {
    outbox.answer_error(effects, origin, machine::ErrorKind::refused, text);
  }

  // REQUIRES of these: the node is running.
  [[nodiscard]] bool leads() const { return raft->role() == raft::Role::leader; }
  [[nodiscard]] bool is_only_voter() const { return members.is_only_voter(options.self); }
  /// Whether no other node has the log, or gets it.
  [[nodiscard]] bool is_alone() const { return members.ids().size() == 1 && is_only_voter(); }
  /// Whether a damaged value fails only the commands that need it. That is so where no other voter
  /// can restore it. When a merge leaves such a value behind, its key gets bitcask::kDamageMark.
  /// Several voters have marks only from a backup or from such a time, the same at all of them.
  [[nodiscard]] bool serves_with_damage() const {
    constexpr u16 kSinceDamageMarks = 5;
    static_assert(meta_format_of(kSinceDamageMarks) == bitcask::kSizedFormat);
    return is_only_voter() && options.version >= kSinceDamageMarks;
  }
  [[nodiscard]] Term term() const { return raft->hard_state().current_term; }
  /// "If existing log entry has same index and term as snapshot's last included entry, retain log
  /// entries following it and reply" (Figure 13). They may be committed, also by this node's
  /// acknowledgement.
  [[nodiscard]] bool has_entry(LogIndex index, Term of_term) const;
};

/// What the on_read() of each owner returns.
struct ReadResult {
  bitcask::ReadStatus status = bitcask::ReadStatus::not_mine;
  /// The record that is rotten. Rot without a place is in the hints of the snapshot.
  std::optional<bitcask::RecordLocation> place = std::nullopt;

  static ReadResult taken_if(bool taken) {
    return {taken ? bitcask::ReadStatus::taken : bitcask::ReadStatus::not_mine};
  }
  /// `reader` has returned `status`.
  template <class Reader>
  static ReadResult of(bitcask::ReadStatus status, const Reader& reader) {
    if (status != bitcask::ReadStatus::rot) return {status};
    return {status, reader.rotten()};
  }
  [[nodiscard]] bool is_mine() const { return status != bitcask::ReadStatus::not_mine; }
};

}  // namespace snowflk::node
