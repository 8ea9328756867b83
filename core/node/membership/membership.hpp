// Decides which nodes may participate in the cluster. It combines three views:
//
// - The Raft configuration, which defines quorums and takes effect when its entry is appended.
// - The data directory ids (member_directories.hpp), which take effect when their entry is applied.
//   They are also stored outside the log, so they remain available if the log is corrupt.
// - The versions of the protocol (versions.hpp) and of a user-defined type (type_versions.hpp).
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/type_versions.hpp"
#include "core/node/membership/versions.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

class Membership {
 public:
  explicit Membership(const Options& options);

  [[nodiscard]] const raft::Configuration& members() const { return members_; }
  [[nodiscard]] const MemberDirectories& directories() const { return directories_; }
  [[nodiscard]] MemberDirectories& directories() { return directories_; }
  [[nodiscard]] const Versions& versions() const { return versions_; }
  [[nodiscard]] Versions& versions() { return versions_; }
  [[nodiscard]] const TypeVersions& type_versions() const { return type_versions_; }
  [[nodiscard]] TypeVersions& type_versions() { return type_versions_; }

  // ---- Configurations (changes.cpp) ----------------------------------------------------------

  /// The log index of members(), or 0 for the initial configuration.
  [[nodiscard]] LogIndex configured() const { return config_index_; }
  /// Adopts the latest configuration of `raft`.
  void adopt_configuration(const raft::Raft& raft);
  /// Returns the effective configuration for the entry at `index`, whose payload is `logged`.
  /// Entries restored from a backup map to the initial members.
  [[nodiscard]] raft::Configuration effective_configuration(LogIndex index,
                                                            raft::Configuration logged) const;
  /// Must be called when a configuration entry is applied.
  void on_applied(const Context& context, LogIndex index, Term term);
  /// The peers that may hold copies of this node's data. Available even if the log is unreadable.
  [[nodiscard]] std::vector<NodeId> repair_peers() const;
  /// Returns the configuration that results from `changes`, or an error message for the client.
  /// REQUIRES: members() is not a joint configuration.
  [[nodiscard]] std::expected<raft::Configuration, std::string> configuration_after_changes(
      Bytes changes) const;
  /// Whether `member` is a valid leadership transfer target.
  [[nodiscard]] bool is_transfer_candidate(const Context& context, NodeId member) const;
  /// Returns the most up-to-date valid transfer target, or NodeId{} if there is none.
  [[nodiscard]] NodeId successor(const Context& context,
                                 std::span<const NodeId> excluded = {}) const;
  /// Whether the leader is disconnected from `member` or has not heard from it for a few
  /// heartbeats.
  [[nodiscard]] static bool is_unreachable(const Context& context, NodeId member);

  // ---- Directories (handshake.cpp) -------------------------------------------------------

  void open(const Context& context, const Booted& input);
  /// Returns whether the directory ids that open() loaded are known to be durable. If not, starts
  /// making them so.
  bool ensure_directory_ids_durable(const Context& context) {
    return ids_writer_.confirm(context.out());
  }
  /// Sends the handshake to all peers, and sets deadline() for the next resend.
  void wait_for_cluster(const Context& context);
  /// When to resend the handshake. REQUIRES: the node is in the waiting phase.
  [[nodiscard]] Instant deadline() const { return resend_handshake_at_; }
  void send_handshake_to_all(const Context& context);
  void on_peer_up(const Context& context, NodeId peer);
  void on_peer_down(NodeId peer);
  /// Processes a handshake. `asks` is true if the sender wants a reply. Returns false if this
  /// node's directory has been replaced; the caller must then discard its id.
  [[nodiscard]] bool on_directory_handshake(const Context& context,
                                            const PeerHandshake& peer_message, bool asks);
  /// Returns true, and requests a handshake, if `frame` must be dropped because its sender has not
  /// sent a handshake yet.
  [[nodiscard]] bool awaits_handshake(const Context& context, const wire::Frame& frame);
  /// Whether a majority rejects this node's directory id.
  [[nodiscard]] bool is_refused() const {
    return members_.holds_for_majority([&](NodeId it) { return directories_.is_refused_by(it); });
  }
  /// If `reply` suggests that the follower has lost acknowledged entries, sends it its match index
  /// so that it can detect a rollback.
  void probe_for_rollback(const Context& context, NodeId from,
                          const raft::AppendEntriesReply& reply) const;
  /// Whether `peer_message` proves that this node's directory was rolled back to a stale copy.
  [[nodiscard]] static bool proves_rollback(const Context& context,
                                            const wire::LastAcknowledged& peer_message);
  /// Whether the `member replace` in `command` is allowed: the member must have lost its disk and
  /// announced the given directory id. This keeps an operator from locking out a healthy member.
  [[nodiscard]] bool can_replace(const machine::AdminCommand& command) const;
  /// Starts persisting the directory ids if they have changed.
  void persist_directory_ids(const Context& context);
  /// Handles background disk completions up to `up_to`. Returns true if the ids became durable.
  bool on_done(const Context& context, u64 up_to);
  /// Whether background operation `sequence` is part of writing the ids.
  [[nodiscard]] bool owns(u64 sequence) const { return ids_writer_.owns(sequence); }

