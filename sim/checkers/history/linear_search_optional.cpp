// Pruning for operations of unknown outcome: which can be ignored, and where to try the others.
#include <algorithm>

#include "core/base/hash.hpp"
#include "sim/checkers/history/linear_search.hpp"

namespace snowflk::sim {
namespace {

/// Sort key that groups identical commands, in their original order.
struct CommandSortKey {
  u64 hash = 0;
  u32 position = 0;
  auto operator<=>(const CommandSortKey&) const = default;
};

CommandSortKey command_sort_key(const LinearOperation& operation, u32 position) {
  CommandSortKey key{.hash = 0, .position = position};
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
  const bool has_optional = std::ranges::any_of(participations_, may_be_omitted);
  if (!has_optional) return;
  marked_values_.resize(std::max<std::size_t>(marked_values_.size(), problem_.values.size()));
  const auto mark_read_keys_and_values = [&](bool mark_value) {
    for (u32 op_index = 0; op_index < op_indexes_.size(); ++op_index) {
      const LinearOperation& op = operation(op_index);
      if (participations_[op_index] == Participation::excluded) continue;
      if (op.is_plain_get) marked_values_[op.value] = mark_value;
      if (op.is_plain_get || op.is_plain_set) continue;
      for (std::size_t key = 0; key < op.command.key_count(); ++key) {
        marked_keys_[problem_.key_index(op, key)] = mark_value;
      }
    }
  };
  const bool touches_all_keys = std::ranges::any_of(op_indexes_, [&](u32 at) {
    return problem_.operations[at].command.has(Command::kTouchesAllKeys);
  });
  if (touches_all_keys) return;
  mark_read_keys_and_values(true);
  std::vector<u32> unread_writes;
  for (u32 op_index = 0; op_index < op_indexes_.size(); ++op_index) {
    const LinearOperation& op = operation(op_index);
    if (!may_be_omitted(participations_[op_index]) || !op.is_plain_set) continue;
    if (marked_keys_[problem_.key_index(op, 0)] || marked_values_[op.value]) continue;
    unread_writes.push_back(op_index);
  }
  mark_read_keys_and_values(false);
  for (const u32 op_index : unread_writes) participations_[op_index] = Participation::excluded;
}

/// Drops a repeatable operation if an earlier identical command can be placed wherever it can.
/// Those that returned before any required operation was invoked can only come first, so a long
/// prefix reduces to its distinct commands.
void LinearSearch::drop_redundant_repeatables() {
  std::vector<CommandSortKey> keys;
  u64 first_call = kNoEvent;
  for (u32 op_index = 0; op_index < op_indexes_.size(); ++op_index) {
    const LinearOperation& op = operation(op_index);
    if (participations_[op_index] == Participation::required) {
      first_call = std::min(first_call, op.invoked);
    }
    if (participations_[op_index] == Participation::repeatable) {
      keys.push_back(command_sort_key(op, op_index));
    }
  }
  std::ranges::sort(keys);
  const LinearOperation* representative = nullptr;
  for (const CommandSortKey& key : keys) {
    const LinearOperation& op = operation(key.position);
    const bool is_redundant =
        representative != nullptr &&
        (op.returned <= representative->returned || op.returned < first_call) &&
        std::ranges::equal(representative->command.words, op.command.words);
    if (is_redundant) {
      participations_[key.position] = Participation::excluded;
    } else {
      representative = &op;
    }
  }
}

/// Symmetry breaking: of two identical commands with unknown outcome, the earlier can be placed
/// wherever the later can. So the later is considered only after the earlier is linearized.
void LinearSearch::link_identical_ops() {
  std::vector<CommandSortKey> keys;
  keys.reserve(optional_ops_.size());
  next_identical_.assign(optional_ops_.size(), kNone);
  available_optional_.reset(static_cast<u32>(optional_ops_.size()));
  for (u32 position = 0; position < optional_ops_.size(); ++position) {
    available_optional_.toggle(position);
    if (participations_[optional_ops_[position]] == Participation::repeatable) {
      continue;  // A repeatable operation is never used up, so it needs no ordering.
    }
    keys.push_back(command_sort_key(operation(optional_ops_[position]), position));
  }
  std::ranges::sort(keys);
  for (std::size_t at = 1; at < keys.size(); ++at) {
    const Words before = operation(optional_ops_[keys[at - 1].position]).command.words;
    const Words words = operation(optional_ops_[keys[at].position]).command.words;
    if (std::ranges::equal(before, words)) {
      next_identical_[keys[at - 1].position] = keys[at].position;
      available_optional_.toggle(keys[at].position);
    }
  }
}

// ---- In the search ---------------------------------------------------------------------------

/// Uses up the operation at `position` in `optional_ops_`, or undoes that.
void LinearSearch::toggle_optional(u32 position) {
  if (participations_[optional_ops_[position]] == Participation::repeatable) return;
  available_optional_.toggle(position);
  if (next_identical_[position] != kNone) available_optional_.toggle(next_identical_[position]);
}

LinearSearch::CandidateEffect LinearSearch::preview_effect(u32 op_index) {
  const std::size_t undo_size = undo_log_.size();
  const Configuration before = configuration_;
  CandidateEffect effect{.op_index = op_index, .model_allows = model_allows(op_index), .result = 0};
  for (std::size_t at = undo_size; at < undo_log_.size(); ++at) {
    const u32 key_index = undo_log_[at].key_index;
    effect.result += mix64(u64{key_index} << 32 ^ key_states_[key_index]);
  }
  undo_to(undo_size, before);
  return effect;
}

void LinearSearch::preview_candidates(u32 earliest_return) {
  candidates_.clear();
  candidate_uses_all_keys_ = false;
  candidate_epoch_ += 1;
  for (u32 at = entries_[kHead].next; at != earliest_return; at = entries_[at].next) {
    candidates_.push_back(preview_effect(entries_[at].op_index));
    const LinearOperation& op = operation(entries_[at].op_index);
    if (op.command.has(Command::kTouchesAllKeys)) candidate_uses_all_keys_ = true;
    for (std::size_t key = 0; key < op.command.key_count(); ++key) {
      candidate_key_epochs_[problem_.key_index(op, key)] = candidate_epoch_;
    }
  }
}

/// Returns true if the last linearized operation enables a candidate or changes its effect. If not,
/// it could equally come after that candidate. So it suffices to place each operation of unknown
/// outcome as late as possible: directly before an operation that it affects, or before another one
/// of unknown outcome.
bool LinearSearch::affects_candidate() {
  return std::ranges::any_of(candidates_, [&](const CandidateEffect& before) {
    const CandidateEffect after = preview_effect(before.op_index);
    return after.model_allows && (!before.model_allows || after.result != before.result);
  });
}

/// Returns true if the operation shares a key with a candidate, and so might affect it.
bool LinearSearch::shares_key_with_candidate(u32 op_index) const {
  const LinearOperation& op = operation(op_index);
  if (candidate_uses_all_keys_ || op.command.has(Command::kTouchesAllKeys)) return true;
  for (std::size_t key = 0; key < op.command.key_count(); ++key) {
    if (candidate_key_epochs_[problem_.key_index(op, key)] == candidate_epoch_) return true;
  }
  return false;
}

bool LinearSearch::is_within_pass_bound() {
  if (no_effect_streak_max_ == kUnboundedPass || affects_candidate()) return true;
  const std::size_t before = stack_.size() - 1;
  StackFrame& last = stack_.back();
  last.no_effect_streak = before == 0 ? 1 : stack_[before - 1].no_effect_streak + 1;
  return last.no_effect_streak <= no_effect_streak_max_;
}

/// Linearizes the next viable operation of unknown outcome, from index `from` in `optional_ops_`,
/// that was invoked before the earliest remaining return.
bool LinearSearch::try_next_optional(u32 from, u32 earliest_return) {
  if (no_effect_streak_max_ != kUnboundedPass) preview_candidates(earliest_return);
  const auto remaining = std::ranges::lower_bound(latest_return_, latest_invocation_);
  from = std::max(from, static_cast<u32>(remaining - latest_return_.begin()));
  for (u32 position = available_optional_.next(from); position < optional_ops_.size();
       position = available_optional_.next(position + 1)) {
    if (operation(optional_ops_[position]).invoked > entries_[earliest_return].event) return false;
    const bool is_repeatable =
        participations_[optional_ops_[position]] == Participation::repeatable;
    if (is_repeatable && operation(optional_ops_[position]).returned < latest_invocation_) continue;
    if (no_effect_streak_max_ != kUnboundedPass &&
        !shares_key_with_candidate(optional_ops_[position])) {
      continue;
    }
    if (!try_linearize(optional_ops_[position], kRoundOthers, position)) continue;
    if (is_within_pass_bound()) return true;
    undo_last();
  }
  return false;
}

}  // namespace snowflk::sim
