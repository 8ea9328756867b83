// The state of a node that replicates a log, as reports, fault injection and checkers see it.
#pragma once

#include <optional>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/io/disk.hpp"
#include "core/raft/raft.hpp"
#include "sim/base/cloned.hpp"
#include "sim/base/forged_messages.hpp"

namespace snowflk {
class AnyMachine;
}

namespace snowflk::sim {

class Disk;
struct StepView;
struct WorldOptions;

/// `log` is valid until the node's next step.
struct RaftView {
  raft::Role role = raft::Role::follower;
  Term term;
  NodeId vote;
  NodeId leader;  // unset if unknown
  LogIndex commit;
  const raft::Log* log = nullptr;  // never null
};

/// Returns nullopt if `raft` is null.
inline std::optional<RaftView> view_of(const raft::Raft* raft) {
  if (raft == nullptr) return std::nullopt;
  return RaftView{.role = raft->role(),
                  .term = raft->hard_state().current_term,
                  .vote = raft->hard_state().voted_for,
                  .leader = raft->leader(),
                  .commit = raft->commit_index(),
                  .log = &raft->log()};
}

struct FileLocation {
  bitcask::FileId file;
  u64 offset = 0;
};

/// What decides the effect of a log entry, besides its command.
struct EntryContext {
  WallTime time;    // assigned by the leader
  u16 version = 0;  // the protocol version in effect
  const NodeBounds* bounds = nullptr;
};

/// The defaults describe a node without a log.
class ReplicaState : public Polymorphic {
 public:
  /// Null unless the node is currently running the built-in Raft.
  [[nodiscard]] virtual const raft::Raft* raft() const { return nullptr; }
  /// Returns nullopt unless the node is currently running a Raft, built-in or user-supplied.
  [[nodiscard]] virtual std::optional<RaftView> view() const { return view_of(raft()); }
  [[nodiscard]] virtual LogIndex applied_index() const { return {}; }
  [[nodiscard]] virtual LogIndex durable_index() const { return {}; }
  [[nodiscard]] virtual u64 state_digest() const { return 0; }
  /// The node's user-defined state machine, or null if it has none.
  [[nodiscard]] virtual const AnyMachine* user_state_machine() const { return nullptr; }
  /// Whether the node was last started with an older version of the user-defined state machine.
  [[nodiscard]] virtual bool runs_older_state_machine(const WorldOptions& /*world*/) const {
    return false;
  }
  /// Returns nullopt if entries have no timestamps. REQUIRES: the entry is in the log.
  [[nodiscard]] virtual std::optional<EntryContext> context_of(LogIndex /*index*/) const {
    return std::nullopt;
  }
  /// Where the payload of an entry begins on the disk. REQUIRES: it is durable and not empty.
  [[nodiscard]] virtual std::optional<FileLocation> locate(LogIndex /*index*/) const {
    return std::nullopt;
  }
  [[nodiscard]] virtual bool has_stored_vote(const Disk& /*disk*/) const { return false; }
  /// Returns false if the node would discard this valid frame without processing it.
  [[nodiscard]] virtual bool accepts_frame(NodeId /*from*/) const { return true; }
  /// Forges a protocol-violating replacement for `sent`. Returns false if none is possible.
  virtual bool forge(ForgedMessage /*kind*/, NodeId /*from*/, Bytes /*sent*/,
                     std::vector<std::byte>& /*frame*/) const {
    return false;
  }
  /// Fills in the system-specific fields of the checkers' view.
  virtual void complete_view(StepView& /*view*/) const {}
};

}  // namespace snowflk::sim
