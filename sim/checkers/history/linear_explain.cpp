#include "sim/checkers/history/linear_explain.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace snowflk::sim {
namespace {

/// The budget of steps is divided into this many shares, one for each attempt. An attempt that uses
/// up its share proves nothing.
constexpr u64 kStepBudgetShares = 100;
/// Extra budget per operation, since a search needs a few steps for each.
constexpr u64 kStepsPerOperation = 4;
/// How many operations near the failure to try first. Each retry multiplies the count by this.
constexpr u64 kNearbyCountFactor = 4;

/// Returns true if repeating the command produces only a few distinct values, unlike INCR or
/// APPEND.
bool writes_few_values(Verb verb) {
  constexpr auto kManyValueVerbs = std::to_array(
      {Verb::append, Verb::incr, Verb::decr, Verb::incrby, Verb::decrby, Verb::keyspace_command});
  return std::ranges::find(kManyValueVerbs, verb) == kManyValueVerbs.end();
}

/// Minimizes a counterexample by relaxing operations: a relaxed operation may or may not take
/// effect, and its reply is ignored. Those that cannot be relaxed form the counterexample.
class CounterexampleMinimizer {
 public:
  CounterexampleMinimizer(const LinearProblem& problem, LinearSearch& search,
                          std::span<const u32> op_indexes,
                          std::span<const Participation> participations, u64 steps_max)
      : problem_(problem),
        search_(search),
        subhistory_{.op_indexes = {op_indexes.begin(), op_indexes.end()},
                    .participations = {participations.begin(), participations.end()}},
        steps_max_(steps_max + 5 * kStepsPerOperation * op_indexes.size()),
        steps_per_attempt_(steps_max / kStepBudgetShares + kStepsPerOperation * op_indexes.size()) {
  }

  Explanation run(u64 blocked_at_event) {
    relax_distant_operations(blocked_at_event);
    relax_all_operations(Participation::optional);
    subhistory_ = shortest_failing_prefix(blocked_at_event);
    std::vector<u32> essential_ops = relax_all_operations(Participation::required);
    if (starting_set_op_) essential_ops.insert(essential_ops.begin(), *starting_set_op_);
    Explanation explanation{.operations = {}, .steps = steps_};
    for (const u32 op_index : essential_ops) {
      if (!operation(op_index).is_expiry) explanation.operations.push_back(operation(op_index).id);
    }
    return explanation;
  }

 private:
  struct Subhistory {
    std::vector<u32> op_indexes;
    std::vector<Participation> participations;
  };

  [[nodiscard]] const LinearOperation& operation(u32 op_index) const {
    return problem_.operations[subhistory_.op_indexes[op_index]];
  }

  /// How to treat an operation that is excluded from the counterexample. `repeatable` is far
  /// cheaper to search than `optional`, because the search need not track whether it was used.
  [[nodiscard]] Participation relaxed_participation(u32 op_index) const {
    return writes_few_values(operation(op_index).command.verb) ? Participation::repeatable
                                                               : Participation::optional;
  }

  /// Returns the history's prefix up to event `end`. Operations still pending then are relaxed.
  [[nodiscard]] Subhistory prefix_until(u64 end) const {
    Subhistory subset;
    for (u32 op_index = 0; op_index < subhistory_.op_indexes.size(); ++op_index) {
      const LinearOperation& op = operation(op_index);
      if (op.invoked > end) break;
      const bool is_pending =
          subhistory_.participations[op_index] == Participation::required && op.returned > end;
      subset.op_indexes.push_back(subhistory_.op_indexes[op_index]);
      subset.participations.push_back(is_pending ? relaxed_participation(op_index)
                                                 : subhistory_.participations[op_index]);
    }
    return subset;
  }

  /// Returns the shortest non-linearizable prefix. It may end after `blocked_at_event`, because the
  /// search also checks the replies of operations that have not returned yet. It usually ends soon
  /// after, so this uses an exponential search.
  Subhistory shortest_failing_prefix(u64 blocked_at_event) {
    std::vector<u64> returns;
    for (u32 op_index = 0; op_index < subhistory_.op_indexes.size(); ++op_index) {
      const u64 returned = operation(op_index).returned;
      if (subhistory_.participations[op_index] == Participation::required &&
          returned >= blocked_at_event) {
        returns.push_back(returned);
      }
    }
    std::ranges::sort(returns);
    Subhistory shortest = subhistory_;
    std::size_t first = 0;
    std::size_t end = returns.size();  // the prefix that ends here is not linearizable
    std::size_t stride = 1;
    while (first < end) {
      const std::size_t middle = first + (end - first) / 2;
      const std::size_t at = std::min(first + stride - 1, middle);
      Subhistory subset = prefix_until(returns[at]);
      if (is_not_linearizable(subset)) {
        shortest = std::move(subset);
        end = at;
      } else {
        first = at + 1;
        stride *= 2;
      }
    }
    return shortest;
  }

  /// Relaxes the operations marked `participation` while the history stays non-linearizable: first
  /// all at once, then in halves, and so on. Returns those that cannot be relaxed.
  std::vector<u32> relax_all_operations(Participation participation) {
    std::vector<u32> essential_ops;
    for (u32 op_index = 0; op_index < subhistory_.op_indexes.size(); ++op_index) {
      if (subhistory_.participations[op_index] == participation && op_index != starting_set_op_) {
        essential_ops.push_back(op_index);
      }
    }
    for (std::size_t chunk_size = essential_ops.size(); chunk_size > 0; chunk_size /= 2) {
      relax_operations(essential_ops, chunk_size);
    }
    return essential_ops;
  }

