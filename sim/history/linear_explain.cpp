#include "sim/history/linear_explain.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace snowflk::sim {
namespace {

/// The budget of steps is divided into this many shares, one for each attempt. An attempt that uses
/// up its share proves nothing.
constexpr u64 kAttemptsMin = 100;
/// Extra budget per operation, since a search needs a few steps for each.
constexpr u64 kStepsPerOperation = 4;
/// How many operations near the failure to try first. Each retry multiplies the count by this.
constexpr u64 kNear = 4;

/// Returns true if repeating the command produces only a few distinct values, unlike INCR or
/// APPEND.
bool writes_few_values(Verb verb) {
  constexpr auto kOthers = std::to_array(
      {Verb::append, Verb::incr, Verb::decr, Verb::incrby, Verb::decrby, Verb::of_keyspace});
  return std::ranges::find(kOthers, verb) == kOthers.end();
}

/// Minimizes a counterexample by relaxing operations: a relaxed operation may or may not take
/// effect, and its reply is ignored. Those that cannot be relaxed form the counterexample.
class Explainer {
 public:
  Explainer(const LinearProblem& problem, LinearSearch& search, std::span<const u32> members,
            std::span<const Participation> parts, u64 steps_max)
      : problem_(problem),
        search_(search),
        all_{.members = {members.begin(), members.end()}, .parts = {parts.begin(), parts.end()}},
        steps_max_(steps_max + 5 * kStepsPerOperation * members.size()),
        steps_each_(steps_max / kAttemptsMin + kStepsPerOperation * members.size()) {}

  Explanation run(u64 blocked_at) {
    relax_all_but_near(blocked_at);
    relax_all(Participation::optional);
    all_ = shortest_failing_prefix(blocked_at);
    std::vector<u32> needed = relax_all(Participation::required);
    if (first_set_) needed.insert(needed.begin(), *first_set_);
    Explanation explanation{.operations = {}, .steps = steps_};
    for (const u32 member : needed) {
      if (!operation(member).is_expiry) explanation.operations.push_back(operation(member).id);
    }
    return explanation;
  }

 private:
  struct Subhistory {
    std::vector<u32> members;
    std::vector<Participation> parts;
  };

  [[nodiscard]] const LinearOperation& operation(u32 member) const {
    return problem_.operations[all_.members[member]];
  }

  /// How to treat an operation that is excluded from the counterexample. `repeated` is far cheaper
  /// to search than `optional`, because the search need not track whether it was used.
  [[nodiscard]] Participation relaxed(u32 member) const {
    return writes_few_values(operation(member).command.verb) ? Participation::repeated
                                                             : Participation::optional;
  }

  /// Returns the history's prefix up to event `end`. Operations still pending then are relaxed.
  [[nodiscard]] Subhistory prefix_until(u64 end) const {
    Subhistory subset;
    for (u32 member = 0; member < all_.members.size(); ++member) {
      const LinearOperation& op = operation(member);
      if (op.invoked > end) break;
      const bool is_open = all_.parts[member] == Participation::required && op.returned > end;
      subset.members.push_back(all_.members[member]);
      subset.parts.push_back(is_open ? relaxed(member) : all_.parts[member]);
    }
    return subset;
  }

