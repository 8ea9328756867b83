// The search for a linearization: Wing and Gong's backtracking algorithm, with Lowe's memoization
// of visited configurations.
//
// J. M. Wing, C. Gong, "Testing and verifying concurrent objects", JPDC 17 (1993); G. Lowe,
// "Testing for linearizability", CCPE 29 (2017). An operation is a candidate to come next if it was
// invoked before the earliest return among the remaining operations. The search takes (linearizes)
// a candidate that the model allows and removes it from the list. If there is none, it backtracks.
//
// This implementation differs in two ways:
// - A configuration (the linearized operations and the model state) is memoized as an incrementally
//   updated 128-bit fingerprint rather than a bitset. Memory is bounded, and the cost of a step
//   does not grow with the history. An evicted configuration is merely searched again; a wrong
//   verdict would need a 128-bit collision.
// - An operation of unknown outcome may have taken effect almost anywhere, or never, so each one
//   doubles the search space. Bounded passes first place them only where they affect a candidate
//   (linear_search_optional.cpp), which finds nearly every linearization in a few steps per
//   operation. Only the final, unbounded pass can prove that none exists.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/describe.hpp"
#include "sim/checkers/history/index_set.hpp"
#include "sim/checkers/history/key_state.hpp"
#include "sim/checkers/history/linear_problem.hpp"
#include "sim/checkers/history/register_hints.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(Linearizability, linearizable, not_linearizable, undecided);

struct LinearSearchResult {
  Linearizability linearizability = Linearizability::undecided;
  u64 steps = 0;        // operations tried by the last pass
  u64 total_steps = 0;  // operations tried by all passes
  /// The return event that no partial linearization got past. Every prefix of the history that ends
  /// before it is linearizable.
  u64 blocked_at_event = 0;
};

/// The best partial linearization found: it passes the most returns and, among those, is the
/// longest.
struct PartialLinearization {
  Linearizability linearizability = Linearizability::undecided;  // verdict for the whole partition
  std::vector<u32> order;                                        // indexes into `op_indexes`
  u64 blocked_at_event = 0;        // first return that it does not pass; kNoEvent if complete
  u32 remaining = UINT32_MAX;      // number of required operations not in `order`
  bool is_proven_longest = false;  // no partial linearization gets further
};

/// Runs successive searches, reusing its buffers.
class LinearSearch {
 public:
  /// `memo_slots_max`: how many configurations can be remembered, a power of two, 16 bytes each.
  LinearSearch(LinearProblem& problem, u64 memo_slots_max);

  /// Searches for a linearization of `op_indexes` (given in invocation order), treating each as
  /// `participations` says. The result is undecided if the unbounded pass reaches `steps_max`
  /// steps. Up to four bounded passes precede it, each with an eighth of that budget.
  LinearSearchResult run(std::span<const u32> op_indexes,
                         std::span<const Participation> participations, u64 steps_max);
  /// Like run(), but returns the best partial linearization. A pass also stops after `stall_limit`
  /// steps without progress.
  PartialLinearization best_partial_order(std::span<const u32> op_indexes,
                                          std::span<const Participation> participations,
                                          u64 steps_max, u64 stall_limit);

 private:
  static constexpr u32 kNone = UINT32_MAX;
  static constexpr u32 kHead = 0;
  // Candidate operations are tried in these rounds, in this order.
  static constexpr u32 kRoundReads = 0;  // operations that never write
  /// Mostly writes for which all reads of the written value have already been invoked.
  static constexpr u32 kRoundWritesWithReadyReads = 1;
  static constexpr u32 kRoundUrgentWrite = 2;  // the write that most_urgent_call() picks
  static constexpr u32 kRoundOthers = 3;       // all other candidates