  /// Returns the invocation event of the operation that returned at event `returned`.
  [[nodiscard]] u64 invocation_of(u64 returned) const {
    for (u32 op_index = 0; op_index < subhistory_.op_indexes.size(); ++op_index) {
      if (operation(op_index).returned == returned) return operation(op_index).invoked;
    }
    return returned;
  }

  /// Returns the required operations, sorted by the distance of their return from either event.
  [[nodiscard]] std::vector<u32> required_by_distance(u64 first_event, u64 second_event) const {
    std::vector<u32> required;
    for (u32 op_index = 0; op_index < subhistory_.op_indexes.size(); ++op_index) {
      if (subhistory_.participations[op_index] == Participation::required) {
        required.push_back(op_index);
      }
    }
    std::ranges::sort(required, {}, [&](u32 op_index) {
      const u64 returned = operation(op_index).returned;
      const auto distance = [&](u64 to) { return std::max(returned, to) - std::min(returned, to); };
      return std::pair{std::min(distance(first_event), distance(second_event)), op_index};
    });
    return required;
  }

  /// Relaxes all operations except those near the return at which the search got stuck, where the
  /// counterexample usually lies. This avoids searching the whole history, which may exceed the
  /// budget of one attempt.
  void relax_distant_operations(u64 blocked_at_event) {
    const u64 blocked_invocation = invocation_of(blocked_at_event);
    const std::vector<u32> required = required_by_distance(blocked_invocation, blocked_at_event);
    for (u64 nearby = kNearbyCountFactor; nearby < required.size(); nearby *= kNearbyCountFactor) {
      std::vector<Participation> with_optional_ops_kept = subhistory_.participations;
      for (const u32 op_index : std::span{required}.subspan(nearby)) {
        with_optional_ops_kept[op_index] = relaxed_participation(op_index);
      }
      // Each operation of unknown outcome doubles the search, unless it is relaxed too.
      std::vector<Participation> participations = with_optional_ops_kept;
      for (u32 op_index = 0; op_index < participations.size(); ++op_index) {
        if (participations[op_index] == Participation::optional) {
          participations[op_index] = relaxed_participation(op_index);
        }
      }
      if (adopt_if_still_failing(participations) ||
          (with_optional_ops_kept != participations &&
           adopt_if_still_failing(with_optional_ops_kept))) {
        return;
      }
      if (try_start_history_at_write(participations, std::span{required}.first(nearby),
                                     blocked_invocation)) {
        return;
      }
    }
  }

  /// A prefix with many distinct values is expensive even when relaxed. In a single-key history, an
  /// unconditional SET makes earlier operations irrelevant, so try to start at the first such SET
  /// in `nearby` that returned before `blocked_invocation`.
  bool try_start_history_at_write(std::vector<Participation> participations,
                                  std::span<const u32> nearby, u64 blocked_invocation) {
    std::optional<u32> first;
    for (const u32 op_index : nearby) {
      const LinearOperation& op = operation(op_index);
      if (op.is_plain_set && op.returned < blocked_invocation) {
        first = std::min(first.value_or(op_index), op_index);
      }
    }
    if (!first) return false;
    const LinearOperation& set = operation(*first);
    for (u32 op_index = 0; op_index < participations.size(); ++op_index) {
      const LinearOperation& op = operation(op_index);
      if (op.command.key_count() != 1) return false;
      if (op_index != *first && op.invoked < set.returned) {
        participations[op_index] =
            op.returned < set.invoked ? Participation::excluded : relaxed_participation(op_index);
      }
    }
    if (!adopt_if_still_failing(participations)) return false;
    starting_set_op_ = first;
    return true;
  }

  /// Adopts `participations` if the history is still non-linearizable with them.
  bool adopt_if_still_failing(const std::vector<Participation>& participations) {
    const Subhistory subset{.op_indexes = subhistory_.op_indexes, .participations = participations};
    if (!is_not_linearizable(subset)) return false;
    subhistory_ = subset;
    return true;
  }

  void relax_operations(std::vector<u32>& essential_ops, std::size_t chunk_size) {
    std::vector<u32> still_needed;
    for (std::size_t begin = 0; begin < essential_ops.size(); begin += chunk_size) {
      const std::span<const u32> subset = std::span{essential_ops}.subspan(
          begin, std::min(chunk_size, essential_ops.size() - begin));
      const Participation old_participation = subhistory_.participations[subset.front()];
      for (const u32 op_index : subset) {
        subhistory_.participations[op_index] = relaxed_participation(op_index);
      }
      if (is_not_linearizable(subhistory_)) continue;
      for (const u32 op_index : subset) subhistory_.participations[op_index] = old_participation;
      still_needed.insert(still_needed.end(), subset.begin(), subset.end());
    }
    essential_ops = std::move(still_needed);
  }

  bool is_not_linearizable(const Subhistory& subset) {
    if (steps_ >= steps_max_) return false;
    const LinearSearchResult found =
        search_.run(subset.op_indexes, subset.participations, steps_per_attempt_);
    steps_ += found.total_steps;
    return found.linearizability == Linearizability::not_linearizable;
  }

  const LinearProblem& problem_;
  LinearSearch& search_;
  Subhistory subhistory_;
  // Operations before this SET are omitted, so it must stay required.
  std::optional<u32> starting_set_op_;
  u64 steps_max_;
  u64 steps_per_attempt_;
  u64 steps_ = 0;
};

}  // namespace

Explanation explain(const LinearProblem& problem, LinearSearch& search,
                    std::span<const u32> op_indexes, std::span<const Participation> participations,
                    u64 blocked_at_event, u64 steps_max) {
  return CounterexampleMinimizer{problem, search, op_indexes, participations, steps_max}.run(
      blocked_at_event);
}

}  // namespace snowflk::sim