  /// Returns the shortest non-linearizable prefix. It may end after `blocked_at`, because the
  /// search also checks the replies of operations that have not returned yet. It usually ends soon
  /// after, so this uses an exponential search.
  Subhistory shortest_failing_prefix(u64 blocked_at) {
    std::vector<u64> returns;
    for (u32 member = 0; member < all_.members.size(); ++member) {
      const u64 returned = operation(member).returned;
      if (all_.parts[member] == Participation::required && returned >= blocked_at) {
        returns.push_back(returned);
      }
    }
    std::ranges::sort(returns);
    Subhistory shortest = all_;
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

  /// Relaxes the operations marked `part` while the history stays non-linearizable: first all at
  /// once, then in halves, and so on. Returns those that cannot be relaxed.
  std::vector<u32> relax_all(Participation part) {
    std::vector<u32> needed;
    for (u32 member = 0; member < all_.members.size(); ++member) {
      if (all_.parts[member] == part && member != first_set_) needed.push_back(member);
    }
    for (std::size_t chunk = needed.size(); chunk > 0; chunk /= 2) relax(needed, chunk);
    return needed;
  }

  /// Returns the invocation event of the operation that returned at event `returned`.
  [[nodiscard]] u64 invocation_of(u64 returned) const {
    for (u32 member = 0; member < all_.members.size(); ++member) {
      if (operation(member).returned == returned) return operation(member).invoked;
    }
    return returned;
  }

  /// Returns the required operations, sorted by the distance of their return from either event.
  [[nodiscard]] std::vector<u32> nearest_first(u64 one, u64 other) const {
    std::vector<u32> required;
    for (u32 member = 0; member < all_.members.size(); ++member) {
      if (all_.parts[member] == Participation::required) required.push_back(member);
    }
    std::ranges::sort(required, {}, [&](u32 member) {
      const u64 returned = operation(member).returned;
      const auto distance = [&](u64 to) { return std::max(returned, to) - std::min(returned, to); };
      return std::pair{std::min(distance(one), distance(other)), member};
    });
    return required;
  }

  /// Relaxes all operations except those near the return at which the search got stuck, where the
  /// counterexample usually lies. This avoids searching the whole history, which may exceed the
  /// budget of one attempt.
  void relax_all_but_near(u64 blocked_at) {
    const u64 begun = invocation_of(blocked_at);
    const std::vector<u32> required = nearest_first(begun, blocked_at);
    for (u64 near = kNear; near < required.size(); near *= kNear) {
      std::vector<Participation> with_unknown = all_.parts;
      for (const u32 member : std::span{required}.subspan(near)) {
        with_unknown[member] = relaxed(member);
      }
      // Each operation of unknown outcome doubles the search, unless it is relaxed too.
      std::vector<Participation> parts = with_unknown;
      for (u32 member = 0; member < parts.size(); ++member) {
        if (parts[member] == Participation::optional) parts[member] = relaxed(member);
      }
      if (adopt(parts) || (with_unknown != parts && adopt(with_unknown))) return;
      if (begin_at_set(parts, std::span{required}.first(near), begun)) return;
    }
  }

  /// A prefix with many distinct values is expensive even when relaxed. In a single-key history, an
  /// unconditional SET makes earlier operations irrelevant, so try to start at the first such SET
  /// in `near` that returned before `begun`.
  bool begin_at_set(std::vector<Participation> parts, std::span<const u32> near, u64 begun) {
    std::optional<u32> first;
    for (const u32 member : near) {
      const LinearOperation& op = operation(member);
      if (op.plain_set && op.returned < begun) first = std::min(first.value_or(member), member);
    }
    if (!first) return false;
    const LinearOperation& set = operation(*first);
    for (u32 member = 0; member < parts.size(); ++member) {
      const LinearOperation& op = operation(member);
      if (op.command.key_count() != 1) return false;
      if (member != *first && op.invoked < set.returned) {
        parts[member] = op.returned < set.invoked ? Participation::left_out : relaxed(member);
      }
    }
    if (!adopt(parts)) return false;
    first_set_ = first;
    return true;
  }

  /// Adopts `parts` if the history is still non-linearizable with them.
  bool adopt(const std::vector<Participation>& parts) {
    const Subhistory subset{.members = all_.members, .parts = parts};
    if (!is_not_linearizable(subset)) return false;
    all_ = subset;
    return true;
  }

  void relax(std::vector<u32>& needed, std::size_t chunk) {
    std::vector<u32> kept;
    for (std::size_t begin = 0; begin < needed.size(); begin += chunk) {
      const std::span<const u32> subset =
          std::span{needed}.subspan(begin, std::min(chunk, needed.size() - begin));
      const Participation before = all_.parts[subset.front()];
      for (const u32 member : subset) all_.parts[member] = relaxed(member);
      if (is_not_linearizable(all_)) continue;
      for (const u32 member : subset) all_.parts[member] = before;
      kept.insert(kept.end(), subset.begin(), subset.end());
    }
    needed = std::move(kept);
  }

  bool is_not_linearizable(const Subhistory& subset) {
    if (steps_ >= steps_max_) return false;
    const LinearSearchResult found = search_.run(subset.members, subset.parts, steps_each_);
    steps_ += found.steps_all;
    return found.judgement == Linearizability::not_linearizable;
  }

  const LinearProblem& problem_;
  LinearSearch& search_;
  Subhistory all_;
  // Operations before this SET are omitted, so it must stay required.
  std::optional<u32> first_set_;
  u64 steps_max_;
  u64 steps_each_;
  u64 steps_ = 0;
};

}  // namespace

Explanation explain(const LinearProblem& problem, LinearSearch& search,
                    std::span<const u32> members, std::span<const Participation> parts,
                    u64 blocked_at, u64 steps_max) {
  return Explainer{problem, search, members, parts, steps_max}.run(blocked_at);
}

}  // namespace snowflk::sim
