// Detects members that have lost their disks, and keeps them out of all quorums.
//
// A node that has lost its disk has forgotten its votes and its log. Under its old node id it could
// vote twice in a term, or help elect a leader that lacks entries it had acknowledged. Each data
// directory therefore has a random id, and members persist each other's:
//
// - A new cluster is bootstrapped once every initial member has persisted the same set of ids.
//   Until then, no node votes or leads. A member that knows bootstrap is complete notifies the
//   others.
// - After that, a member that presents a different id is rejected: its votes and acknowledgements
//   are ignored.
// - The id of a joining node, or of a replacement for a lost directory, is recorded in a log entry
//   that the others commit without it. Once they have applied the entry, they notify the node. It
//   then participates only in terms later than any its old directory could have voted in.
// - Such a node starts with an empty log and replays obsolete configurations. It therefore votes
//   for no candidate whose log lacks as_of(), and only later entries update its table.
// - A legacy directory, created before ids existed, participates immediately. Peers trust its id on
//   first use.
// - A directory rolled back to a stale copy has the right id but has lost entries and votes. When
//   the node detects this, it discards the id and is treated as having a new directory.
// - A node that is no longer listed has been removed. It learns this from its log or from any
//   member.
//
// The `begun` flag means that a directory has been admitted, by bootstrap or by a log entry.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/node/membership/directory_table.hpp"
#include "core/raft/configuration.hpp"

namespace snowflk::node {

class MemberDirectories {
 public:
  /// `founders` are the initial members, in ascending order. For `joins`, see `Options`.
  MemberDirectories(bitcask::Identity self, const std::vector<NodeId>& founders,
                    bool joins = false);

  /// Loads the persisted ids. If there are none, generates a new id from `entropy`. Peers then see
  /// a new directory, even if only the id files were lost.
  void open(std::optional<bitcask::DirectoryIds> found, u64 entropy, WallTime now = {});
  /// Records that a release without directory ids created this directory, so that it may
  /// participate immediately. No effect if open() found ids.
  void mark_predates_directory_ids();
  /// Records that the directory has Raft state but has lost its id files. No effect if open() found
  /// ids.
  void mark_directory_ids_lost();
  /// Gives a rolled-back directory a new id, generated from `entropy`. It must be admitted again.
  void discard_own_id(u64 entropy);
  /// Whether the directory got its id when it already had a term and a log.
  [[nodiscard]] bool had_log_before_directory_id() const { return latest_state_.had_log_before_id; }
  /// Whether `peer_handshake` proves that another directory has replaced this one.
  [[nodiscard]] bool is_replaced(const PeerHandshake& peer_handshake) const;
  /// Whether the peer belongs to another cluster with the same id (second_history.hpp).
  [[nodiscard]] bool is_from_other_history(const PeerHandshake& peer_handshake) const;
  /// Whether this node has bootstrapped its cluster after another directory was created at `time`.
  [[nodiscard]] bool has_bootstrapped_after(WallTime time) const;
  [[nodiscard]] WallTime created_at() const { return latest_state_.created_at; }
  /// Whether the state has diverged and must be rebuilt (comparison.hpp). Persisted.
  [[nodiscard]] bool state_has_diverged() const { return latest_state_.state_has_diverged; }
  void set_diverged(bool state_has_diverged) {
    latest_state_.state_has_diverged = state_has_diverged;
  }
  /// Nonzero if this node's state is suspected to have diverged. It then identifies the key range
  /// that differed; see `Comparison::suspect_slice_midpoint()`. Persisted.
  [[nodiscard]] u32 suspect_slice_midpoint() const { return latest_state_.suspect_slice_midpoint; }
  void set_suspect_slice(u32 suspect_slice_midpoint) {
    latest_state_.suspect_slice_midpoint = suspect_slice_midpoint;
  }
  /// How long the node withholds votes after a restart, to honour leases (core/raft/lease.cpp).
  [[nodiscard]] Duration promise() const { return latest_state_.promise; }
  void set_lease_duration(Duration promise) { latest_state_.promise = promise; }
  /// The longest lease that the node would honour after a crash, whether or not pending writes
  /// survive.
  [[nodiscard]] Duration durable_lease_duration() const {
    return std::min({durable_state_.promise, state_being_written_.promise, latest_state_.promise});
  }
  /// Whether a detected rollback or divergence is not yet durable. It is written even while the
  /// node is out of service.
  [[nodiscard]] bool must_persist_rollback_or_divergence() const {
    return (durable_state_.begun && !latest_state_.begun) ||
           (latest_state_.state_has_diverged && !durable_state_.state_has_diverged);
  }
  /// Whether the id of this node's directory is durable.
  [[nodiscard]] bool has_stored_id() const { return durable_state_.own != 0; }

