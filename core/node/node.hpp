// One replica of the store, as a deterministic sans-IO state machine: step(now, input, effects).
//
// A node combines Raft, the Bitcask store and a replicated state machine. It performs no I/O, reads
// no clock, starts no thread and has no entropy of its own. A driver supplies inputs and executes
// the effects (api/boundary.hpp), so the simulator tests the same code that the server runs. A node
// holds no callback or reference to its driver, so the simulator can copy it at any step.
//
// Invariants:
// - A message that depends on persistent state is sent only after that state is durable.
// - An entry is applied only when it is both committed and durable on this node.
// - Raft exists only in the running phase. In other phases the node neither votes nor leads.
// - The work per step is bounded. If more is ready, the node requests an immediate wake-up.
//
// A node is not thread-safe. The implementation is in parts.hpp (pimpl), to limit recompilation.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/bitcask/store/store.hpp"
#include "core/io/boundary.hpp"
#include "core/io/phase.hpp"
#include "core/machine/replica.hpp"
#include "core/node/api/options.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {

class Comparison;
class LaggingFollowers;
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

  /// Processes `input` and overwrites `effects` with the result. Fatal errors are reported as a
  /// `Halt`.
  /// REQUIRES: phase() is not stopped; `now.monotonic` never decreases.
  void step(const Now& now, const Input& input, Effects& effects);

  // Read-only accessors for status reports, traces and checkers.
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
  /// The latest configuration in the log, as of when Raft last ran.
  [[nodiscard]] const raft::Configuration& members() const;
  [[nodiscard]] const MemberDirectories& directories() const;
  /// Whether a majority rejects this node's directory id.
  [[nodiscard]] bool is_refused() const;
  [[nodiscard]] const Versions& versions() const;
  [[nodiscard]] const TypeVersions& type_versions() const;
  [[nodiscard]] const Comparison& comparison() const;
  [[nodiscard]] const SnapshotSender& snapshot_sender() const;
  [[nodiscard]] const LaggingFollowers& lagging_followers() const;

  /// Number of pending requests from clients and peers.
  [[nodiscard]] std::size_t pending_request_count() const;
  /// Number of pending requests that have been appended to the log.
  [[nodiscard]] std::size_t proposed_request_count() const;
  /// Number of pending reads that wait for the disk.
  [[nodiscard]] std::size_t fetching_read_count() const;

  /// Whether the node is running and all members support snapshots.
  [[nodiscard]] bool can_compact() const;
  /// Whether a snapshot or merge is in progress, or pending after a `Compact` input.
  [[nodiscard]] bool is_compacting() const;
  [[nodiscard]] bool manual_compaction_pending() const;
  [[nodiscard]] bool is_snapshotting() const;
  [[nodiscard]] bool is_merging() const;
  /// Whether the node is sending, receiving or installing a snapshot.
  [[nodiscard]] bool is_installing() const;
  /// Why the node refuses to send or install a snapshot. Empty if it does not.
  [[nodiscard]] const std::string& snapshot_refusal_reason() const;

  /// Whether the disk is full, except for the emergency space that the node had set aside.
  [[nodiscard]] bool is_full() const;
  /// Whether the disk is full, or nearly full given the files retained for followers.
  [[nodiscard]] bool is_low_on_space() const;
  /// The files in the data directory. Valid until the next step.
  [[nodiscard]] std::span<const bitcask::FoundFile> files() const;
  [[nodiscard]] u64 file_bytes() const;
  /// Whether all issued disk operations have completed.
  [[nodiscard]] bool disk_is_idle() const;

  /// Why the node is out of service. Empty unless the phase is `refusing`.
  [[nodiscard]] std::string_view refusing_reason() const;
  /// Whether the node is out of service and trying to repair corruption.
  [[nodiscard]] bool is_repairing() const;
  /// Number of full scrub passes since the node last started.
  [[nodiscard]] u64 scrub_pass_count() const;
  /// Number of expired keys erased since the node started.
  [[nodiscard]] u64 reaped_key_count() const;
  /// Whether the node is scanning its data directory. Its state cannot be saved meanwhile, because
  /// the SNOWFLK_STATE member lists omit the scan.
  [[nodiscard]] bool is_recovering() const {
    return phase() == Phase::booting || store().is_scanning_damage();
  }
  /// The complete internal state, for hashing, printing and saving.
  [[nodiscard]] const Parts& parts() const { return *parts_; }

 private:
  std::unique_ptr<Parts> parts_;
};

}  // namespace snowflk::node
