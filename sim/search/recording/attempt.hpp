// Runs recordings in worker processes, so that a failed assertion or a crash is an ordinary result,
// and compares their failures.
//
// This file defines "fails in the same way": the same property is violated, or the same assertion
// fails.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/workers.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/search/recording/recorder.hpp"

namespace snowflk::sim::search {

/// How a run failed.
struct Failure {
  // The violated property, "assertion: EXPRESSION" or "crash: SIGNAL". Empty if the run passed.
  std::string property;
  ViolationKind kind = ViolationKind::safety;  // `safety` for assertions and crashes
  std::string sentence;                        // the error message
  std::string rule = {};                       // the violated rule, if the property has several
  /// If not empty, a matching failure's message must end with this.
  std::string required_message_suffix = {};
  bool is_outside_fault_model = false;  // the run exceeded the fault model; see RunResult

  [[nodiscard]] bool none() const { return property.empty(); }
  /// Returns true if both runs failed in the same way. A passing run matches nothing, and a script
  /// error does not match a failure of the core. A run that exceeds the fault model matches only if
  /// `other` exceeds it too.
  [[nodiscard]] bool is_same_failure(const Failure& other) const {
    return !none() && property == other.property && kind == other.kind && rule == other.rule &&
           sentence.ends_with(other.required_message_suffix) &&
           (!is_outside_fault_model || other.is_outside_fault_model);
  }
  SNOWFLK_STATE(property, kind, sentence, rule, required_message_suffix, is_outside_fault_model);
};

/// The result of running one candidate.
struct AttemptResult {
  Failure failure;
  u64 events = 0;  // After a failed assertion or a crash, only `failure` is set.
  std::size_t steps_done = 0;
  std::vector<std::size_t> skipped_script_steps;  // indexes into the script
  SNOWFLK_STATE(failure, events, steps_done, skipped_script_steps);
};

/// The settings, counters and cancellation state that all phases of a search share.
class SearchContext {
 public:
  u32 jobs = 1;
  bool checks_determinism = false;  // Repeat each passing run to check determinism.
  // Nodes run as external programs, so a run cannot crash this process.
  bool uses_external_program = false;
  bool is_quiet = false;  // Discard the standard error output of user code in workers.
  u64 runs = 0;           // runs so far; independent of the number of jobs
  u64 events = 0;         // total events of the runs made by `first_reproducing_candidate()`
  /// Whether a run takes longer than starting an external program, so that using worker processes
  /// pays off. Affects only speed, not results.
  bool has_slow_runs = false;
  std::string_view pass = {};  // name of the current pass, such as "fewer steps"
  std::size_t steps = 0;       // length of the smallest schedule so far; 0 if none
  /// Polled a few times per second, including during a run. Once it returns false, the run is
  /// abandoned and the search returns its best result so far. May be empty.
  std::function<bool(const SearchContext&)> should_continue = {};

  /// Polls `should_continue`. Once the result is false, it stays false.
  bool should_keep_running() {
    if (!stopped_ && should_continue) stopped_ = !should_continue(*this);
    return !stopped_;
  }
  [[nodiscard]] bool stopped() const { return stopped_; }
  /// Like run_seeds() for the seeds [0, count), but returns early if the search is stopped.
  void run_each(u64 count, const std::function<std::string(u64)>& work,
                const std::function<bool(const SeedResult&)>& consume_result);

 private:
  bool stopped_ = false;
};

/// Cancels an in-process run when the search is stopped.
class CancellableWatcher : public scenario::Watcher {
 public:
  explicit CancellableWatcher(SearchContext& context) : context_(&context) {}
  [[nodiscard]] bool should_keep_running() const override;

 private:
  SearchContext* context_;
  mutable u64 events_ = 0;
};

struct MatchingCandidate {
  u64 index = 0;
  AttemptResult attempt_result;
};
/// Runs the candidates `make_candidate(0)` to `make_candidate(count - 1)` and returns the first, in
/// index order, that fails like `target`. Returns nullopt if none does, no worker could be started,
/// or the search was stopped.
std::optional<MatchingCandidate> first_reproducing_candidate(
    const Failure& target, u64 count, const std::function<RecordedRun(u64)>& make_candidate,
    SearchContext& context);

/// Runs a recording once. If the search is stopped, the run counts as passed.
AttemptResult run_candidate(const RecordedRun& recording, SearchContext& context);
AttemptResult run_candidate(const RecordedRun& recording);
/// Runs a scenario once, as `sim run` does.
AttemptResult run_candidate(const scenario::Scenario& scenario, u64 seed, SearchContext& context);
AttemptResult run_candidate(const scenario::Scenario& scenario, u64 seed);

/// Reproduces the failure that a search starts from. If the run passes, sets
/// `context.checks_determinism` and retries, in case the failure is nondeterminism.
Failure first_failure(const scenario::Scenario& scenario, u64 seed, SearchContext& context);

/// Safely runs, in this process, a scenario that may fail an assertion or crash.
///
/// Runs the scenario in a child process first. If the child dies, the run in this process stops
/// just before the fatal input. `recorder`, which may be null, still sees that input.
scenario::RunStateBase run_guarded(const scenario::Scenario& scenario, const WorldOptions& options,
                                   scenario::Watcher* recorder, SearchContext& context);

}  // namespace snowflk::sim::search
