#include "sim/history/linear_search.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/hash.hpp"

namespace snowflk::sim {

LinearSearch::LinearSearch(LinearProblem& problem, u64 memo_slots_max)
    : problem_(problem),
      cells_(problem.key_count, kAbsent),
      marked_cells_(problem.key_count),
      candidate_key_epochs_(problem.key_count),
      memo_slots_max_(memo_slots_max),
      memo_(std::min(kMemoSlotsFirst, memo_slots_max)),
      effects_(kEffectSlots) {
  SNOWFLK_ASSERT(std::has_single_bit(memo_slots_max));
  SNOWFLK_ASSERT(memo_slots_max >= 2);
}

void LinearSearch::Fingerprint::toggle(u64 a, u64 b) {
  const u64 mixed = mix64(a * 0x9e3779b97f4a7c15ULL + b + 0x632be59bd9b4e019ULL);
  high ^= mixed;
  low ^= mix64(mixed ^ (b * 0xd6e8feb86659fd93ULL) ^ a);
}

LinearSearchResult LinearSearch::run(std::span<const u32> members,
                                     std::span<const Participation> parts, u64 steps_max) {
  constexpr u32 kIdleMax = 3;
  LinearSearchResult found;
  u32 idle = 0;
  u64 steps_all = 0;
  while (true) {
    idle_max_ = idle;
    set_up(members, parts);
    if (!needs_bound()) idle_max_ = kUnboundedPass;
    const bool bounded = idle_max_ != kUnboundedPass;
    look_for_order(bounded ? steps_max / kBoundedShare : steps_max, found);
    clean_up();
    steps_all += found.steps;
    found.steps_all = steps_all;
    if (!bounded || found.judgement == Linearizability::linearizable) return found;
    // A looser bound may help if no order was found, but not if the search ran out of steps.
    const bool skip_to_unbounded =
        found.judgement == Linearizability::undecided || idle == kIdleMax;
    idle = skip_to_unbounded ? kUnboundedPass : idle + 1;
  }
}

PartialLinearization LinearSearch::furthest(std::span<const u32> members,
                                            std::span<const Participation> parts, u64 steps_max,
                                            u64 stall_limit) {
  BestOrderTracker& tracker =
      tracker_.emplace(BestOrderTracker{.best = {}, .stall_limit = stall_limit});
  Linearizability last = run(members, parts, steps_max).judgement;
  tracker.best.judgement = last;
  // The register hints prune at the write that makes a later read stale. Search again with less
  // pruning, to extend the partial linearization up to the read itself.
  if (last != Linearizability::linearizable && hints_.on()) {
    tracker.limits_pruning = true;
    last = run(members, parts, steps_max).judgement;
  }
  PartialLinearization best = std::move(tracker.best);
  tracker_.reset();
  best.is_proven = last != Linearizability::undecided;
  if (best.is_proven) best.judgement = last;
  return best;
}

/// Saves the current partial linearization if it is the best so far. `limit` is the earliest
/// remaining return. Returns false if the search has gone too long without progress.
bool LinearSearch::record_progress(u64 limit, u64 furthest_limit) {
  if (!tracker_) return true;
  PartialLinearization& best = tracker_->best;
  if (limit > furthest_limit) tracker_->progress_at = steps_;
  if (limit > best.blocked_at || (limit == best.blocked_at && remaining_ < best.open)) {
    best.blocked_at = limit;
    best.open = remaining_;
    best.order.resize(tracker_->shared);
    for (; tracker_->shared < taken_.size(); ++tracker_->shared) {
      best.order.push_back(taken_[tracker_->shared].member);
    }
  }
  return steps_ - tracker_->progress_at < tracker_->stall_limit;
}

/// Returns true if bounded passes are worthwhile. Repeatable single-key operations do not need
/// them, since they add only one configuration per value written.
bool LinearSearch::needs_bound() const {
  return std::ranges::any_of(optional_, [&](u32 member) {
    return parts_[member] == Participation::optional || operation(member).command.key_count() != 1;
  });
}

void LinearSearch::look_for_order(u64 steps_max, LinearSearchResult& found) {
  found = LinearSearchResult{};
  Choice choice = beginning();
  u32 optional = 0;
  steps_ = 0;
  while (remaining_ > 0 && steps_ < steps_max) {
    const u32 limit = first_return();
    if (tracker_ && !record_progress(entries_[limit].event, found.blocked_at)) break;
    found.blocked_at = std::max(found.blocked_at, entries_[limit].event);
    if (take_call(choice, limit) || take_optional(optional, limit)) {
      choice = beginning();
      optional = 0;
    } else if (!backtrack(choice, optional)) {
      found.judgement = Linearizability::not_linearizable;
      break;
    }
  }
  if (remaining_ == 0) {
    found.judgement = Linearizability::linearizable;
    record_progress(kNoEvent, found.blocked_at);
  }
  found.steps = steps_;
}

void LinearSearch::clean_up() {
  undo_to(0, configuration_);
  taken_.clear();
  if (tracker_) tracker_->shared = 0;
  latest_invocation_ = 0;
  members_ = {};
}

// ---- The linked list of calls and returns ----

void LinearSearch::link(u64 event, u32 member, bool is_call) {
  const u32 last = static_cast<u32>(entries_.size() - 1);
  entries_[last].next = last + 1;
  entries_.push_back(
      Entry{.event = event, .member = member, .next = kHead, .previous = last, .is_call = is_call});
  (is_call ? calls_ : returns_)[member] = last + 1;
}

void LinearSearch::set_up(std::span<const u32> members, std::span<const Participation> parts) {
  SNOWFLK_ASSERT(parts.size() == members.size());
  members_ = members;
  parts_.assign(parts.begin(), parts.end());
  generation_ += 1;
  visited_ = 0;
  configuration_ = {};
  configuration_.taken.toggle(UINT64_MAX, generation_);
  entries_.assign(1, Entry{});
  calls_.assign(members.size(), kNone);
  returns_.assign(members.size(), kNone);
  optional_.clear();
  remaining_ = 0;
  for (u32 member = 0; member < members.size(); ++member) {
    const LinearOperation& op = operation(member);
    if (may_be_omitted(parts_[member]) && op.command.reads_only()) {
      parts_[member] = Participation::left_out;
    }
    if (parts_[member] == Participation::required) remaining_ += 1;
  }
  merge_events();
  drop_unread_writes();
  drop_needless_repeats();
  for (u32 member = 0; member < members.size(); ++member) {
    if (may_be_omitted(parts_[member])) optional_.push_back(member);
  }
  link_identical_ops();
  hints_.set_up(problem_, members_, parts_);
  optional_taken_.assign(optional_.size(), false);
  repeatable_returns_.clear();
  latest_return_.clear();
  u64 last = 0;
  for (const u32 member : optional_) {
    const bool is_repeated = parts_[member] == Participation::repeated;
    if (is_repeated) repeatable_returns_.push_back(operation(member).returned);
    last = std::max(last, is_repeated ? operation(member).returned : kNoEvent);
    latest_return_.push_back(last);
  }
  std::ranges::sort(repeatable_returns_);
}

/// Links all calls and returns in event order. Calls are already sorted. Few operations overlap, so
/// a small heap orders the returns.
void LinearSearch::merge_events() {
  struct Return {
    u64 event;
    u32 member;
    bool operator>(const Return& other) const { return event > other.event; }
  };
  std::vector<Return> waiting;
  const auto pop = [&] {
    std::ranges::pop_heap(waiting, std::greater{});
    link(waiting.back().event, waiting.back().member, false);
    waiting.pop_back();
  };
  for (u32 member = 0; member < members_.size(); ++member) {
    if (parts_[member] != Participation::required) continue;
    const LinearOperation& op = operation(member);
    SNOWFLK_ASSERT(op.invoked < op.returned);
    while (!waiting.empty() && waiting.front().event < op.invoked) pop();
    link(op.invoked, member, true);
    waiting.push_back(Return{.event = op.returned, .member = member});
    std::ranges::push_heap(waiting, std::greater{});
  }
  while (!waiting.empty()) pop();
}

void LinearSearch::lift(u32 member) {
  for (const u32 at : {calls_[member], returns_[member]}) {
    entries_[entries_[at].previous].next = entries_[at].next;
    entries_[entries_[at].next].previous = entries_[at].previous;
  }
  remaining_ -= 1;
}

/// Undoes lift(), in the reverse order.
void LinearSearch::put_back(u32 member) {
  for (const u32 at : {returns_[member], calls_[member]}) {
    entries_[entries_[at].previous].next = at;
    entries_[entries_[at].next].previous = at;
  }
  remaining_ += 1;
}

// ---- Search steps and backtracking ----

/// Inserts into the two-way memo table, evicting the bucket's older entry. Returns false if the
/// configuration is already there.
bool LinearSearch::remember(Fingerprint configuration) {
  const u64 bucket = mix64(configuration.low) & (memo_.size() - 1) & ~u64{1};
  if (memo_[bucket] == configuration || memo_[bucket + 1] == configuration) return false;
  memo_[bucket + 1] = memo_[bucket];
  memo_[bucket] = configuration;
  return true;
}

/// Memoizes the current configuration and returns true if it is new. The table grows on demand:
/// most searches are short, but evictions make a long one exponentially slower.
bool LinearSearch::first_visit() {
  const auto& [cells, taken] = configuration_;
  if (!remember({.high = cells.high ^ taken.high, .low = cells.low ^ taken.low})) return false;
  visited_ += 1;
  if (visited_ > memo_.size() / 2 && memo_.size() < memo_slots_max_) {
    std::vector<Fingerprint> larger(std::min(u64{memo_.size()} * 4, memo_slots_max_));
    for (const Fingerprint known : std::exchange(memo_, std::move(larger))) {
      if (known != Fingerprint{}) remember(known);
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
u32 LinearSearch::due_call(u32 limit) const {
  if (!hints_.on()) return calls_[entries_[limit].member];
  u32 due = kNone;
  for (u32 at = entries_[kHead].next; at != limit; at = entries_[at].next) {
    const LinearOperation& op = operation(entries_[at].member);
    if (op.never_writes) continue;
    const bool sooner =
        due == kNone || hints_.due(op.value) < hints_.due(operation(entries_[due].member).value);
    if (sooner) due = at;
  }
  return due;
}

/// Returns true if linearizing `op` rules out a repeatable operation that returned before `op` was
/// invoked.
bool LinearSearch::excludes_repeatable(const LinearOperation& op) const {
  const auto next = std::ranges::lower_bound(repeatable_returns_, latest_invocation_);
  return next != repeatable_returns_.end() && *next < op.invoked;
}

u32 LinearSearch::round_of(u32 entry, u32 due, u32 limit) const {
  const LinearOperation& op = operation(entries_[entry].member);
  if (op.never_writes) return excludes_repeatable(op) ? kRoundCompleteBlock : kRoundReads;
  if (hints_.on() && hints_.all_reads_invoked_by(op.value, entries_[limit].event)) {
    return kRoundCompleteBlock;
  }
  return entry == due ? kRoundDue : kRoundRest;
}

/// Returns true if a remaining read needs the overwritten value and no remaining write restores it.
bool LinearSearch::is_dead_end(ValueId overwritten) const {
  if (!hints_.on() || !hints_.still_wanted(overwritten)) return false;
  return !tracker_ || !tracker_->limits_pruning ||
         hints_.read_until(overwritten) < tracker_->best.blocked_at;
}

/// Linearizes the operation if the model allows it and the resulting configuration is new.
/// Otherwise changes nothing and returns false.
bool LinearSearch::take(u32 member, u32 round, u32 optional) {
  steps_ += 1;
  const LinearOperation& op = operation(member);
  const std::size_t undo = changes_.size();
  const Configuration before = configuration_;
  if (!allowed(member)) {
    undo_to(undo, before);
    return false;
  }
  const bool unchanged = changes_.size() == undo;
  // An operation of unknown outcome that changes nothing may as well come later or never.
  if (unchanged && optional != kNone) return false;
  const bool dead = !unchanged && is_dead_end(changes_.back().before);
  const bool is_consumed = parts_[member] != Participation::repeated;
  if (is_consumed) configuration_.taken.toggle(UINT64_MAX - 1, member);
  if (dead || (round != kRoundReads && !first_visit())) {
    undo_to(undo, before);
    return false;
  }
  taken_.push_back(Taken{.member = member,
                         .undo = static_cast<u32>(undo),
                         .optional = optional,
                         .round = round,
                         .newest = latest_invocation_,
                         .before = before});
  if (is_consumed) hints_.taken(op);
  if (optional == kNone) {
    lift(member);
    latest_invocation_ = std::max(latest_invocation_, op.invoked);
  } else {
    optional_taken_[optional] = is_consumed;
  }
  return true;
}

/// Linearizes the next viable candidate, starting at `choice`. Returns false if there is none.
bool LinearSearch::take_call(Choice& choice, u32 limit) {
  for (; choice.round <= kRoundRest; choice = {choice.round + 1, entries_[kHead].next}) {
    const u32 due = choice.round >= kRoundDue ? due_call(limit) : kNone;
    for (u32 at = choice.entry; at != limit; at = entries_[at].next) {
      if (round_of(at, due, limit) != choice.round) continue;
      if (take(entries_[at].member, choice.round, kNone)) return true;
    }
  }
  return false;
}

/// Undoes the last choice.
LinearSearch::Taken LinearSearch::undo_last() {
  const Taken last = taken_.back();
  taken_.pop_back();
  if (tracker_) tracker_->shared = std::min(tracker_->shared, taken_.size());
  undo_to(last.undo, last.before);
  latest_invocation_ = last.newest;
  if (parts_[last.member] != Participation::repeated) hints_.undone(operation(last.member));
  if (last.optional != kNone) {
    optional_taken_[last.optional] = false;
  } else {
    put_back(last.member);
  }
  return last;
}

/// Backtracks to the last choice with alternatives, and points the arguments at the next one.
/// Returns false if the search is exhausted.
bool LinearSearch::backtrack(Choice& choice, u32& optional) {
  while (!taken_.empty()) {
    const Taken last = undo_last();
    if (last.optional != kNone) {
      choice.round = kRoundRest + 1;
      optional = last.optional + 1;
      return true;
    }
    // A read-only operation cannot block any other, so linearizing it as early as possible loses no
    // solutions. There is no alternative to try.
    if (last.round == kRoundReads) continue;
    choice = Choice{.round = last.round, .entry = entries_[calls_[last.member]].next};
    optional = 0;
    return true;
  }
  return false;
}

}  // namespace snowflk::sim
