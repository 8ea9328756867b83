// Bounded explicit-state model checking of core/raft: a breadth-first search of every reachable
// state, so the first counterexample found is a shortest one. It runs the production Raft code, but
// does not cover storage, snapshots, reads, leases, liveness, or anything beyond `Bounds`.
//
// Each chunk of the frontier is split into work units that workers expand in parallel. Results are
// merged in unit order, so state numbers, counts and counterexamples do not depend on thread
// scheduling.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/search/exhaustive/action.hpp"
#include "sim/search/exhaustive/storage.hpp"

namespace snowflk::sim::exhaustive {

/// The state of a search between two chunks. Saving it allows the search to be resumed.
struct Progress {
  Bounds bounds;
  u64 depth = 0;          // how many actions lead from the start to the states in `current_layer`
  u64 transitions = 0;    // actions executed, including those that led to known states
  u64 link_overflow = 0;  // actions skipped because a link was full
  u64 next_state_number = 0;  // the number of the first state in `current_layer`
  Fingerprints visited_states;
  Frontier current_layer;  // states at the current depth
  Frontier next;           // states found for the next depth
  /// Indexed by state number: the predecessor state and the action, packed into one word.
  std::vector<u64> origins;

  [[nodiscard]] u64 states() const { return origins.size(); }
  [[nodiscard]] u64 bytes() const;
};

struct Limits {
  u64 memory_bytes = ~0ULL;
  u64 states = ~0ULL;
};

enum class Outcome : u8 {
  complete,              // all states were explored without a violation
  incomplete,            // no violation, but some actions were skipped because a link was full
  violated,              // a violation was found; see counterexample()
  state_limit_reached,   // reached Limits::states
  memory_limit_reached,  // reached Limits::memory_bytes
  stopped,               // the `on_progress` callback returned false
};

/// A shortest path to a violation.
struct Counterexample {
  u64 first = 0;                // the initial state, as an index into `initial_states()`
  std::vector<Action> actions;  // each uses the canonical node ids of the state before it
  /// The core assertion that fails in the last action; empty for a property violation.
  std::string assertion;
};

/// A unit of parallel work that ended in a failed assertion.
struct FailedWorkUnit {
  u32 work_unit = 0;
  std::string assertion;
};
/// Calls `work` with each index below `work_units`, possibly concurrently.
using Workers = std::function<std::vector<FailedWorkUnit>(
    u32 work_units, const std::function<void(u32 work_unit)>& work)>;
/// Runs the work units sequentially in this process. A failed assertion terminates the process.
std::vector<FailedWorkUnit> run_work_units_sequentially(
    u32 work_units, const std::function<void(u32 work_unit)>& work);

class Search {
 public:
  static constexpr u32 kWorkUnitsPerChunk = 32;

  explicit Search(const Bounds& bounds);
  explicit Search(Progress progress) : progress_(std::move(progress)) {}

  /// Runs until there is a verdict, a limit is reached, or `on_progress` returns false.
  /// `on_progress` is called after each chunk.
  Outcome run(const Limits& limits, const Workers& workers,
              const std::function<bool(const Progress&)>& on_progress);
  [[nodiscard]] const Progress& progress() const { return progress_; }
  /// REQUIRES: the outcome was `violated`.
  [[nodiscard]] const Counterexample& counterexample() const { return *counterexample_; }

 private:
  struct WorkUnit;
  [[nodiscard]] std::optional<Outcome> limit_reached(const Limits& limits) const;
  void explore_chunk(const Chunk& chunk, const Workers& workers);
  void explore(std::span<const std::span<const u8>> states, u64 first_number,
               WorkUnit& work_unit) const;
  void insert_visited(std::vector<WorkUnit>& work_units, const Workers& workers);
  void merge_work_units(const std::vector<WorkUnit>& work_units);
  [[nodiscard]] Counterexample path_to(const WorkUnit& work_unit) const;

  Progress progress_;
  std::optional<Counterexample> counterexample_;
};

}  // namespace snowflk::sim::exhaustive
