#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/explore_runs.hpp"
#include "sim/host/shrink/interactive_search_context.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::host {
namespace {

using sim::scenario::CrashPoint;
using sim::search::CrashCounts;
using sim::search::CrashLimits;

/// Crash points per work item. They share one execution of the run's prefix.
constexpr u64 kCrashPointsPerWorkItem = 8;

struct CrashCounterField {
  std::string_view name;
  u64 CrashCounts::* value;
};
/// The summary's counters, in output order.
constexpr std::array kCrashCounterFields{
    CrashCounterField{"points", &CrashCounts::points},
    CrashCounterField{"forks", &CrashCounts::forks},
    CrashCounterField{"events", &CrashCounts::events},
    CrashCounterField{"subsets_complete", &CrashCounts::complete},
    CrashCounterField{"sampled", &CrashCounts::sampled_points},
    CrashCounterField{"drawn", &CrashCounts::sampled_subsets}};

class CrashPointStrategy final : public Strategy {
 public:
  explicit CrashPointStrategy(const CrashLimits& limits)
      : Strategy({.name = "crash-points", .file_suffix = "crash", .is_open_ended = false}),
        limits_(limits) {}

  void identity(CheckpointFields& fields) override {
    fields.number("choices_max", limits_.exhaustive_unsynced_items_max, 0, kCrashChoicesMax);
    fields.number("samples", limits_.samples, 2, kCrashSamplesMax);
  }
  void progress(CheckpointFields& fields) override {
    for (const auto& [name, value] : kCrashCounterFields) fields.count(name, counts_.*value);
  }

  std::optional<Exit> prepare(const ExploreState& search_state) override {
    const sim::scenario::Scenario& scenario = search_state.loaded.scenario;
    InteractiveSearchContext context{search_state.loaded.target, 1};
    const auto baseline_failure =
        sim::search::run_candidate(scenario, search_state.seed, context).failure;
    if (baseline_failure.none()) {
      points_ = sim::search::crash_points_of(
          scenario, sim::scenario::run_options(scenario, search_state.seed), context);
    }
    context.clear();
    if (context.stopped()) {
      print_error("stopped: by a signal, before any crash point was tested");
      return Exit::unfinished;
    }
    if (!baseline_failure.none()) {
      print_error(fmt::format("{} fails even without an injected crash: {}",
                              search_state.loaded.name, baseline_failure.sentence));
      return exit_code_for(baseline_failure);
    }
    return std::nullopt;
  }
  [[nodiscard]] u64 items() const override {
    return (points_.size() + kCrashPointsPerWorkItem - 1) / kCrashPointsPerWorkItem;
  }
  [[nodiscard]] u64 runs_per_item() const override { return kCrashPointsPerWorkItem; }

  [[nodiscard]] ItemResult run_item(const ExploreState& search_state, u64 item,
                                    const BeforeRunCallback& before_run) const override {
    const sim::scenario::Scenario& scenario = search_state.loaded.scenario;
    const u64 first = item * kCrashPointsPerWorkItem;
    const auto points = std::span{points_}.subspan(
        first, std::min(kCrashPointsPerWorkItem, points_.size() - first));
    const auto notify = [&](const CrashPoint& point) {
      if (before_run) before_run(write(point));
    };
    const auto attempt = try_crash_points(
        scenario, sim::scenario::run_options(scenario, search_state.seed), points, limits_, notify);
    ItemResult result{.found =
                          attempt.first_violation ? write(attempt.first_violation->point) : ""};
    for (const auto& [name, value] : kCrashCounterFields) {
      result.counts.push_back(attempt.counts.*value);
    }
    if (item == 0) {
      result.evidence = sim::scenario::run(scenario, search_state.seed, nullptr).evidence;
    }
    return result;
  }

  void count(const ItemResult& result) override {
    auto next = result.counts.begin();
    for (const auto& [name, value] : kCrashCounterFields) counts_.*value += *next++;
  }

  [[nodiscard]] std::string headline(const ExploreState& search_state) const override {
    return fmt::format(
        "explored {}, seed {}: a process crash and a power loss at each effect, trying all "
        "subsets of up to {} unsynced sectors, or {} sampled subsets if there are more",
        search_state.loaded.name, search_state.seed, limits_.exhaustive_unsynced_items_max,
        limits_.samples);
  }
  void summarize(const ExploreState&, const ExploreOutcome& end, Summary& line) const override {
    for (const auto& [name, value] : kCrashCounterFields) {
      line.add(name, counts_.*value);
      if (name == "points") line.text("of", points_.size());
    }
    line.json().member("of", points_.size());
    end.add_cpu_time(line);
    line.add("complete", end.complete).add("violations", end.found ? 1 : 0);
  }

 private:
  CrashLimits limits_;
  std::vector<CrashPoint> points_;
  CrashCounts counts_;
};

}  // namespace

std::unique_ptr<Strategy> explore_by_crash_points(const CrashLimits& limits) {
  return std::make_unique<CrashPointStrategy>(limits);
}

}  // namespace snowflk::host