  /// A call or a return of a required operation, in a doubly linked list in the order of events.
  struct Entry {
    u64 event = 0;
    u32 op_index = 0;  // index into `op_indexes_`
    u32 next = 0;
    u32 previous = 0;
    bool is_call = false;
  };
  struct Fingerprint {
    u64 high = 0;
    u64 low = 0;
    void toggle(u64 a, u64 b);
    friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
  };
  struct Configuration {
    Fingerprint key_values_hash;
    Fingerprint linearized;  // the linearized operations, salted with the pass number
  };
  struct StackFrame {
    u32 op_index = 0;
    u32 undo_size = 0;                   // size of the undo log `undo_log_` before this operation
    u32 optional = kNone;                // index into `optional_ops_`, or kNone
    u32 round = 0;                       // for a required operation, the round that chose it
    u64 previous_latest_invocation = 0;  // previous value of `latest_invocation_`
    /// The number of consecutive optional operations, ending here, that affect no candidate.
    u32 no_effect_streak = 0;
    Configuration before;  // the configuration before this operation
  };
  /// A cursor over the candidates for the next operation. They are tried in rounds: first
  /// operations that never write, then writes, the most promising first.
  struct CandidateCursor {
    u32 round = 0;
    u32 entry = kHead;
  };
  /// A candidate operation, and its effect if it were linearized next.
  struct CandidateEffect {
    u32 op_index = 0;
    bool model_allows = false;
    u64 result = 0;  // a hash of the changes that it would make
  };
  struct KeyValueChange {
    u32 key_index = 0;
    KeyState before = kAbsent;
    KeyState after = kAbsent;
  };
  /// The cached effect of a single-key operation on one value of its key.
  struct Effect {
    u32 operation = kNone;  // index into LinearProblem::operations
    KeyState before = kAbsent;
    KeyState after = kAbsent;
    bool reply_matched = false;  // the model's reply matched the recorded one
  };
  /// The cached effect of a multi-key operation, keyed by the fingerprint of all values.
  struct MultiKeyEffect {
    u32 operation = kNone;
    bool reply_matched = false;
    Fingerprint before;
    u64 steps = 0;
    std::vector<KeyValueChange> changes;
  };
  static constexpr u64 kEffectSlots = 4096;
  static constexpr u64 kInitialMemoSlots = 1024;
  /// State that best_partial_order() keeps across passes.
  struct BestOrderTracker {
    PartialLinearization best;
    u64 stall_limit = 0;
    u64 last_progress_step = 0;     // the step at which this pass last made progress
    std::size_t common_prefix = 0;  // length of the common prefix of `stack_` and `best.order`
    bool restricts_hint_pruning = false;  // hints may prune only branches that cannot beat `best`
  };
  friend struct SearchState;
  friend class SearchKeyspace;
  static constexpr u32 kUnboundedPass = UINT32_MAX;
  static constexpr u64 kBoundedPassDivisor = 8;

