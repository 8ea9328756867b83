#include "sim/checkers/history/register_hints.hpp"

#include <algorithm>

namespace snowflk::sim {

void RegisterHints::set_up(const LinearProblem& problem, std::span<const u32> op_indexes,
                           std::span<const Participation> participations) {
  for (const ValueId value : used_values_) accesses_by_value_[value] = ValueAccesses{};
  used_values_.clear();
  accesses_by_value_.resize(
      std::max<std::size_t>(accesses_by_value_.size(), problem.values.size()));
  enabled_ = false;
  // A partition can have several keys even if the multi-key command that links them is omitted.
  std::optional<u32> key_index;
  for (std::size_t at = 0; at < op_indexes.size(); ++at) {
    const LinearOperation& operation = problem.operations[op_indexes[at]];
    if (participations[at] == Participation::excluded) continue;
    if (!operation.is_plain_get && !operation.is_plain_set) return;
    if (key_index.value_or(problem.key_index(operation, 0)) != problem.key_index(operation, 0)) {
      return;
    }
    key_index = problem.key_index(operation, 0);
    ValueAccesses& value_accesses = accesses_by_value_[operation.value];
    used_values_.push_back(operation.value);
    if (participations[at] == Participation::required) {
      value_accesses.first_returned = std::min(value_accesses.first_returned, operation.returned);
    }
    if (operation.is_plain_get) {
      value_accesses.last_invoked = std::max(value_accesses.last_invoked, operation.invoked);
      value_accesses.last_returned = std::max(value_accesses.last_returned, operation.returned);
    }
    (operation.is_plain_get ? value_accesses.reads : value_accesses.writes) += 1;
  }
  enabled_ = true;
}

void RegisterHints::count(const LinearOperation& operation, int delta) {
  if (!enabled_) return;
  ValueAccesses& value_accesses = accesses_by_value_[operation.value];
  u32& remaining = operation.is_plain_get ? value_accesses.reads : value_accesses.writes;
  remaining = delta > 0 ? remaining + 1 : remaining - 1;
}

}  // namespace snowflk::sim
