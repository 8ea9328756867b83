// Who takes part in the cluster: by which configuration, with which directory
// (member_directories.hpp), and in which version (versions.hpp, type_versions.hpp).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/type_versions.hpp"
#include "core/node/membership/versions.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// A copyable value.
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

  /// The index of the entry that members() come from; 0: they are the founders.
  [[nodiscard]] LogIndex configured() const { return configured_; }
  /// Takes the latest configuration of `raft`.
  void take_configuration(const raft::Raft& raft);
  /// What the entry at `index` means, if its payload is `named`.
  [[nodiscard]] raft::Configuration meant_by(LogIndex index, raft::Configuration named) const;
  /// To be called when an entry with a configuration is applied.
  void on_applied(const Context& context, LogIndex index, Term term);
  /// The other nodes that may have copies of this node's data. It is also known while the log
  /// cannot be read.
  [[nodiscard]] std::vector<NodeId> others() const;
  /// The configuration that an operator wants; or why it cannot be, as an error for the client.
  /// REQUIRES: members() are not joint.
  [[nodiscard]] std::expected<raft::Configuration, std::string> plan(Bytes changes) const;
  /// Whether `member` can take over from this leader.
  [[nodiscard]] bool can_take_over(const Context& context, NodeId member) const;
  /// The best of those; nobody if there is none.
  [[nodiscard]] NodeId successor(const Context& context) const;
  /// Whether this leader has lost its link to `member`, or has not heard it for a few heartbeats.
  [[nodiscard]] static bool is_gone(const Context& context, NodeId member);

  // ---- Directories (introductions.cpp) -------------------------------------------------------

  void open(const Options& options, const Booted& input);
  /// Whether the ids that open() has found are durable.
  bool confirm_ids(const Context& context) { return ids_writer_.confirm(context.out()); }
  /// Introduces the node to all, and again at each deadline().
  void wait_for_cluster(const Context& context);
  /// REQUIRES: the node waits.
  [[nodiscard]] Instant deadline() const { return introduce_at_; }
  void introduce_to_all(const Context& context);
  void on_peer_up(const Context& context, NodeId peer);
  void on_peer_down(NodeId peer);
  /// What `frame` says of the directories; nothing if it is no such frame, or one that this node
  /// does not need.
  [[nodiscard]] std::optional<Introduced> introduced_by(const Context& context,
                                                        const wire::Frame& frame) const;
  /// False: another directory has replaced this node's, and the caller must give it up. `asks`: the
  /// sender wants an answer.
  [[nodiscard]] bool on_introduction(const Context& context, const Introduced& said, bool asks);
  /// Whether the sender of `frame` has to name its directory first. If so, it is asked for that.
  [[nodiscard]] bool awaits_introduction(const Context& context, const wire::Frame& frame);
  /// Whether a majority knows another directory for this node.
  [[nodiscard]] bool is_refused() const {
    return members_.holds_for_majority([&](NodeId it) { return directories_.is_refused_by(it); });
  }
  /// Reminds a follower of what it has acknowledged, if `reply` suggests that it lacks that.
  void doubt_refusal(const Context& context, NodeId from,
                     const raft::AppendEntriesReply& reply) const;
  /// Whether `said` proves that this node's directory is an older copy.
  [[nodiscard]] static bool is_older_copy(const Context& context, const wire::Acknowledged& said);
  /// Whether `command` names the directory that a refused member shows. So no operator can shut out
  /// a member that counts.
  [[nodiscard]] bool can_replace(const machine::AdminCommand& command) const;
  /// Begins to write what has changed.
  void store_ids(const Context& context);
  /// The background lane is done up to `up_to`. Returns whether that has made the ids durable.
  bool on_done(const Context& context, u64 up_to);
  /// Whether this operation of the background lane writes the ids.
  [[nodiscard]] bool owns(u64 sequence) const { return ids_writer_.owns(sequence); }

  // ---- Leases (promises.cpp) -----------------------------------------------------------------

  /// A leader wants a promise for so long.
  void want_promise(const Context& context, Duration asked);
  /// Tells `raft` whether it may use leases, and which promises are stored.
  void allow_leases(const Context& context, raft::Raft& raft);

  // ---- Versions (upgrades.cpp) ---------------------------------------------------------------

  /// Whether the committed log has begun `version`.
  [[nodiscard]] bool uses(const raft::Raft& raft, u16 version) const {
    return versions_.in_use(raft.commit_index()) >= version;
  }
  /// Whether the node takes snapshots, and all members can open a directory with one.
  [[nodiscard]] bool can_compact(const Options& options, const raft::Raft& raft) const {
    return options.compacts && uses(raft, wire::kSinceOf<wire::InstallSnapshot>);
  }
  /// To be called for each entry that the node stores.
  void note_entry(bitcask::Store& store, LogIndex index, raft::EntryKind kind);
  /// To be called for each frame.
  void note_version(const Context& context, NodeId member, u16 version);
  /// The newer version in which this leader has heard all members; 0: there is none.
  [[nodiscard]] u16 version_to_begin(const Context& context) const;
  /// Whether the node acts on a frame of `from`. It refuses the write of a member that is too old.
  [[nodiscard]] bool takes_from(const Context& context, NodeId from, const wire::Body& body) const;
  /// An operator wants the cluster to use version `own` without some members. Returns why that is
  /// refused; nothing if it is not.
  [[nodiscard]] std::optional<std::string> why_not_given_up(
      u16 own, const machine::AdminCommand& order) const;
  /// Why a command of a newer version cannot be written yet.
  [[nodiscard]] std::string why_too_new(NodeId leader, const machine::CommandInfo& judged) const;

  /// REQUIRES of the invariants of each owner: the node is running.
  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(directories_.begun());
    SNOWFLK_ASSERT(!directories_.differs());
    SNOWFLK_ASSERT(configured_ == context.raft->configuration_index());
  }

 private:
  void introduce(const Context& context, NodeId to);

  NodeId self_;
  raft::Configuration founders_;
  raft::Configuration members_;
  LogIndex configured_;
  MemberDirectories directories_;
  Versions versions_;
  TypeVersions type_versions_;
  bitcask::IdsWriter ids_writer_;
  Instant introduce_at_ = kNever;
  Instant ask_at_ = kLongAgo;  // the earliest time to ask a peer again for its introduction
  std::vector<std::byte> introduction_;  // reused
  SNOWFLK_STATE(self_, founders_, members_, configured_, directories_, versions_, type_versions_,
                ids_writer_, introduce_at_, ask_at_, SNOWFLK_NOT_STATE(introduction_));
};

}  // namespace snowflk::node