  [[nodiscard]] bool needs_bounded_passes() const;
  [[nodiscard]] bool excludes_repeatable(const LinearOperation& op) const;
  void run_pass(u64 steps_max, LinearSearchResult& search_result);
  bool record_progress(u64 earliest_return, u64 furthest_return_so_far);
  [[nodiscard]] bool is_dead_end(ValueId overwritten) const;
  void set_up(std::span<const u32> op_indexes, std::span<const Participation> participations);
  void append_entry(u64 event, u32 op_index, bool is_call);
  void merge_events();
  void drop_unread_writes();
  void drop_redundant_repeatables();
  void link_identical_ops();
  void toggle_optional(u32 position);
  void unlink_operation(u32 op_index);
  void relink_operation(u32 op_index);
  [[nodiscard]] bool model_allows(u32 op_index);
  bool apply_multi_key(u32 op_index);
  bool apply_and_check_reply(const LinearOperation& op);
  bool append_and_check_reply(const LinearOperation& op);
  void expire_if_due(u32 key_index);
  void record_watch_tokens(const LinearOperation& op);
  [[nodiscard]] bool sees_overdue_key(const LinearOperation& op) const;
  void write(u32 key_index, ValueId value, i64 deadline = 0);
  void assign(u32 key_index, KeyState state);
  void undo_to(std::size_t count, const Configuration& configuration);
  [[nodiscard]] bool mark_visited();
  bool memo_insert(Fingerprint configuration);
  [[nodiscard]] u32 first_return() const;
  [[nodiscard]] u32 most_urgent_call(u32 earliest_return) const;
  [[nodiscard]] u32 candidate_round_of(u32 entry, u32 due, u32 earliest_return) const;
  [[nodiscard]] CandidateCursor first_candidate() const {
    return CandidateCursor{.round = 0, .entry = entries_[kHead].next};
  }
  bool try_linearize(u32 op_index, u32 round, u32 optional);
  bool try_next_required(CandidateCursor& cursor, u32 earliest_return);
  bool try_next_optional(u32 from, u32 earliest_return);
  [[nodiscard]] CandidateEffect preview_effect(u32 op_index);
  void preview_candidates(u32 earliest_return);
  [[nodiscard]] bool affects_candidate();
  [[nodiscard]] bool shares_key_with_candidate(u32 op_index) const;
  [[nodiscard]] bool is_within_pass_bound();
  StackFrame undo_last();
  bool backtrack(CandidateCursor& cursor, u32& optional);
  void clean_up();
  [[nodiscard]] const LinearOperation& operation(u32 op_index) const {
    return problem_.operations[op_indexes_[op_index]];
  }
  [[nodiscard]] const Operation& recorded(const LinearOperation& op) const {
    return problem_.history->operation(op.id);
  }

  LinearProblem& problem_;
  std::span<const u32> op_indexes_;
  std::vector<Participation> participations_;
  std::vector<Entry> entries_;       // entry 0 is the list head; then all calls and returns
  std::vector<u32> call_entries_;    // index in `entries_` of each operation's call
  std::vector<u32> return_entries_;  // index in `entries_` of each operation's return
  std::vector<u32> optional_ops_;    // operations that may be omitted, in invocation order
  /// Parallel to `optional_ops_`: the next operation with an identical command.
  std::vector<u32> next_identical_;
  /// Indexes into `optional_ops_`: of each group of identical commands, the first unused one.
  IndexSet available_optional_;
  std::vector<u64> repeatable_returns_;  // return events of the repeatable operations, ascending
  std::vector<u64> latest_return_;  // parallel to `optional_ops_`: running maximum of return events
  /// The effect that each candidate would have before an optional operation is linearized.
  std::vector<CandidateEffect> candidates_;
  std::vector<StackFrame> stack_;
  std::vector<KeyValueChange> undo_log_;
  std::vector<KeyState> key_states_;
  KeyMetadataTable metadata_;
  std::vector<bool> marked_keys_;    // scratch for `drop_unread_writes()`; all false between runs
  std::vector<bool> marked_values_;  // scratch, like `marked_keys_`
  /// Per key: equals `candidate_epoch_` if a candidate uses the key.
  std::vector<u64> candidate_key_epochs_;
  u64 candidate_epoch_ = 0;
  bool candidate_uses_all_keys_ = false;  // some candidate uses all keys
  RegisterHints register_hints_;
  std::optional<BestOrderTracker> best_order_tracker_;
  u64 memo_slots_max_;
  u64 memoized_count_ = 0;  // configurations that this search has put into memo_
  std::vector<Fingerprint> memo_;
  std::vector<Effect> effect_cache_;  // direct-mapped cache, keyed by operation and value
  /// A direct-mapped cache, allocated only in long searches.
  std::vector<MultiKeyEffect> multi_key_effect_cache_;
  std::string reply_;
  Configuration configuration_;
  u64 live_key_count_ = 0;     // number of keys that exist
  u64 latest_invocation_ = 0;  // latest invocation among the linearized required operations
  u64 pass_number_ = 0;
  u64 steps_ = 0;
  /// The limit on `StackFrame::no_effect_streak`, or `kUnboundedPass` in the unbounded pass.
  u32 no_effect_streak_max_ = kUnboundedPass;
  u32 required_ops_left_ = 0;  // required operations not yet linearized
};

}  // namespace snowflk::sim
