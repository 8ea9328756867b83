#include "sim/checkers/history/linear_search.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/hash.hpp"

namespace snowflk::sim {

LinearSearch::LinearSearch(LinearProblem& problem, u64 memo_slots_max)
    : problem_(problem),
      key_states_(problem.key_count, kAbsent),
      marked_keys_(problem.key_count),
      candidate_key_epochs_(problem.key_count),
      memo_slots_max_(memo_slots_max),
      memo_(std::min(kInitialMemoSlots, memo_slots_max)),
      effect_cache_(kEffectSlots) {
  SNOWFLK_ASSERT(std::has_single_bit(memo_slots_max));
  SNOWFLK_ASSERT(memo_slots_max >= 2);
}

void LinearSearch::Fingerprint::toggle(u64 a, u64 b) {
  const u64 mixed = mix64(a * 0x9e3779b97f4a7c15ULL + b + 0x632be59bd9b4e019ULL);
  high ^= mixed;
  low ^= mix64(mixed ^ (b * 0xd6e8feb86659fd93ULL) ^ a);
}

LinearSearchResult LinearSearch::run(std::span<const u32> op_indexes,
                                     std::span<const Participation> participations, u64 steps_max) {
  constexpr u32 kNoEffectStreakMax = 3;
  LinearSearchResult search_result;
  u32 no_effect_streak = 0;
  u64 total_steps = 0;
  while (true) {
    no_effect_streak_max_ = no_effect_streak;
    set_up(op_indexes, participations);
    if (!needs_bounded_passes()) no_effect_streak_max_ = kUnboundedPass;
    const bool is_bounded_pass = no_effect_streak_max_ != kUnboundedPass;
    run_pass(is_bounded_pass ? steps_max / kBoundedPassDivisor : steps_max, search_result);
    clean_up();
    total_steps += search_result.steps;
    search_result.total_steps = total_steps;
    if (!is_bounded_pass || search_result.linearizability == Linearizability::linearizable) {
      return search_result;
    }
    // A looser bound may help if no order was found, but not if the search ran out of steps.
    const bool skip_to_unbounded = search_result.linearizability == Linearizability::undecided ||
                                   no_effect_streak == kNoEffectStreakMax;
    no_effect_streak = skip_to_unbounded ? kUnboundedPass : no_effect_streak + 1;
  }
}

PartialLinearization LinearSearch::best_partial_order(std::span<const u32> op_indexes,
                                                      std::span<const Participation> participations,
                                                      u64 steps_max, u64 stall_limit) {
  BestOrderTracker& tracker =
      best_order_tracker_.emplace(BestOrderTracker{.best = {}, .stall_limit = stall_limit});
  Linearizability last = run(op_indexes, participations, steps_max).linearizability;
  tracker.best.linearizability = last;
  // The register hints prune at the write that makes a later read stale. Search again with less
  // pruning, to extend the partial linearization up to the read itself.
  if (last != Linearizability::linearizable && register_hints_.enabled()) {
    tracker.restricts_hint_pruning = true;
    last = run(op_indexes, participations, steps_max).linearizability;
  }
  PartialLinearization best = std::move(tracker.best);
  best_order_tracker_.reset();
  best.is_proven_longest = last != Linearizability::undecided;
  if (best.is_proven_longest) best.linearizability = last;
  return best;
}

/// Saves the current partial linearization if it is the best so far. `earliest_return` is the
/// earliest remaining return. Returns false if the search has gone too long without progress.
bool LinearSearch::record_progress(u64 earliest_return, u64 furthest_return_so_far) {
  if (!best_order_tracker_) return true;
  PartialLinearization& best = best_order_tracker_->best;
  if (earliest_return > furthest_return_so_far) best_order_tracker_->last_progress_step = steps_;
  if (earliest_return > best.blocked_at_event ||
      (earliest_return == best.blocked_at_event && required_ops_left_ < best.remaining)) {
    best.blocked_at_event = earliest_return;
    best.remaining = required_ops_left_;
    best.order.resize(best_order_tracker_->common_prefix);
    for (; best_order_tracker_->common_prefix < stack_.size();
         ++best_order_tracker_->common_prefix) {
      best.order.push_back(stack_[best_order_tracker_->common_prefix].op_index);
    }
  }
  return steps_ - best_order_tracker_->last_progress_step < best_order_tracker_->stall_limit;
}

/// Returns true if bounded passes are worthwhile. Repeatable single-key operations do not need
/// them, since they add only one configuration per value written.
bool LinearSearch::needs_bounded_passes() const {
  return std::ranges::any_of(optional_ops_, [&](u32 op_index) {
    return participations_[op_index] == Participation::optional ||
           operation(op_index).command.key_count() != 1;
  });
}

void LinearSearch::run_pass(u64 steps_max, LinearSearchResult& search_result) {
  search_result = LinearSearchResult{};
  CandidateCursor cursor = first_candidate();
  u32 optional = 0;
  steps_ = 0;
  while (required_ops_left_ > 0 && steps_ < steps_max) {
    const u32 earliest_return = first_return();
    if (best_order_tracker_ &&
        !record_progress(entries_[earliest_return].event, search_result.blocked_at_event)) {
      break;
    }
    search_result.blocked_at_event =
        std::max(search_result.blocked_at_event, entries_[earliest_return].event);
    if (try_next_required(cursor, earliest_return) ||
        try_next_optional(optional, earliest_return)) {
      cursor = first_candidate();
      optional = 0;
    } else if (!backtrack(cursor, optional)) {
      search_result.linearizability = Linearizability::not_linearizable;
      break;
    }
  }
  if (required_ops_left_ == 0) {
    search_result.linearizability = Linearizability::linearizable;
    record_progress(kNoEvent, search_result.blocked_at_event);
  }
  search_result.steps = steps_;
}

void LinearSearch::clean_up() {
  undo_to(0, configuration_);
  stack_.clear();
  if (best_order_tracker_) best_order_tracker_->common_prefix = 0;
  latest_invocation_ = 0;
  op_indexes_ = {};
}

// ---- The linked list of calls and returns ----

void LinearSearch::append_entry(u64 event, u32 op_index, bool is_call) {
  const u32 last = static_cast<u32>(entries_.size() - 1);
  entries_[last].next = last + 1;
  entries_.push_back(Entry{
      .event = event, .op_index = op_index, .next = kHead, .previous = last, .is_call = is_call});
  (is_call ? call_entries_ : return_entries_)[op_index] = last + 1;
}

void LinearSearch::set_up(std::span<const u32> op_indexes,
                          std::span<const Participation> participations) {
  SNOWFLK_ASSERT(participations.size() == op_indexes.size());
  op_indexes_ = op_indexes;
  participations_.assign(participations.begin(), participations.end());
  pass_number_ += 1;
  memoized_count_ = 0;
  configuration_ = {};
  configuration_.linearized.toggle(UINT64_MAX, pass_number_);
  entries_.assign(1, Entry{});
  call_entries_.assign(op_indexes.size(), kNone);
  return_entries_.assign(op_indexes.size(), kNone);
  optional_ops_.clear();
  required_ops_left_ = 0;
  for (u32 op_index = 0; op_index < op_indexes.size(); ++op_index) {
    const LinearOperation& op = operation(op_index);
    if (may_be_omitted(participations_[op_index]) && op.command.reads_only()) {
      participations_[op_index] = Participation::excluded;
    }
    if (participations_[op_index] == Participation::required) required_ops_left_ += 1;
  }
  merge_events();
  drop_unread_writes();
  drop_redundant_repeatables();
  for (u32 op_index = 0; op_index < op_indexes.size(); ++op_index) {
    if (may_be_omitted(participations_[op_index])) optional_ops_.push_back(op_index);
  }
  link_identical_ops();
  register_hints_.set_up(problem_, op_indexes_, participations_);
  repeatable_returns_.clear();
  latest_return_.clear();
  u64 last = 0;
  for (const u32 op_index : optional_ops_) {
    const bool is_repeatable_op = participations_[op_index] == Participation::repeatable;
    if (is_repeatable_op) repeatable_returns_.push_back(operation(op_index).returned);
    last = std::max(last, is_repeatable_op ? operation(op_index).returned : kNoEvent);
    latest_return_.push_back(last);
  }
  std::ranges::sort(repeatable_returns_);
}

/// Links all calls and returns in event order. Calls are already sorted. Few operations overlap, so
/// a small heap orders the returns.
void LinearSearch::merge_events() {
  struct Return {
    u64 event;
    u32 op_index;
    bool operator>(const Return& other) const { return event > other.event; }
  };
  std::vector<Return> pending_returns;
  const auto pop = [&] {
    std::ranges::pop_heap(pending_returns, std::greater{});
    append_entry(pending_returns.back().event, pending_returns.back().op_index, false);
    pending_returns.pop_back();
  };
  for (u32 op_index = 0; op_index < op_indexes_.size(); ++op_index) {
    if (participations_[op_index] != Participation::required) continue;
    const LinearOperation& op = operation(op_index);
    SNOWFLK_ASSERT(op.invoked < op.returned);
    while (!pending_returns.empty() && pending_returns.front().event < op.invoked) pop();
    append_entry(op.invoked, op_index, true);
    pending_returns.push_back(Return{.event = op.returned, .op_index = op_index});
    std::ranges::push_heap(pending_returns, std::greater{});
  }
  while (!pending_returns.empty()) pop();
}

void LinearSearch::unlink_operation(u32 op_index) {
  for (const u32 at : {call_entries_[op_index], return_entries_[op_index]}) {
    entries_[entries_[at].previous].next = entries_[at].next;
    entries_[entries_[at].next].previous = entries_[at].previous;
  }
  required_ops_left_ -= 1;
}

/// Undoes unlink_operation(), in the reverse order.
void LinearSearch::relink_operation(u32 op_index) {
  for (const u32 at : {return_entries_[op_index], call_entries_[op_index]}) {
    entries_[entries_[at].previous].next = at;
    entries_[entries_[at].next].previous = at;
  }
  required_ops_left_ += 1;
}

// ---- Search steps and backtracking ----

/// Inserts into the two-way memo table, evicting the bucket's older entry. Returns false if the
/// configuration is already there.
bool LinearSearch::memo_insert(Fingerprint configuration) {
  const u64 bucket = mix64(configuration.low) & (memo_.size() - 1) & ~u64{1};
  if (memo_[bucket] == configuration || memo_[bucket + 1] == configuration) return false;
  memo_[bucket + 1] = memo_[bucket];
  memo_[bucket] = configuration;
  return true;
}

/// Memoizes the current configuration and returns true if it is new. The table grows on demand:
/// most searches are short, but evictions make a long one exponentially slower.
bool LinearSearch::mark_visited() {
  const auto& [key_values_hash, linearized] = configuration_;
  if (!memo_insert({.high = key_values_hash.high ^ linearized.high,
                    .low = key_values_hash.low ^ linearized.low})) {
    return false;
  }
  memoized_count_ += 1;
  if (memoized_count_ > memo_.size() / 2 && memo_.size() < memo_slots_max_) {
    std::vector<Fingerprint> grown_memo(std::min(u64{memo_.size()} * 4, memo_slots_max_));
    for (const Fingerprint known : std::exchange(memo_, std::move(grown_memo))) {
      if (known != Fingerprint{}) memo_insert(known);
    }
  }
  return true;
}

/// Returns the list entry of the earliest remaining return. Its operation must be linearized before
/// all that are invoked later.
u32 LinearSearch::first_return() const {
  u32 at = entries_[kHead].next;
  while (entries_[at].is_call) at = entries_[at].next;
  SNOWFLK_ASSERT(at != kHead);
  return at;
}

/// Returns the most urgent write: the one that returns first or, with register hints, the one whose
/// value is needed first.
u32 LinearSearch::most_urgent_call(u32 earliest_return) const {
  if (!register_hints_.enabled()) return call_entries_[entries_[earliest_return].op_index];
  u32 due = kNone;
  for (u32 at = entries_[kHead].next; at != earliest_return; at = entries_[at].next) {
    const LinearOperation& op = operation(entries_[at].op_index);
    if (op.never_writes) continue;
    const bool is_more_urgent =
        due == kNone || register_hints_.due(op.value) <
                            register_hints_.due(operation(entries_[due].op_index).value);
    if (is_more_urgent) due = at;
  }
  return due;
}

/// Returns true if linearizing `op` rules out a repeatable operation that returned before `op` was
/// invoked.
bool LinearSearch::excludes_repeatable(const LinearOperation& op) const {
  const auto next = std::ranges::lower_bound(repeatable_returns_, latest_invocation_);
  return next != repeatable_returns_.end() && *next < op.invoked;
}

u32 LinearSearch::candidate_round_of(u32 entry, u32 due, u32 earliest_return) const {
  const LinearOperation& op = operation(entries_[entry].op_index);
  if (op.never_writes) return excludes_repeatable(op) ? kRoundWritesWithReadyReads : kRoundReads;
  if (register_hints_.enabled() &&
      register_hints_.all_reads_invoked_by(op.value, entries_[earliest_return].event)) {
    return kRoundWritesWithReadyReads;
  }
  return entry == due ? kRoundUrgentWrite : kRoundOthers;
}

/// Returns true if a remaining read needs the overwritten value and no remaining write restores it.
bool LinearSearch::is_dead_end(ValueId overwritten) const {
  if (!register_hints_.enabled() || !register_hints_.has_only_reads_left(overwritten)) return false;
  return !best_order_tracker_ || !best_order_tracker_->restricts_hint_pruning ||
         register_hints_.last_read_return(overwritten) < best_order_tracker_->best.blocked_at_event;
}

/// Linearizes the operation if the model allows it and the resulting configuration is new.
/// Otherwise changes nothing and returns false.
bool LinearSearch::try_linearize(u32 op_index, u32 round, u32 optional) {
  steps_ += 1;
  const LinearOperation& op = operation(op_index);
  const std::size_t undo_size = undo_log_.size();
  const Configuration before = configuration_;
  if (!model_allows(op_index)) {
    undo_to(undo_size, before);
    return false;
  }
  const bool unchanged = undo_log_.size() == undo_size;
  // An operation of unknown outcome that changes nothing may as well come later or never.
  if (unchanged && optional != kNone) return false;
  const bool dead_end = !unchanged && is_dead_end(value_of(undo_log_.back().before));
  const bool is_consumed = participations_[op_index] != Participation::repeatable;
  if (is_consumed) configuration_.linearized.toggle(UINT64_MAX - 1, op_index);
  if (dead_end || (round != kRoundReads && !mark_visited())) {
    undo_to(undo_size, before);
    return false;
  }
  stack_.push_back(StackFrame{.op_index = op_index,
                              .undo_size = static_cast<u32>(undo_size),
                              .optional = optional,
                              .round = round,
                              .previous_latest_invocation = latest_invocation_,
                              .before = before});
  if (is_consumed) register_hints_.linearized(op);
  if (optional == kNone) {
    unlink_operation(op_index);
    latest_invocation_ = std::max(latest_invocation_, op.invoked);
  } else {
    toggle_optional(optional);
  }
  return true;
}

/// Linearizes the next viable candidate, starting at `cursor`. Returns false if there is none.
bool LinearSearch::try_next_required(CandidateCursor& cursor, u32 earliest_return) {
  for (; cursor.round <= kRoundOthers; cursor = {cursor.round + 1, entries_[kHead].next}) {
    const u32 due = cursor.round >= kRoundUrgentWrite ? most_urgent_call(earliest_return) : kNone;
    for (u32 at = cursor.entry; at != earliest_return; at = entries_[at].next) {
      if (candidate_round_of(at, due, earliest_return) != cursor.round) continue;
      if (try_linearize(entries_[at].op_index, cursor.round, kNone)) return true;
    }
  }
  return false;
}

/// Undoes the last choice.
LinearSearch::StackFrame LinearSearch::undo_last() {
  const StackFrame last = stack_.back();
  stack_.pop_back();
  if (best_order_tracker_) {
    best_order_tracker_->common_prefix =
        std::min(best_order_tracker_->common_prefix, stack_.size());
  }
  undo_to(last.undo_size, last.before);
  latest_invocation_ = last.previous_latest_invocation;
  if (participations_[last.op_index] != Participation::repeatable) {
    register_hints_.on_undo(operation(last.op_index));
  }
  if (last.optional != kNone) {
    toggle_optional(last.optional);
  } else {
    relink_operation(last.op_index);
  }
  return last;
}

/// Backtracks to the last choice with alternatives, and points the arguments at the next one.
/// Returns false if the search is exhausted.
bool LinearSearch::backtrack(CandidateCursor& cursor, u32& optional) {
  while (!stack_.empty()) {
    const StackFrame last = undo_last();
    if (last.optional != kNone) {
      cursor.round = kRoundOthers + 1;
      optional = last.optional + 1;
      return true;
    }
    // A read-only operation cannot block any other, so linearizing it as early as possible loses no
    // solutions. There is no alternative to try.
    if (last.round == kRoundReads) continue;
    cursor =
        CandidateCursor{.round = last.round, .entry = entries_[call_entries_[last.op_index]].next};
    optional = 0;
    return true;
  }
  return false;
}

}  // namespace snowflk::sim
