// Black-box checks of a user's store: agree() calls and linearizability. Internal state is not
// verified, so a bug that neither exposes goes unnoticed.
#pragma once

#include <map>

#include "sim/base/step_view.hpp"
#include "sim/checkers/checks.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim {

struct StoreObservedState;

class StoreRules {
 public:
  Finding observe(const StepView& view, const StoreObservedState& observed);
  [[nodiscard]] const StateCounts& reached() const { return state_counts_; }

 private:
  struct AgreeCall {
    std::string value;
    NodeId node;
    Instant at;
    u64 event = 0;
  };
  std::map<std::string, AgreeCall> first_agree_calls_;  // the first agree() call for each name
  StateCounts state_counts_;
};

/// Checks linearizability. A short counterexample also lists the writes that it observed.
LinearVerdict check_store_history(const History& history);
Finding check_store_linearizability(const History& history, CheckedProperties& checked);

}  // namespace snowflk::sim

namespace snowflk::sim::scenario {

enum class FinalProbes : u8 { served, waived, failed };

/// Reads each key, up to eight, and then writes it. Each is retried until some node serves it.
FinalProbes probe_reads_and_writes(RunState& run, VirtualTime limit);

/// Runs this liveness check. Returns false on a violation.
bool check_store_liveness(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
