// The checkers of the five safety properties in Figure 3 of the Raft paper.
#pragma once

#include <vector>

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// "Election Safety: at most one leader can be elected in a given term." (Raft paper, Figure 3)
///
/// Relies on BecameLeader events. Does not verify that the leader had a quorum; Refinement does.
class ElectionSafety {
 public:
  ElectionSafety() = default;
  /// If `allows_reelection_in_term` is set, the same node may be elected twice in one term. Figure
  /// 3 allows that, although core/raft never does it.
  explicit ElectionSafety(bool allows_reelection_in_term)
      : allows_reelection_in_term_(allows_reelection_in_term) {}

  Finding observe(const StepView& view);

 private:
  struct ElectionRecord {
    NodeId node;
    Instant at;
  };
  bool allows_reelection_in_term_ = false;
  FlatMap<Term, ElectionRecord> leaders_;
};

/// "Leader Append-Only: a leader never overwrites or deletes entries in its log; it only appends
/// new entries." (Raft paper, Figure 3)
///
/// Watches truncation events and the last entry. Does not compare earlier entries or payloads.
class LeaderAppendOnly {
 public:
  Finding observe(const StepView& view);

 private:
  /// A leader's term and last log entry after its previous step.
  struct LeaderLogEnd {
    Term term;
    LogIndex last_index;
    Term last_term;
  };
  Finding check_log(const StepView& view, const LeaderLogEnd& previous_end) const;

  FlatMap<NodeId, LeaderLogEnd> leader_log_ends_;
};

/// "Log Matching: if two logs contain an entry with the same index and term, then the logs are
/// identical in all entries up through the given index." (Figure 3)
///
/// Checked on append: all nodes that have an entry with this index and term must agree on the
/// previous entry's term. By induction all earlier entries match too, so the cost is constant per
/// appended entry. Payloads are not compared until an entry is applied.
class LogMatching {
 public:
  Finding observe(const StepView& view);

 private:
  /// The attributes of an (index, term) entry on which all nodes must agree.
  struct EntryRecord {
    Term term;
    Term previous_term;
    u64 payload_hash = 0;  // valid only if `applied`
    NodeId node;           // first node seen with this entry
    u32 size = 0;
    raft::EntryKind kind = raft::EntryKind::none;
    bool applied = false;
    u32 next = 0;  // next record with the same index and another term, or 0
  };
  Finding check_appended_range(const StepView& view, LogIndex first, LogIndex last);
  Finding check_entry(const StepView& view, LogIndex index);
  Finding check_applied(const StepView& view, const node::Applied& applied);
  /// Returns the record for (index, term), adding one with `node` unset if there is none.
  EntryRecord& find_or_add_record(LogIndex index, Term term);

  std::vector<u32> first_record_by_index_;  // position in `entry_records_`, or 0 if none
  std::vector<EntryRecord> entry_records_{EntryRecord{}};
};

/// "Leader Completeness: if a log entry is committed in a given term, then that entry will be
/// present in the logs of the leaders for all higher-numbered terms." (Figure 3)
///
/// Checks only the last entry committed in each earlier term; Log Matching implies the rest.
/// Delayed votes can elect a leader for an old term, and that leader is not required to have
/// entries committed in later terms.
class LeaderCompleteness {
 public:
  Finding observe(const StepView& view);

 private:
  struct LastCommit {
    LogIndex index;
    Term term;  // the entry's own term
    NodeId leader;
  };
  void on_commit_advanced(const StepView& view, LogIndex commit_index);
  [[nodiscard]] Finding check_new_leader(const StepView& view, Term term) const;

  FlatMap<NodeId, Term> leader_terms_;
  FlatMap<Term, LastCommit> last_committed_;  // keyed by the committing leader's term
};

/// "State Machine Safety: if a server has applied a log entry at a given index to its state
/// machine, no other server will ever apply a different log entry for the same index." (Figure 3)
///
/// This must hold across restarts too, when a server reapplies its log. Also checks the supporting
/// invariants: the commit index never decreases, entries are applied in order and only once
/// committed, and each committed index has one entry. Does not verify the resulting state or the
/// contents of snapshots.
class StateMachineSafety {
 public:
  Finding observe(const StepView& view);

 private:
  struct Entry {
    Term term;  // 0 if unknown
    u64 payload_hash = 0;
    NodeId committed_by;
    NodeId applied_by;  // NodeId{} if not yet applied
  };
  /// A node's commit and apply progress since its last restart.
  struct Progress {
    LogIndex commit_index;
    LogIndex applied_index;
  };
  Finding on_started(const StepView& view, const node::Started& started);
  Finding on_restored(const StepView& view, LogIndex index);
  Finding on_committed(const StepView& view, LogIndex commit_index);
  Finding on_applied(const StepView& view, const node::Applied& applied);
  Finding on_truncated(const StepView& view, LogIndex from) const;
  Entry& entry_at(LogIndex index);

  std::vector<Entry> entries_;  // indexed by log index
  FlatMap<NodeId, Progress> progress_;
};

}  // namespace snowflk::sim