  /// Whether the directory has been admitted, so that the node may participate in Raft.
  [[nodiscard]] bool begun() const { return durable_state_.begun && latest_state_.begun; }
  /// Whether the node was a member and has learned of its removal.
  [[nodiscard]] bool is_removed() const {
    return latest_state_.table.has_membership_changed() && begun() &&
           latest_state_.table.find(identity_.node) == nullptr;
  }
  /// Whether messages from `member` must be ignored.
  [[nodiscard]] bool refuses(NodeId member) const;
  /// Returns an admitted member that does not accept this node's directory id, or NodeId{} if none.
  [[nodiscard]] NodeId first_refusing_member() const;
  /// Whether `member` is admitted and does not accept this node's directory id.
  [[nodiscard]] bool is_refused_by(NodeId member) const;
  /// The initial members that have not yet confirmed the ids. REQUIRES: !begun().
  [[nodiscard]] std::vector<NodeId> missing() const;

  /// The id of this node's directory.
  [[nodiscard]] u64 own() const { return latest_state_.own; }
  /// The directory id that `member` announced, or 0 if it has not.
  [[nodiscard]] u64 announced_id_of(NodeId member) const;
  /// Whether `member` announced that it is waiting for admission.
  [[nodiscard]] bool awaits_admission(NodeId member) const;
  /// The highest term in which a previous directory of this node may have voted.
  [[nodiscard]] Term lost_votes_up_to_term() const { return durable_state_.lost_votes_up_to_term; }
  /// After a restore from backup, configurations up to this index are ignored: they belong to the
  /// original cluster.
  [[nodiscard]] LogIndex restored() const { return latest_state_.restored; }

  /// Applies the entry at (`index`, `term`) that assigns `directory` to `member`.
  void replace(NodeId member, u64 directory, LogIndex index, Term term);
  /// Applies the configuration entry at (`index`, `term`).
  void apply_configuration(const raft::Configuration& members, LogIndex index, Term term);

  [[nodiscard]] const DirectoryTable& table() const { return latest_state_.table; }
  [[nodiscard]] LogIndex as_of() const { return latest_state_.table.as_of; }
  [[nodiscard]] LogIndex durable_table_index() const { return durable_state_.table.as_of; }
  /// Adopts a snapshot's table if it is newer than the current one.
  void restore(const DirectoryTable& table);

  /// Builds the handshake message, from durable state only. `term` is the current term.
  [[nodiscard]] wire::Directories directories(Term term, std::vector<std::byte>& scratch) const;
  /// Processes a peer's handshake. Returns true if this node should send a handshake in reply.
  bool on_handshake(const PeerHandshake& peer_handshake);
  /// Discards the handshake of `member`. A new connection may lead to a different directory.
  void forget(NodeId member);

  /// Returns the state to persist, or nullopt if it is already durable.
  [[nodiscard]] std::optional<bitcask::DirectoryIds> begin_persist();
  /// Marks the state last returned by begin_persist() as durable.
  void on_persisted();

 private:
  /// The persisted state. See `bitcask::DirectoryIds` for the fields.
  struct PersistedState {
    u64 own = 0;
    bool begun = false;
    bool early = false;
    bool had_log_before_id = false;
    bool state_has_diverged = false;
    u32 suspect_slice_midpoint = 0;
    Term lost_votes_up_to_term{};
    LogIndex restored{};
    Duration promise{};
    WallTime created_at{};
    DirectoryTable table{};
    SNOWFLK_STATE(own, begun, early, had_log_before_id, state_has_diverged, suspect_slice_midpoint,
                  lost_votes_up_to_term, restored, promise, created_at, table);
    friend bool operator==(const PersistedState&, const PersistedState&) = default;
  };

  /// Returns the handshake of `member`, or null if none was received.
  [[nodiscard]] const PeerHandshake* handshake_of(NodeId member) const;
  [[nodiscard]] bool is_confirmed_by_peer(const PeerHandshake& unconfirmed) const;
  [[nodiscard]] bool rejects_our_id(const PeerHandshake& peer_handshake) const;
  [[nodiscard]] bool is_initial_member(NodeId node) const;
  void set_id(NodeId member, u64 id);
  void set_own_id(u64 id);
  void on_bootstrap_handshake(const PeerHandshake& peer_handshake);
  void bootstrap_if_all_agree();

  bitcask::Identity identity_;
  std::vector<NodeId> initial_members_;
  bool joins_existing_cluster_;
  u64 generation_ = 0;  // generation of `durable_state_`
  PersistedState durable_state_;
  PersistedState latest_state_;  // the latest state, which may not be durable yet
  PersistedState
      state_being_written_;  // the write in flight; equals `durable_state_` if there is none
  std::vector<PeerHandshake> peer_handshakes_;  // received handshakes, sorted by sender
  SNOWFLK_STATE(identity_, initial_members_, joins_existing_cluster_, generation_, durable_state_,
                latest_state_, state_being_written_, peer_handshakes_);
};

}  // namespace snowflk::node
