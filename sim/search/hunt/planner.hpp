// Plans the runs of a hunt, like the scheduler of a coverage-guided fuzzer. It keeps a corpus of
// worlds that found new coverage, mutates or forks them, and divides the work among these methods
// by their recent yield. Integer arithmetic keeps the choices identical on all machines.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/search/hunt/coverage_run.hpp"

namespace snowflk::sim::hunt {

/// The names of all generation methods. The first one uses a fresh seed.
std::vector<std::string_view> method_names();

class HuntPlanner {
 public:
  /// Statistics for one generation method on one kind of node.
  struct Method {
    std::string_view name;
    const NodeKind* nodes = nullptr;
    u64 runs = 0;
    u64 draws = 0;  // Siblings count as one.
    u64 work = 0;
    u64 states = 0;
    // Exponentially decaying sums.
    u64 recent_work = 0;
    u64 recent_gain = 0;
  };
  struct Plan {
    Recipe recipe;
    std::size_t method = SIZE_MAX;  // SIZE_MAX for an entry of the initial corpus
    bool pays_for_prefix = false;   // the first of several siblings
    [[nodiscard]] u64 work_of(const CoverageReport& report) const {
      return report.work + (pays_for_prefix ? report.shared_work : 0);
    }
  };

  /// `disabled_features` names methods or node kinds to disable. REQUIRES: at least one of each
  /// remains.
  HuntPlanner(const HuntTarget& target, u64 seed,
              const std::set<std::string, std::less<>>& disabled_features);

  Plan plan();
  /// Records a passing run. `states` is its weighted count of new coverage states.
  void record_result(const Plan& plan, const CoverageReport& report, u64 states);
  void end_round();
  [[nodiscard]] const std::vector<Method>& methods() const { return methods_; }

 private:
  struct CorpusEntry {
    Recipe recipe;
    std::vector<ForkCandidate> fork_candidates;
    u64 cost_per_gain = 0;  // the run's cost relative to its new coverage
    u64 times_chosen_as_parent = 0;
  };
  std::size_t draw_method();
  const CorpusEntry& draw_parent(std::vector<CorpusEntry>& entries);
  void plan_forks(const CorpusEntry& parent, std::size_t method);
  Plan next_sibling();
  u32 draw_random_seed() { return static_cast<u32>(prng_.below(1'000'000)); }

  HuntTarget target_;
  Prng prng_;
  std::vector<Method> methods_;
  std::vector<Plan> siblings_;  // planned, but not yet handed out; the last is next
  std::map<Mode, std::vector<CorpusEntry>> corpus_;
};

}  // namespace snowflk::sim::hunt
