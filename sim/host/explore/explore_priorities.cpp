#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/explore_runs.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::host {
namespace {

/// The default maximum event delays, from a fast network to a long outage. Seeds cycle through
/// them.
constexpr std::array kDefaultDelayWindows{milliseconds(20), milliseconds(200), seconds(1),
                                          seconds(5)};

class PriorityStrategy final : public Strategy {
 public:
  explicit PriorityStrategy(const PriorityArguments& arguments)
      : Strategy({.name = "priorities", .file_suffix = "priorities", .is_open_ended = true}),
        arguments_(arguments) {}

  void identity(CheckpointFields& fields) override {
    fields.number("depth", arguments_.depth, 1, sim::kPriorityDepthMax);
    fields.number("steps", arguments_.steps, 1, kPriorityStepsMax);
    fields.text("window", arguments_.window);
  }
  void progress(CheckpointFields& fields) override {
    fields.count("events", events_);
    fields.number("nodes", nodes_, 0, sim::kNodesMax);
  }

  std::optional<Exit> prepare(const ExploreState&) override {
    if (arguments_.window.empty()) return std::nullopt;
    window_ = sim::scenario::parse_duration(arguments_.window);
    if (window_) return std::nullopt;
    return fail_with(fmt::format("--window: expected a duration such as 200ms, found \"{}\"",
                                 arguments_.window));
  }

  [[nodiscard]] ItemResult run_item(const ExploreState& search_state, u64 seed,
                                    const BeforeRunCallback& before_run) const override {
    sim::scenario::Scenario scenario = search_state.loaded.scenario;
    scenario.deviations.priorities = options_of(seed);
    if (before_run) before_run(sim::scenario::write(options_of(seed)));
    const auto options = sim::scenario::run_options(scenario, seed);
    const auto result = sim::scenario::run_with_options(scenario, options, nullptr);
    return {.found = result.violation ? sim::scenario::write(options_of(seed)) : "",
            .counts = {result.events, options.nodes},
            .evidence = result.evidence};
  }

  void count(const ItemResult& result) override {
    events_ += result.counts[0];
    nodes_ = std::max(nodes_, static_cast<u32>(result.counts[1]));
  }

  [[nodiscard]] std::string headline(const ExploreState& search_state) const override {
    return fmt::format(
        "explored {} from seed {} on, scheduling up to {} event queues by random priorities that "
        "change at {} of the first {} steps\nwindow: {}. If an ordering of {} events within this "
        "window causes a failure, each run finds it with a probability of at least "
        "1/({} * {}^{}) = {:.2g}",
        search_state.loaded.name, search_state.seed, lanes(), arguments_.depth - 1,
        arguments_.steps, arguments_.window.empty() ? "varies by seed" : arguments_.window,
        arguments_.depth, lanes(), arguments_.steps, arguments_.depth - 1, probability());
  }
  void summarize(const ExploreState& search_state, const ExploreOutcome& end,
                 Summary& line) const override {
    line.add("runs", search_state.next - search_state.seed).add("failed", end.found ? 1 : 0);
    line.add("events", events_).text("d", arguments_.depth).text("k", arguments_.steps);
    line.text("n", lanes()).text("p", fmt::format("{:.2g}", probability()));
    line.json().member("depth", arguments_.depth).member("steps", arguments_.steps);
    line.json().member("lanes", lanes()).key("probability").raw(dump_json(probability()));
    end.add_cpu_time(line);
  }

 private:
  [[nodiscard]] sim::PriorityOptions options_of(u64 seed) const {
    return {.depth = arguments_.depth,
            .steps = arguments_.steps,
            .window = window_.value_or(kDefaultDelayWindows[seed % kDefaultDelayWindows.size()])};
  }
  [[nodiscard]] u32 lanes() const { return sim::lane_count(std::max(nodes_, 1U)); }
  /// The PCT lower bound on hitting a bug of depth d: 1 / (n k^(d-1)). For display only.
  [[nodiscard]] double probability() const {
    double hit_probability = 1.0 / lanes();
    for (unsigned change = 1; change < arguments_.depth; ++change) {
      hit_probability /= static_cast<double>(arguments_.steps);
    }
    return hit_probability;
  }

  PriorityArguments arguments_;
  std::optional<Duration> window_;
  u64 events_ = 0;
  u32 nodes_ = 0;  // the largest cluster size so far
};

}  // namespace

std::unique_ptr<Strategy> explore_by_priorities(const PriorityArguments& arguments) {
  return std::make_unique<PriorityStrategy>(arguments);
}

}  // namespace snowflk::host
