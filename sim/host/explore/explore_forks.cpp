
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/strategies.hpp"
#include "sim/host/search/progress.hpp"

namespace snowflk::host {
namespace {

using sim::scenario::ForkPoint;
using sim::search::FeatureCounts;
using sim::search::ForkLimits;

/// Seeds per batch. Coverage feedback is shared only between batches, so a larger batch delays it,
/// and a smaller one leaves workers idle.
constexpr u64 kForkSeedsPerBatch = 16;

/// Each work item is a "family": the run of one seed and all runs forked from it, transitively.
class ForkStrategy final : public Strategy {
 public:
  explicit ForkStrategy(const ForkLimits& limits)
      : Strategy({.name = "forks", .file_suffix = "forks", .endless = true}), limits_(limits) {}

  void identity(CheckpointFields& members) override {
    members.number("forks_of_family", limits_.forks, 1, kForksPerSeedMax);
    members.number("kept", limits_.kept, 1, kForksPerSeedMax);
  }
  void progress(CheckpointFields& members) override {
    members.count("states", states_);
    members.count("forks", forks_);
    members.count("events", events_);
    members.pairs("known", known_);
    members.pairs("seen", seen_);
  }

  std::optional<Exit> prepare(const ExploreState& explored) override {
    if (explored.loaded.scenario.script.empty()) return std::nullopt;
    return fail_with(fmt::format("--forks: {} has a script, so there are no random choices to fork",
                                 explored.loaded.name));
  }
  [[nodiscard]] u64 runs_per_item() const override { return u64{limits_.forks} + 1; }
  u64 begin_batch(const ExploreState& explored) override {
    const u64 in_batch = (explored.next - explored.seed) % kForkSeedsPerBatch;
    if (in_batch == 0) known_ = seen_;  // else a resumed search is in the middle of a batch
    return explored.next - in_batch + kForkSeedsPerBatch;
  }

  [[nodiscard]] ItemResult try_item(const ExploreState& explored, u64 seed,
                                    const BeforeRunCallback& before_run) const override {
    const sim::scenario::Scenario& scenario = explored.loaded.scenario;
    const auto notify = [&](const std::vector<ForkPoint>& forks) {
      if (before_run) before_run(write(forks));
    };
    const auto family = explore_family(scenario, sim::scenario::run_options(scenario, seed), known_,
                                       limits_, notify);
    return {.found = family.finding ? write(family.finding->forks) : "",
            .counts = {family.states, family.forks, family.events},
            .features = family.seen,
            .evidence = sim::scenario::run(scenario, seed, nullptr).evidence};
  }

  void count(const ItemResult& result) override {
    states_ += result.counts[0];
    forks_ += result.counts[1];
    events_ += result.counts[2];
    for (const auto& [feature, times] : result.features) seen_[feature] += times;
  }

  [[nodiscard]] std::string headline(const ExploreState& explored) const override {
    return fmt::format(
        "explored {} from seed {} on, each seed with {} forks from states with rare features",
        explored.loaded.name, explored.seed, limits_.forks);
  }
  void summarize(const ExploreState& explored, const ExploreOutcome& end,
                 Summary& line) const override {
    line.add("families", explored.next - explored.seed).add("forks", forks_);
    line.add("states", states_).add("features", seen_.size()).add("events", events_);
    line.text("forks_per_cpu_s", per_second(forks_, end.cpu_ns));
    end.add_cpu_time(line);
    line.add("violations", end.found ? 1 : 0);
  }

 private:
  ForkLimits limits_;
  u64 states_ = 0;
  u64 forks_ = 0;
  u64 events_ = 0;
  FeatureCounts known_;  // seen before the present batch
  FeatureCounts seen_;
};

}  // namespace

std::unique_ptr<Strategy> explore_by_forks(const ForkLimits& limits) {
  return std::make_unique<ForkStrategy>(limits);
}

}  // namespace snowflk::host
