// What runs have exercised, and whether that is enough for a pass to mean something.
//
// Checkers can only reject what a system does. A store that refuses every request is linearizable,
// so every verdict is reported together with this evidence.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/describe.hpp"
#include "sim/base/history.hpp"
#include "sim/checkers/checks.hpp"

namespace snowflk::sim::scenario {

/// Client operation counts. The `_in_faults` fields cover only the fault injection phase.
struct OperationCounts {
  u64 answered = 0;
  u64 sent_in_faults = 0;
  u64 answered_in_faults = 0;
  u64 null_replies = 0;  // for example, a read of an absent key, or a CAS that did not match
  u64 user_errors = 0;   // replies with which a user's state machine rejected the command
  static constexpr std::string_view kName = "operations";
  SNOWFLK_FIELDS(OperationCounts, answered, sent_in_faults, answered_in_faults, null_replies,
                 user_errors);
  SNOWFLK_STATE(answered, sent_in_faults, answered_in_faults, null_replies, user_errors);
  friend bool operator==(const OperationCounts&, const OperationCounts&) = default;
};

/// The kind of warning that makes a result inconclusive.
inline constexpr const char* kInconclusiveWarning = "inconclusive";
/// The kind of warning that is only printed, and weakens no verdict.
inline constexpr const char* kStatisticsNote = "statistics";

/// What one run exercised, or the sum over many runs.
struct Evidence {
  u64 runs = 0;
  u64 random_runs = 0;         // runs with random faults and without a script
  u64 all_fault_runs = 0;      // generated runs whose faults --stage did not restrict
  u64 client_runs = 0;         // runs with a workload whose replies are checked
  u64 crash_planned_runs = 0;  // runs with random crashes enabled
  u64 crash_runs = 0;          // runs with random crashes enabled in which a node crashed
  u64 waived_runs = 0;         // runs that violated a waived property
  u64 excused_runs = 0;        // runs that provably could not converge
  u64 undecided_runs = 0;      // runs whose linearizability search hit its limit
  u64 unchecked_runs = 0;      // undecided runs without a log to check the history against
  u64 elections_won = 0;
  u64 skipped_steps = 0;
  std::map<std::string, OperationCounts> operations{};  // by command name
  std::map<std::string, u64> faults{};                  // by fault_counter_name()
  StateCounts states{};                                 // how often each declared state was reached
  Warnings warnings{};                                  // warnings from individual runs

  void add(const Evidence& other);
  [[nodiscard]] OperationCounts all_operations() const;
  [[nodiscard]] u64 all_faults() const;
  [[nodiscard]] u64 crashes() const;

  static constexpr std::string_view kName = "evidence";
  SNOWFLK_FIELDS(Evidence, runs, random_runs, all_fault_runs, client_runs, crash_planned_runs,
                 crash_runs, waived_runs, excused_runs, undecided_runs, unchecked_runs,
                 elections_won, skipped_steps);
  SNOWFLK_STATE(runs, random_runs, all_fault_runs, client_runs, crash_planned_runs, crash_runs,
                waived_runs, excused_runs, undecided_runs, unchecked_runs, elections_won,
                skipped_steps, operations, faults, states, warnings);
  friend bool operator==(const Evidence&, const Evidence&) = default;
};

/// Counts operations by command name. `events_before_heal` is the number of history events before
/// the faults stopped.
std::map<std::string, OperationCounts> count_operations(const History& history,
                                                        u64 events_before_heal);

struct RunState;
/// Summarizes what `run` exercised. See RunResult::unreached_deviation for `unreached_deviation`.
/// REQUIRES: the run has finished.
Evidence evidence_of(RunState& run, const std::string& unreached_deviation);

}  // namespace snowflk::sim::scenario
