// Runs recordings in worker processes and compares how they fail. An assertion or a crash is a
// result too.
//
// Owns what "fails in the same way" means: the same check has found something, or the same
// assertion has failed.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/workers.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/search/recorder.hpp"

namespace snowflk::sim::search {

/// How a run failed.
struct Failure {
  std::string property;  // of a check; "assertion: EXPRESSION"; "crash: SIGNAL"; empty: it passed
  ViolationKind kind = ViolationKind::safety;  // of a check; safety for the others
  std::string sentence;
  std::string rule = {};       // the broken rule, if the check covers several
  std::string finding = {};    // if set, a failure is like this one only if its sentence ends so
  bool exceeds_model = false;  // as in RunResult

  [[nodiscard]] bool none() const { return property.empty(); }
  /// Whether both runs failed in the same way. A run that passed is like none, and a mistake in the
  /// script is not like a failure of the core. Nor is a run that exceeds the fault model, unless
  /// `other` does.
  [[nodiscard]] bool is_like(const Failure& other) const {
    return !none() && property == other.property && kind == other.kind && rule == other.rule &&
           sentence.ends_with(other.finding) && (!exceeds_model || other.exceeds_model);
  }
  SNOWFLK_STATE(property, kind, sentence, rule, finding, exceeds_model);
};

/// What a run has shown.
struct Trial {
  Failure failure;
  u64 events = 0;  // this and the next two are 0 or empty after an assertion
  std::size_t steps_done = 0;
  std::vector<std::size_t> passed_over;
  SNOWFLK_STATE(failure, events, steps_done, passed_over);
};

/// The resources and the progress of a search. All parts of a search share one Effort.
class Effort {
 public:
  u32 jobs = 1;
  bool twice = false;          // A run that passes is compared with a second one.
  bool tests_program = false;  // The nodes are in another process, so a run cannot crash this one.
  bool is_quiet = false;  // What a user's code prints on standard error in a worker is dropped.
  u64 runs = 0;           // how many it took so far; the same with any number of jobs
  u64 events = 0;         // of the runs that first_like() has judged
  std::string_view pass = {};  // what it does now: "fewer steps"
  std::size_t steps = 0;       // of the smallest schedule so far; 0: there is none yet
  /// Asked a few times a second, also while a run goes on. Once it returns false, that run is given
  /// up, and the search ends with what it has. May be empty.
  std::function<bool(const Effort&)> may_go_on = {};

  /// Calls may_go_on. Once the result is false, it stays false.
  bool goes_on() {
    if (!stopped_ && may_go_on) stopped_ = !may_go_on(*this);
    return !stopped_;
  }
  [[nodiscard]] bool stopped() const { return stopped_; }
  /// As run_seeds() for the seeds below `count`, until the search stops.
  void run_each(u64 count, const std::function<std::string(u64)>& work,
                const std::function<bool(const SeedResult&)>& take);

 private:
  bool stopped_ = false;
};

/// Ends a run in this process when the search ends.
class UntilStopped : public scenario::Watcher {
 public:
  explicit UntilStopped(Effort& effort) : effort_(&effort) {}
  [[nodiscard]] bool goes_on() const override;

 private:
  Effort* effort_;
  mutable u64 events_ = 0;
};

struct Found {
  u64 index = 0;
  Trial trial;
};
/// Runs `make(0)` to `make(count - 1)` and stops at the first, in this order, that fails like
/// `wanted`. Returns which it was, and how it failed. Nothing if none does, if no process could be
/// started, or if the search was stopped.
std::optional<Found> first_like(const Failure& wanted, u64 count,
                                const std::function<Recording(u64)>& make, Effort& effort);

/// Runs a recording once. If the search is stopped, nothing is known of the run, and it counts as
/// passed.
Trial try_out(const Recording& recording, Effort& effort);
Trial try_out(const Recording& recording);
/// Runs a scenario once, as `sim run` does.
Trial try_out(const scenario::Scenario& scenario, u64 seed, Effort& effort);
Trial try_out(const scenario::Scenario& scenario, u64 seed);

/// The failure that a search begins with. If one run passes, this sets `effort.twice`.
Failure first_failure(const scenario::Scenario& scenario, u64 seed, Effort& effort);

}  // namespace snowflk::sim::search