  // ---- Leases (leases.cpp) -----------------------------------------------------------------

  /// Raises the persisted lease duration after a leader has requested a lease of length
  /// `requested`.
  void raise_lease_duration(const Context& context, Duration requested);
  /// Tells `raft` whether it may use leases, and the longest lease that it may grant.
  void allow_leases(const Context& context, raft::Raft& raft);

  // ---- Versions (upgrades.cpp) ---------------------------------------------------------------

  /// Whether a committed entry has activated protocol version `version` or a later one.
  [[nodiscard]] bool is_version_active(const raft::Raft& raft, u16 version) const {
    return versions_.in_use(raft.commit_index()) >= version;
  }
  /// Whether a snapshot may be taken at `applied`. This release cannot write the snapshots of
  /// versions before `kFullStateMinVersion`, so an old log is first upgraded.
  [[nodiscard]] bool can_compact(const Options& options, LogIndex applied) const {
    return options.compacts && versions_.in_use(applied) >= machine::kFullStateMinVersion;
  }
  /// Must be called for every entry appended to the store.
  void track_appended_entry(bitcask::Store& store, LogIndex index, raft::EntryKind kind);
  /// Records the sender's protocol version. Must be called for every frame.
  void record_peer_version(const Context& context, NodeId member, u16 version);
  /// On the leader, a newer protocol version that all members support. 0 if there is none.
  [[nodiscard]] u16 version_to_activate(const Context& context) const;
  /// Whether to process a message from `from`. Replies with an error to a write forwarded by a
  /// member whose version is too old.
  [[nodiscard]] bool accepts_message_from(const Context& context, NodeId from,
                                          const wire::Body& body) const;
  /// Validates an operator's request to activate protocol version `own_version` without waiting for
  /// some members. Returns an error message if the request is invalid.
  [[nodiscard]] std::optional<std::string> validate_forced_upgrade(
      u16 own_version, const machine::AdminCommand& admin_command) const;
  /// Returns the error message for a command that needs a protocol version that is not yet active.
  [[nodiscard]] std::string unsupported_command_error(
      NodeId leader, const machine::CommandInfo& command_info) const;

  /// REQUIRES: the node is running.
  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(directories_.begun());
    SNOWFLK_ASSERT(!directories_.state_has_diverged());
    SNOWFLK_ASSERT(config_index_ == context.raft->configuration_index());
  }

 private:
  void send_handshake(const Context& context, NodeId to);

  NodeId self_;
  raft::Configuration initial_members_;
  raft::Configuration members_;
  LogIndex config_index_;
  MemberDirectories directories_;
  Versions versions_;
  TypeVersions type_versions_;
  bitcask::DirectoryIdsWriter ids_writer_;
  Instant resend_handshake_at_ = kNever;
  Instant next_handshake_request_at_ = kDistantPast;  // rate-limits requests for a peer's handshake
  std::vector<std::byte> handshake_buffer_;           // scratch buffer
  SNOWFLK_STATE(self_, initial_members_, members_, config_index_, directories_, versions_,
                type_versions_, ids_writer_, resend_handshake_at_, next_handshake_request_at_,
                SNOWFLK_NOT_STATE(handshake_buffer_));
};

}  // namespace snowflk::node
