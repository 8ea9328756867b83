
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/explore_runs.hpp"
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
      : Strategy({.name = "forks", .file_suffix = "forks", .is_open_ended = true}),
        limits_(limits) {}

  void identity(CheckpointFields& fields) override {
    fields.number("forks_of_family", limits_.forks, 1, kForksPerSeedMax);
    fields.number("kept", limits_.kept, 1, kForksPerSeedMax);
  }
  void progress(CheckpointFields& fields) override {
    fields.count("states", states_);
    fields.count("forks", forks_);
    fields.count("events", events_);
    fields.pairs("known", features_before_batch_);
    fields.pairs("seen", features_seen_);
  }

  std::optional<Exit> prepare(const ExploreState& search_state) override {
    if (search_state.loaded.scenario.script.empty()) return std::nullopt;
    return fail_with(fmt::format("--forks: {} has a script, so there are no random choices to fork",
                                 search_state.loaded.name));
  }
  [[nodiscard]] u64 runs_per_item() const override { return u64{limits_.forks} + 1; }
  u64 begin_batch(const ExploreState& search_state) override {
    const u64 offset_in_batch = (search_state.next - search_state.seed) % kForkSeedsPerBatch;
    // A search resumed in mid-batch keeps the features that it loaded from its checkpoint.
    if (offset_in_batch == 0) features_before_batch_ = features_seen_;
    return search_state.next - offset_in_batch + kForkSeedsPerBatch;
  }

  [[nodiscard]] ItemResult run_item(const ExploreState& search_state, u64 seed,
                                    const BeforeRunCallback& before_run) const override {
    const sim::scenario::Scenario& scenario = search_state.loaded.scenario;
    const auto notify = [&](const std::vector<ForkPoint>& forks) {
      if (before_run) before_run(write(forks));
    };
    const auto fork_result =
        explore_seed_forks(scenario, sim::scenario::run_options(scenario, seed),
                           features_before_batch_, limits_, notify);
    return {.found = fork_result.first_violation ? write(fork_result.first_violation->forks) : "",
            .counts = {fork_result.states, fork_result.forks, fork_result.events},
            .features = fork_result.seen,
            .evidence = sim::scenario::run(scenario, seed, nullptr).evidence};
  }

  void count(const ItemResult& result) override {
    states_ += result.counts[0];
    forks_ += result.counts[1];
    events_ += result.counts[2];
    for (const auto& [feature, hit_count] : result.features) features_seen_[feature] += hit_count;
  }

  [[nodiscard]] std::string headline(const ExploreState& search_state) const override {
    return fmt::format(
        "explored {} from seed {} on, forking each seed's run {} times at rarely seen states",
        search_state.loaded.name, search_state.seed, limits_.forks);
  }
  void summarize(const ExploreState& search_state, const ExploreOutcome& end,
                 Summary& line) const override {
    line.add("families", search_state.next - search_state.seed).add("forks", forks_);
    line.add("states", states_).add("features", features_seen_.size()).add("events", events_);
    line.text("forks_per_cpu_s", per_second(forks_, end.cpu_ns));
    end.add_cpu_time(line);
    line.add("violations", end.found ? 1 : 0);
  }

 private:
  ForkLimits limits_;
  u64 states_ = 0;
  u64 forks_ = 0;
  u64 events_ = 0;
  FeatureCounts features_before_batch_;
  FeatureCounts features_seen_;
};

}  // namespace

std::unique_ptr<Strategy> explore_by_forks(const ForkLimits& limits) {
  return std::make_unique<ForkStrategy>(limits);
}

}  // namespace snowflk::host
