// `sim explore` by trying runs. A strategy says what to try and what to count; the loop is the same
// for all of them: it tries numbered items in worker processes, within a budget, saves the search
// so that it can be resumed, and writes what it finds as a scenario file.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "sim/host/base/summary.hpp"
#include "sim/host/explore/explore_search.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/verdict.hpp"
#include "sim/search/trial.hpp"

namespace snowflk::host {

/// What the command line says to every strategy.
struct RunsArguments {
  std::string scenario;     // a file, or "swarm"; empty: short random worlds
  std::string seed;         // empty: the strategy's own
  std::string found = ".";  // the directory for what is found
  u64 runs_max = 0;         // 0: no limit
  sim::Scope scope{};       // only its time scale
};

/// Which runs are explored.
struct Explored {
  Loaded loaded;
  u64 seed = 1;  // the seed, or the first of them
  u64 next = 0;  // the first item that has not been tried
};

/// How far the search came.
struct ExploreEnd {
  u64 cpu_ns = 0;         // of all calls that worked on this search
  bool complete = false;  // every item was tried
  bool found = false;     // a run failed

  void add_cpu_time(Summary& line) const {
    line.text("cpu_s", fmt::format("{:.1f}", static_cast<double>(cpu_ns) / 1e9));
    line.json().member("cpu_ns", cpu_ns);
  }
};

/// What a worker sends back for one item.
struct ItemResult {
  std::string found;  // the scenario members that describe the failed run; empty: none failed
  std::vector<u64> counts{};  // The strategy defines their meaning.
  std::map<u64, u64> features{};

  Evidence evidence{};  // of the run that the forks or crashes branch from
  SNOWFLK_STATE(found, counts, features, evidence);
};

/// Receives the members of a scenario file (such as "\"forks\": [...]") that describe the run which
/// is about to begin.
using AboutTo = std::function<void(const std::string& members)>;

/// A way to choose runs. Items are numbered. An endless strategy has an item for each seed, with
/// the seed as its number; any other has a fixed number of items, from 0 on, all of one seed.
class Strategy {
 public:
  struct Traits {
    std::string_view name;      // of its option, without the dashes
    std::string_view found_as;  // what the names of its scenario files end in
    bool endless;
  };

  explicit Strategy(const Traits& traits) : traits_(traits) {}
  Strategy(const Strategy&) = delete;
  Strategy& operator=(const Strategy&) = delete;
  virtual ~Strategy() = default;
  [[nodiscard]] const Traits& traits() const { return traits_; }

  /// The members that distinguish this search from another of the same strategy and scenario.
  virtual void identity(SavedFields& members) = 0;
  /// The members that record its progress.
  virtual void progress(SavedFields& members) = 0;

  /// Before the first item. Returns an exit code, after printing why, if these runs cannot be
  /// explored.
  virtual std::optional<Exit> prepare(const Explored& explored) = 0;
  /// How many items there are. Not called for an endless strategy.
  [[nodiscard]] virtual u64 items() const { return 0; }
  /// How many runs an item counts as in --budget-runs.
  [[nodiscard]] virtual u64 runs_per_item() const { return 1; }
  /// Called before the items from `next` on are tried. Returns the item before which it must be
  /// called again. All earlier items have been counted by then.
  virtual u64 begin_batch(const Explored& /*explored*/) { return UINT64_MAX; }

  /// Tries an item, in a worker process. What it returns goes to count().
  [[nodiscard]] virtual ItemResult try_item(const Explored& explored, u64 item,
                                            const AboutTo& about_to) const = 0;
  /// Adds up what an item returned, in the order of items.
  virtual void count(const ItemResult& result) = 0;

  // What is printed at the end.
  [[nodiscard]] virtual std::string headline(const Explored& explored) const = 0;
  virtual void summarize(const Explored& explored, const ExploreEnd& end, Summary& line) const = 0;

 private:
  Traits traits_;
};

/// The exit code for a run that failed so.
Exit exit_of(const sim::search::Failure& failure);

/// Explores until a run fails, every item has been tried, the budget is spent or a signal comes.
Exit explore_runs(const Target& target, Strategy& strategy, const RunsArguments& runs,
                  const SearchArguments& search);

}  // namespace snowflk::host
