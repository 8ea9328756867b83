// The search driver. Swarm, campaign, hunt, explore and simulate<T> decide what to run; the driver
// owns the workers, the budget, the shard, signals, progress, failure files, the summary and the
// exit code.
//
// Runs execute in forked workers, so a crash is just a failed run. Results are consumed in item
// order, so they do not depend on --jobs. Not thread-safe.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/status_line.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/host/run/verdict.hpp"
#include "sim/host/search/policy.hpp"
#include "sim/host/search/shard.hpp"

namespace snowflk::host {

/// A time limit; nullopt means unlimited.
using Budget = std::optional<std::chrono::nanoseconds>;

/// Parses the value of --budget, or prints an error that shows `example`.
OrExit<Budget> parse_budget(const std::string& text, std::string_view example = "10m");
/// The CPU time of this process so far, summed over its threads.
u64 cpu_time_ns();

struct SearchOptions {
  u32 jobs = 1;
  Budget budget{};
  Shard shard{};
  u64 failures_max = 0;    // run_seeds() stops after this many; 0: no limit
  std::string failures{};  // the directory for failure files, or "none"
  bool json = false;
};

struct SearchSummary {
  u64 passed = 0;
  u64 failed = 0;
  Exit first_failure = Exit::pass;
  u64 cpu_ns = 0;  // only with SearchPolicy::budget_is_cpu_time

  Evidence evidence{};
  // Only run_seeds() updates the fields below.
  u64 inconclusive = 0;  // runs in `passed` that would be inconclusive on their own
  u64 twice = 0;         // runs that were repeated and compared
  u64 events = 0;
  u64 not_run = 0;                                // this shard's remaining seeds
  std::map<std::string, u64> traces{};            // trace files written, by signature_of()
  std::vector<sim::CommandReplyCount> answers{};  // reply counts of the passing runs

  [[nodiscard]] u64 runs() const { return passed + failed; }
};

/// The default share of seeds that run twice, in millionths.
inline constexpr u32 kDefaultRerunPpm = 50'000;

/// Whether `seed` is run twice to check determinism. Selects exactly `rerun_ppm` of any million
/// consecutive seeds, evenly spaced. REQUIRES: rerun_ppm <= 1'000'000.
bool is_run_twice(u64 seed, u32 rerun_ppm);

class SearchDriver {
 public:
  /// Returns the progress line. It is called a few times a second, even without a terminal.
  using Status = std::function<std::string()>;

  explicit SearchDriver(const SearchPolicy& policy, const SearchOptions& options = {});

  /// Starts from the totals that an earlier process saved, when resuming a search.
  void resume(const SearchSummary& earlier) { summary_ = earlier; }

  using ResultTest = std::function<bool(const sim::SeedResult&)>;
  /// Calls `work` for each item in a worker, and `on_result` here with the results in order, until
  /// it returns false. If the budget or a signal ends the batch, `on_result` also gets the results
  /// behind an unfinished item for which `is_failure` holds. Returns whether the search may
  /// continue with another batch.
  bool run_batch(sim::SeedRange items, const std::function<std::string(u64)>& work,
                 const ResultTest& on_result, const ResultTest& is_failure, const Status& status);
  /// Calls `search`, whose batches the budget then does not end.
  void run_without_budget(const std::function<void()>& search) {
    const Budget budget = std::exchange(options_.budget, {});
    search();
    options_.budget = budget;
  }
  /// Counts the verdict of an item of a batch.
  void record(Exit verdict);
  void record(const Evidence& evidence) { summary_.evidence.add(evidence); }

  /// Derives a distinct seed per shard, for searches that generate their own runs.
  [[nodiscard]] u64 shard_seed(u64 seed) const {
    return seed * options_.shard.count + options_.shard.index;
  }

  /// Runs this shard's part of `seeds`, except those that an earlier process has run. A result is
  /// recorded after `on_result` has seen it. REQUIRES: there are no fewer seeds than shards.
  ///
  /// Some seeds run twice. The second run periodically continues from a copy of its world, and must
  /// end with the same digest and state as the first. Unless `rerun_ppm` is 0, a few of the first
  /// runs and some later ones are also checked for global state.
  void run_seeds(sim::SeedRange seeds, u32 rerun_ppm, const RunSeed& run_seed,
                 const std::function<bool(CompletedRun&)>& on_result);

  [[nodiscard]] bool saves_failures() const { return options_.failures != "none"; }
  /// Creates the directory for failure files, and returns the path of `name` in it.
  [[nodiscard]] std::string failure_path(const std::string& name) const;
  /// Writes a failure file, and returns its path.
  [[nodiscard]] std::expected<std::string, FileError> save_failure(const std::string& name,
                                                                   std::string_view text) const;
  /// Writes the trace and the HTML report of a failed run, if the policy asks for them.
  void save_trace(const LoadedScenario& loaded, CompletedRun& run);

  Output& out() { return out_; }
  /// Prints `text` at once, unless the output is JSON.
  void print_text(std::string_view text);
  /// Prints the summary, and returns the exit code. `complete`: no item is left to run.
  /// A search that has tested nothing is inconclusive, and does not pass.
  /// Appends the evidence to `line`, and then `suffix` to its text.
  [[nodiscard]] Exit finish(Summary& line, bool complete, std::string_view suffix = {});
  /// Removes the progress line, so that a result can be printed.
  void clear_status() { status_.clear(); }

  [[nodiscard]] const SearchSummary& summary() const { return summary_; }
  /// The runs to report as passed: none if the search as a whole is inconclusive.
  [[nodiscard]] u64 passed() const;
  [[nodiscard]] const SearchOptions& options() const { return options_; }
  /// The time since the first batch began.
  [[nodiscard]] std::chrono::nanoseconds elapsed() const;
  [[nodiscard]] bool interrupted() const { return signals_ && StopSignals::was_requested(); }
  [[nodiscard]] bool failed_to_start() const { return failed_to_start_; }

 private:
  [[nodiscard]] Exit exit_code(bool complete, bool inconclusive) const;
  [[nodiscard]] bool is_budget_spent() const;
  void record(const CompletedRun& run);

  SearchPolicy policy_;
  SearchOptions options_;
  std::optional<StopSignals> signals_;
  StatusLine status_;
  Output out_;
  std::optional<std::chrono::steady_clock::time_point> started_at_;
  SearchSummary summary_;
  bool failed_to_start_ = false;
};

/// Runs one seed in a worker, so that a crash becomes a result. Returns nullopt if no worker
/// starts.
std::optional<CompletedRun> run_in_worker(const LoadedScenario& loaded, u64 seed);

}  // namespace snowflk::host
