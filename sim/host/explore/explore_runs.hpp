// The main loop of the sampling strategies of `sim explore`. It runs numbered work items in worker
// processes within a budget, checkpoints the search, and writes a failure as a scenario file. A
// Strategy defines the items and the statistics.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "sim/base/time/priorities.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/explore/explore_checkpoint.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/verdict.hpp"
#include "sim/search/crash_points.hpp"
#include "sim/search/forks.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::host {

/// Command-line options shared by the sampling strategies.
struct SamplingArguments {
  std::string scenario;     // a file, or "swarm"; empty: short random worlds
  std::string seed;         // empty: the default seed
  std::string found = ".";  // the directory for failing scenarios
  u64 runs_max = 0;         // 0: no limit
  sim::Scope scope{};       // Only `time_scale` is used.
};

/// The scenario being explored, and the search's position.
struct ExploreState {
  LoadedScenario loaded;
  u64 seed = 1;  // the only seed, or the first seed of an endless strategy
  u64 next = 0;  // the first item that has not been tried
};

/// The outcome of a search.
struct ExploreOutcome {
  u64 cpu_ns = 0;         // summed over all resumptions
  bool complete = false;  // every item was tried
  bool found = false;     // a run failed

  void add_cpu_time(Summary& line) const {
    line.text("cpu_s", fmt::format("{:.1f}", static_cast<double>(cpu_ns) / 1e9));
    line.json().member("cpu_ns", cpu_ns);
  }
};

/// What a worker sends back for one item.
struct ItemResult {
  std::string found;          // JSON members that reproduce the failed run; empty if none failed
  std::vector<u64> counts{};  // The strategy defines their meaning.
  std::map<u64, u64> features{};

  Evidence evidence{};  // of the run that the forks or crashes branch from
  SNOWFLK_STATE(found, counts, features, evidence);
};

/// Receives the members of a scenario file (such as "\"forks\": [...]") that describe the run which
/// is about to begin.
using BeforeRunCallback = std::function<void(const std::string& members)>;

/// A way to choose runs. Items are numbered. An endless strategy has an item for each seed, with
/// the seed as its number; any other has a fixed number of items, from 0 on, all of one seed.
class Strategy {
 public:
  struct Traits {
    std::string_view name;         // its command-line flag, without the dashes
    std::string_view file_suffix;  // the suffix of its scenario file names
    bool is_open_ended;
  };

  explicit Strategy(const Traits& traits) : traits_(traits) {}
  Strategy(const Strategy&) = delete;
  Strategy& operator=(const Strategy&) = delete;
  virtual ~Strategy() = default;
  [[nodiscard]] const Traits& traits() const { return traits_; }

  /// Saves or loads the parameters that identify this search.
  virtual void identity(CheckpointFields& members) = 0;
  /// Saves or loads the progress counters.
  virtual void progress(CheckpointFields& members) = 0;

  /// Called before the first item. Prints an error and returns an exit code if the strategy cannot
  /// explore this scenario.
  virtual std::optional<Exit> prepare(const ExploreState& search_state) = 0;
  /// How many items there are. Not called for an endless strategy.
  [[nodiscard]] virtual u64 items() const { return 0; }
  /// How many runs an item counts as in --budget-runs.
  [[nodiscard]] virtual u64 runs_per_item() const { return 1; }
  /// Starts a batch at item `next`, and returns its exclusive end. count() has seen all earlier
  /// items.
  virtual u64 begin_batch(const ExploreState& /*search_state*/) { return UINT64_MAX; }

  /// Tries an item, in a worker process. What it returns goes to count().
  [[nodiscard]] virtual ItemResult run_item(const ExploreState& search_state, u64 item,
                                            const BeforeRunCallback& before_run) const = 0;
  /// Accumulates the result of an item. Called in item order.
  virtual void count(const ItemResult& result) = 0;

  // These format the final report.
  [[nodiscard]] virtual std::string headline(const ExploreState& search_state) const = 0;
  virtual void summarize(const ExploreState& search_state, const ExploreOutcome& end,
                         Summary& line) const = 0;

 private:
  Traits traits_;
};

/// Maps a failure to its exit code.
Exit exit_code_for(const sim::search::Failure& failure);

/// Explores until a run fails, every item has been tried, the budget is spent or a signal comes.
Exit explore_runs(const Target& target, Strategy& strategy, const SamplingArguments& runs,
                  const SearchArguments& search);

// The strategies of `sim explore` that sample runs.

inline constexpr u64 kPriorityStepsMax = 1'000'000'000;

struct PriorityArguments {
  unsigned depth = 3;
  u64 steps = 2000;
  std::string window;  // the maximum event delay; empty: varies by seed
};

/// --priorities: many seeds, each scheduled by random priorities.
std::unique_ptr<Strategy> explore_by_priorities(const PriorityArguments& arguments);

inline constexpr u32 kCrashChoicesMax = 20;
inline constexpr u32 kCrashSamplesMax = 1'000'000;

/// --crash-points: one run, and every way to crash at each of its effects.
std::unique_ptr<Strategy> explore_by_crash_points(const sim::search::CrashLimits& limits);

inline constexpr u32 kForksPerSeedMax = 100'000;

/// --forks: many seeds, each forked with new random choices at rarely seen states.
std::unique_ptr<Strategy> explore_by_forks(const sim::search::ForkLimits& limits);

}  // namespace snowflk::host
