// Pruning for operations of unknown outcome: which can be ignored, and where to try the others.
#include <algorithm>

#include "core/base/hash.hpp"
#include "sim/history/linear_search.hpp"

namespace snowflk::sim {
namespace {

/// Sort key that groups identical commands, in their original order.
struct WordsKey {
  u64 hash = 0;
  u32 place = 0;
  auto operator<=>(const WordsKey&) const = default;
};

WordsKey words_key(const LinearOperation& operation, u32 place) {
  WordsKey key{.hash = 0, .place = place};
  for (const std::string_view word : operation.command.words) {
    key.hash = hash64(as_bytes(word), key.hash);
  }
  return key;
}

}  // namespace

// ---- Before the search -----------------------------------------------------------------------

/// Drops plain writes of unknown outcome whose value nobody read. No read can lie between such a
/// write and the next one, so any linearization stays valid without it. This holds only for keys
/// that see nothing but GET and SET: other commands can depend on a value without returning it.
void LinearSearch::drop_unread_writes() {
  const bool any = std::ranges::any_of(parts_, may_be_omitted);
  if (!any) return;
  marked_values_.resize(std::max<std::size_t>(marked_values_.size(), problem_.values.size()));
  const auto mark = [&](bool as) {
    for (u32 member = 0; member < members_.size(); ++member) {
      const LinearOperation& op = operation(member);
      if (parts_[member] == Participation::left_out) continue;
      if (op.plain_get) marked_values_[op.value] = as;
      if (op.plain_get || op.plain_set) continue;
      for (std::size_t key = 0; key < op.command.key_count(); ++key) {
        marked_cells_[problem_.cell(op, key)] = as;
      }
    }
  };
  const bool all_seen = std::ranges::any_of(members_, [&](u32 at) {
    return problem_.operations[at].command.has(Command::kTouchesAllKeys);
  });
  if (all_seen) return;
  mark(true);
  std::vector<u32> unseen;
  for (u32 member = 0; member < members_.size(); ++member) {
    const LinearOperation& op = operation(member);
    if (!may_be_omitted(parts_[member]) || !op.plain_set) continue;
    if (marked_cells_[problem_.cell(op, 0)] || marked_values_[op.value]) continue;
    unseen.push_back(member);
  }
  mark(false);
  for (const u32 member : unseen) parts_[member] = Participation::left_out;
}

/// Drops a repeatable operation if an earlier identical command can be placed wherever it can.
/// Those that returned before any required operation was invoked can only come first, so a long
/// prefix reduces to its distinct commands.
void LinearSearch::drop_needless_repeats() {
  std::vector<WordsKey> keys;
  u64 first_call = kNoEvent;
  for (u32 member = 0; member < members_.size(); ++member) {
    const LinearOperation& op = operation(member);
    if (parts_[member] == Participation::required) first_call = std::min(first_call, op.invoked);
    if (parts_[member] == Participation::repeated) keys.push_back(words_key(op, member));
  }
  std::ranges::sort(keys);
  const LinearOperation* kept = nullptr;
  for (const WordsKey& key : keys) {
    const LinearOperation& op = operation(key.place);
    const bool is_needless = kept != nullptr &&
                             (op.returned <= kept->returned || op.returned < first_call) &&
                             std::ranges::equal(kept->command.words, op.command.words);
    if (is_needless) {
      parts_[key.place] = Participation::left_out;
    } else {
      kept = &op;
    }
  }
}

/// Symmetry breaking: of two identical commands with unknown outcome, the earlier can be placed
/// wherever the later can. So the later is considered only after the earlier is linearized.
void LinearSearch::link_identical_ops() {
  std::vector<WordsKey> keys;
  keys.reserve(optional_.size());
  previous_identical_.assign(optional_.size(), kNone);
  for (u32 place = 0; place < optional_.size(); ++place) {
    if (parts_[optional_[place]] == Participation::repeated) {
      continue;  // A repeatable operation is never used up, so it needs no ordering.
    }
    keys.push_back(words_key(operation(optional_[place]), place));
  }
  std::ranges::sort(keys);
  for (std::size_t at = 1; at < keys.size(); ++at) {
    const Words before = operation(optional_[keys[at - 1].place]).command.words;
    const Words words = operation(optional_[keys[at].place]).command.words;
    if (std::ranges::equal(before, words)) previous_identical_[keys[at].place] = keys[at - 1].place;
  }
}

// ---- In the search ---------------------------------------------------------------------------

LinearSearch::CandidateEffect LinearSearch::preview(u32 member) {
  const std::size_t undo = changes_.size();
  const Configuration before = configuration_;
  CandidateEffect waiting{.member = member, .allowed = allowed(member), .result = 0};
  for (std::size_t at = undo; at < changes_.size(); ++at) {
    const u32 cell = changes_[at].cell;
    waiting.result += mix64(u64{cell} << 32 | cells_[cell]);
  }
  undo_to(undo, before);
  return waiting;
}

void LinearSearch::preview_candidates(u32 limit) {
  candidates_.clear();
  candidate_uses_all_keys_ = false;
  candidate_epoch_ += 1;
  for (u32 at = entries_[kHead].next; at != limit; at = entries_[at].next) {
    candidates_.push_back(preview(entries_[at].member));
    const LinearOperation& op = operation(entries_[at].member);
    if (op.command.has(Command::kTouchesAllKeys)) candidate_uses_all_keys_ = true;
    for (std::size_t key = 0; key < op.command.key_count(); ++key) {
      candidate_key_epochs_[problem_.cell(op, key)] = candidate_epoch_;
    }
  }
}

/// Returns true if the last linearized operation enables a candidate or changes its effect. If not,
/// it could equally come after that candidate. So it suffices to place each operation of unknown
/// outcome as late as possible: directly before an operation that it affects, or before another one
/// of unknown outcome.
bool LinearSearch::affects_candidate() {
  return std::ranges::any_of(candidates_, [&](const CandidateEffect& before) {
    const CandidateEffect now = preview(before.member);
    return now.allowed && (!before.allowed || now.result != before.result);
  });
}

/// Returns true if the operation shares a key with a candidate, and so might affect it.
bool LinearSearch::shares_key_with_candidate(u32 member) const {
  const LinearOperation& op = operation(member);
  if (candidate_uses_all_keys_ || op.command.has(Command::kTouchesAllKeys)) return true;
  for (std::size_t key = 0; key < op.command.key_count(); ++key) {
    if (candidate_key_epochs_[problem_.cell(op, key)] == candidate_epoch_) return true;
  }
  return false;
}

bool LinearSearch::worth_taking() {
  if (idle_max_ == kUnboundedPass || affects_candidate()) return true;
  const std::size_t before = taken_.size() - 1;
  Taken& last = taken_.back();
  last.idle = before == 0 ? 1 : taken_[before - 1].idle + 1;
  return last.idle <= idle_max_;
}

/// Linearizes the next viable operation of unknown outcome, from index `from` in `optional_`, that
/// was invoked before the earliest remaining return.
bool LinearSearch::take_optional(u32 from, u32 limit) {
  if (idle_max_ != kUnboundedPass) preview_candidates(limit);
  const auto open = std::ranges::lower_bound(latest_return_, latest_invocation_);
  from = std::max(from, static_cast<u32>(open - latest_return_.begin()));
  for (u32 place = from; place < optional_.size(); ++place) {
    if (operation(optional_[place]).invoked > entries_[limit].event) return false;
    if (optional_taken_[place]) continue;
    const bool has_end = parts_[optional_[place]] == Participation::repeated;
    if (has_end && operation(optional_[place]).returned < latest_invocation_) continue;
    if (previous_identical_[place] != kNone && !optional_taken_[previous_identical_[place]]) {
      continue;
    }
    if (idle_max_ != kUnboundedPass && !shares_key_with_candidate(optional_[place])) continue;
    if (!take(optional_[place], kRoundRest, place)) continue;
    if (worth_taking()) return true;
    undo_last();
  }
  return false;
}

}  // namespace snowflk::sim
