// Runs one world of a hunt and reports its new coverage.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/checkers/checks.hpp"
#include "sim/scenario/run/evidence.hpp"
#include "sim/search/hunt/coverage_map.hpp"
#include "sim/search/hunt/recipe.hpp"

namespace snowflk::sim::hunt {

/// A step in the fault phase that found new coverage, and so a candidate fork point.
struct ForkCandidate {
  u64 event = 0;
  u32 node = 0;
  u32 ms = 0;
  SNOWFLK_STATE(event, node, ms);
};

struct CoverageReport {
  std::optional<Violation> violation;
  u64 work = 0;         // in the unit of estimate_step_cost(), after the shared events
  u64 shared_work = 0;  // that of the shared events
  u64 digest = 0;
  std::vector<u32> states;
  std::vector<ForkCandidate> fork_candidates;  // the last few steps that found new coverage
  StateCounts user_coverage_hits;              // coverage states reported by a user's store
  scenario::Evidence evidence;
  SNOWFLK_STATE(violation, work, shared_work, digest, states, fork_candidates, user_coverage_hits,
                evidence);
};

/// Collects coverage that is specific to one kind of node. Each run has its own instance.
class Coverage : public Polymorphic {
 public:
  /// Called after each node event. Adds new coverage states to `reached` and to the report.
  virtual void observe(const World& world, const StepRecord& record, CoverageMap& reached,
                       CoverageReport& report) = 0;
  /// Called first if the observed part of the run does not begin with its first event.
  virtual void resume(const World& /*world*/) {}
};

class SharedPrefix;

/// Runs recipes. It keeps the run up to the last `Recipe::shared_events`, and continues a copy of
/// it for each recipe that shares them. A report does not depend on what was run before.
class CoverageRunner {
 public:
  CoverageRunner(const HuntTarget& target, bool with_digests);
  CoverageRunner(const CoverageRunner&) = delete;
  CoverageRunner& operator=(const CoverageRunner&) = delete;
  ~CoverageRunner();

  /// Uses `reached` as scratch space and restores it before returning.
  CoverageReport run(const Recipe& recipe, CoverageMap& reached);

 private:
  HuntTarget target_;
  bool with_digests_;
  std::unique_ptr<SharedPrefix> prefix_;
};

/// Collects code coverage from coverage points and compiler instrumentation.
struct CodeCoverageSink {
  CoverageMap* reached = nullptr;  // null outside a hunt run
  std::vector<u32> new_code_states{};
  /// Worlds are hashed into four buckets with separate code coverage. This keeps several worlds per
  /// code location, because executing buggy code does not always expose the bug.
  u64 bucket_offset = 0;
};
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): the calls take no argument.
inline CodeCoverageSink code_coverage_sink;

// Suspends collection while it runs, because growing the vector may execute instrumented code.
[[gnu::noinline]] inline void record_new_code_coverage(u32 state) {
  CoverageMap* const reached = std::exchange(code_coverage_sink.reached, nullptr);
  reached->add(state, code_coverage_sink.new_code_states);
  code_coverage_sink.reached = reached;
}

inline void record_code_coverage(u64 code_location) {
  const u32 state = CoverageMap::state_of(
      Signal::code, code_location % (1 << 20) + code_coverage_sink.bucket_offset);
  if (code_coverage_sink.reached != nullptr && !code_coverage_sink.reached->has(state)) {
    record_new_code_coverage(state);
  }
}

}  // namespace snowflk::sim::hunt
