// A node: the replicated store as one function, step(now, input, effects).
//
// It is a copyable value: it has no reference to a driver, and no callback. Its parts are in
// parts.hpp, so that a change of one of them compiles few files again.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"
#include "core/node/api/boundary.hpp"
#include "core/node/api/phase.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {

class Comparison;
class Laggards;
class MemberDirectories;
class Parts;
class SnapshotSender;
class TypeVersions;
class Versions;

class Node {
 public:
  /// REQUIRES: !invalid(options). The first step's input is Booted.
  explicit Node(const Options& options);
  Node(const Node& other);
  Node& operator=(const Node& other);
  Node(Node&& other) noexcept;
  Node& operator=(Node&& other) noexcept;
  ~Node();

  /// Clears `effects`, then does what `input` leads to. REQUIRES: phase() is not stopped; `now`
  /// does not go back.
  void step(const Now& now, const Input& input, Effects& effects);

  // The rest is for reports, stories and checks.
  [[nodiscard]] Phase phase() const;
  [[nodiscard]] const Options& options() const;
  /// Null unless the node is running.
  [[nodiscard]] const raft::Raft* raft() const;
  [[nodiscard]] const bitcask::Store& store() const;
  [[nodiscard]] const machine::Replica& replica() const;
  [[nodiscard]] LogIndex applied_index() const { return replica().applied(); }
  [[nodiscard]] LogIndex durable_index() const { return store().durable_index(); }
  [[nodiscard]] u64 state_digest() const { return replica().digest(); }
  [[nodiscard]] Incarnation incarnation() const;
  /// The latest configuration in its log, as of the last time that it ran.
  [[nodiscard]] const raft::Configuration& members() const;
  [[nodiscard]] const MemberDirectories& directories() const;
  /// Whether a majority knows another directory for this node.
  [[nodiscard]] bool is_refused() const;
  [[nodiscard]] const Versions& versions() const;
  [[nodiscard]] const TypeVersions& type_versions() const;
  [[nodiscard]] const Comparison& comparison() const;
  [[nodiscard]] const SnapshotSender& snapshot_sender() const;
  [[nodiscard]] const Laggards& laggards() const;

  /// How many requests of clients and peers it has accepted and not answered.
  [[nodiscard]] std::size_t unanswered() const;
  /// How many of those are in its log.
  [[nodiscard]] std::size_t proposed() const;

  /// Whether it runs, and all members can open a directory with a snapshot.
  [[nodiscard]] bool can_compact() const;
  /// Whether a snapshot or a merge is under way, or still to come after a Compact.
  [[nodiscard]] bool is_compacting() const;
  [[nodiscard]] bool was_told_to_merge() const;
  [[nodiscard]] bool is_snapshotting() const;
  [[nodiscard]] bool is_merging() const;
  /// Whether it sends, receives or installs a snapshot.
  [[nodiscard]] bool is_installing() const;
  /// A sentence; empty unless it refuses to send or to install a snapshot.
  [[nodiscard]] const std::string& refused_install() const;

  /// Whether its disk has no room but that of the reserve.
  [[nodiscard]] bool is_full() const;
  /// Whether its disk is full, or would soon be with what it keeps for followers.
  [[nodiscard]] bool is_short_of_room() const;
  /// The files of its directory; valid until the next step.
  [[nodiscard]] std::span<const bitcask::FoundFile> files() const;
  [[nodiscard]] u64 file_bytes() const;
  /// Whether all its disk operations have ended.
  [[nodiscard]] bool disk_is_settled() const;

  /// A sentence; empty unless it is refusing.
  [[nodiscard]] std::string_view refusing_reason() const;
  /// Whether it refuses, and tries to repair the damage.
  [[nodiscard]] bool is_repairing() const;
  /// How often the scrub has read all data since the node last started.
  [[nodiscard]] u64 scrubs() const;
  /// How many expired keys it has erased since it started.
  [[nodiscard]] u64 reaped() const;
  /// Whether it reads its directory. SNOWFLK_STATE does not list all that it knows then.
  [[nodiscard]] bool is_recovering() const {
    return phase() == Phase::booting || store().is_surveying();
  }
  /// Its whole state, for those that hash, print or save it.
  [[nodiscard]] const Parts& parts() const { return *parts_; }

 private:
  std::unique_ptr<Parts> parts_;
};

}  // namespace snowflk::node
