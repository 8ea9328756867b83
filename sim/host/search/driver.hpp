// The search driver. Swarm, campaign, hunt, explore and simulate<T> decide what to run; the driver
// owns the workers, the budget, signals, progress, the totals and the exit code.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "sim/host/base/output.hpp"
#include "sim/host/base/status_line.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/host/search/policy.hpp"

namespace snowflk::tools {

/// Nothing: no limit.
using Budget = std::optional<std::chrono::nanoseconds>;

/// Parses the value of --budget, or prints an error that shows `example`.
OrExit<Budget> parse_budget(const std::string& text, std::string_view example = "10m");
/// The CPU time of this process so far, summed over its threads.
u64 cpu_time_ns();

struct SearchLimits {
  u32 jobs = 1;
  Budget budget{};
};

struct SearchSummary {
  u64 passed = 0;
  u64 failed = 0;
  Exit first_failure = Exit::pass;
  u64 cpu_ns = 0;  // only with SearchPolicy::cpu_budget

  // Only run_seeds() counts the rest.
  u64 excused = 0;    // among those that passed
  u64 undecided = 0;  // among those that passed
  u64 waived = 0;     // runs that violated a waived property
  u64 twice = 0;      // runs that were repeated and compared
  u64 events = 0;
  std::vector<sim::AnswerCount> answers{};  // of the runs that passed

  [[nodiscard]] u64 runs() const { return passed + failed; }
};

/// The default share of seeds that run twice, in millionths.
inline constexpr u32 kTwicePpm = 50'000;

/// Whether `seed` is run twice. Exactly `twice_ppm` of a million seeds in a row are, evenly spread,
/// whichever command runs them. REQUIRES: twice_ppm <= 1'000'000.
bool is_run_twice(u64 seed, u32 twice_ppm);

class SearchDriver {
 public:
  /// Returns the progress line. It is called a few times a second, even without a terminal.
  using Status = std::function<std::string()>;

  explicit SearchDriver(const SearchPolicy& policy, const SearchLimits& limits = {});

  /// Continues the totals of an earlier process.
  void resume(const SearchSummary& earlier) { summary_ = earlier; }

  /// Calls `work` for each item in a worker, and `take` here with the results in order, until it
  /// returns false. Returns whether the search may continue with another batch.
  bool run_batch(sim::SeedRange items, const std::function<std::string(u64)>& work,
                 const std::function<bool(const sim::SeedResult&)>& take, const Status& status);
  /// Counts the verdict of an item of a batch.
  void record(Exit verdict);

  /// A batch of seeds, whose results are recorded after `take` has seen them.
  ///
  /// Some seeds run twice. The second run periodically continues from a copy of its world, and must
  /// end with the same digest and state as the first.
  void run_seeds(sim::SeedRange seeds, u32 twice_ppm, const RunSeed& run_seed,
                 const std::function<bool(Finished&)>& take);

  /// Whether `run` should leave a trace, after `earlier` comparable failures.
  [[nodiscard]] bool wants_trace(const Finished& run, u64 earlier) const;
  /// Removes the progress line, so that a result can be printed.
  void clear_status() { status_.clear(); }

  [[nodiscard]] const SearchSummary& summary() const { return summary_; }
  [[nodiscard]] const SearchLimits& limits() const { return limits_; }
  /// The time since the first batch began.
  [[nodiscard]] std::chrono::nanoseconds elapsed() const;
  [[nodiscard]] bool interrupted() const { return signals_ && StopSignals::asked(); }
  [[nodiscard]] bool failed_to_start() const { return failed_to_start_; }
  /// `complete`: no item is left to run.
  [[nodiscard]] Exit exit_code(bool complete) const;

 private:
  [[nodiscard]] bool is_budget_spent() const;
  void record(const Finished& run);

  SearchPolicy policy_;
  SearchLimits limits_;
  std::optional<StopSignals> signals_;
  StatusLine status_;
  std::optional<std::chrono::steady_clock::time_point> begun_;
  SearchSummary summary_;
  bool failed_to_start_ = false;
};

/// Runs one seed in a worker, so that a crash is a result. Nothing: no worker could be started.
std::optional<Finished> run_in_worker(const Loaded& loaded, u64 seed);

}  // namespace snowflk::tools
