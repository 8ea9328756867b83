#include <sstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/strategies.hpp"
#include "sim/host/search/progress.hpp"

namespace snowflk::tools {
namespace {

using sim::scenario::ForkPoint;
using sim::search::FeatureCounts;
using sim::search::ForkLimits;

/// Families in a batch know the features that earlier batches have seen. A larger batch would learn
/// later; a smaller one could not keep all jobs busy.
constexpr u64 kFamiliesPerBatch = 16;

/// Feature, times, feature, times ...
std::vector<u64> list_of(const FeatureCounts& counts) {
  std::vector<u64> list;
  for (const auto& [feature, times] : counts) {
    list.push_back(feature);
    list.push_back(times);
  }
  return list;
}

FeatureCounts features_of(const std::vector<u64>& list) {
  FeatureCounts counts;
  for (std::size_t at = 0; at + 1 < list.size(); at += 2) counts[list[at]] = list[at + 1];
  return counts;
}

/// An item is a family: the run of one seed, with its forks and theirs.
class ByForks final : public Strategy {
 public:
  explicit ByForks(const ForkLimits& limits)
      : Strategy({.name = "forks", .found_as = "forks", .endless = true}), limits_(limits) {}

  void identity(KeptMembers& members) override {
    members.number("forks_of_family", limits_.forks, 1, kForksOfSeedMax);
    members.number("kept", limits_.kept, 1, kForksOfSeedMax);
  }
  void progress(KeptMembers& members) override {
    members.count("states", states_);
    members.count("forks", forks_);
    members.count("events", events_);
    list_features(members, "known", known_);
    list_features(members, "seen", seen_);
  }

  std::optional<Exit> prepare(const Explored& explored) override {
    if (explored.loaded.scenario.script.empty()) return std::nullopt;
    return refuse(fmt::format("--forks: {} has a script, so there are no random choices to fork",
                              explored.loaded.name));
  }
  [[nodiscard]] u64 runs_per_item() const override { return u64{limits_.forks} + 1; }
  u64 begin_batch(const Explored& explored) override {
    const u64 in_batch = (explored.next - explored.seed) % kFamiliesPerBatch;
    if (in_batch == 0) known_ = seen_;  // else a resumed search is in the middle of a batch
    return explored.next - in_batch + kFamiliesPerBatch;
  }

  /// Returns a line of counts, a line with the forks of the run that failed, and the features that
  /// the family has seen.
  [[nodiscard]] std::string try_item(const Explored& explored, u64 seed,
                                     const AboutTo& about_to) const override {
    const sim::scenario::Scenario& scenario = explored.loaded.scenario;
    const auto tell = [&](const std::vector<ForkPoint>& forks) {
      if (about_to) about_to(write(forks));
    };
    const auto family =
        explore_family(scenario, sim::scenario::run_options(scenario, seed), known_, limits_, tell);
    std::string text = fmt::format("{} {} {}\n", family.states, family.forks, family.events);
    if (family.finding) text += write(family.finding->forks);
    text += '\n';
    for (const auto& [feature, times] : family.seen) text += fmt::format("{} {}\n", feature, times);
    return text;
  }
  std::string count(const Explored&, u64 /*seed*/, const std::string& result) override {
    std::istringstream in{result};
    u64 states = 0;
    u64 forks = 0;
    u64 events = 0;
    in >> states >> forks >> events;
    states_ += states;
    forks_ += forks;
    events_ += events;
    std::string members;
    std::getline(in, members);  // the rest of the first line
    std::getline(in, members);
    u64 feature = 0;
    u64 times = 0;
    while (in >> feature >> times) seen_[feature] += times;
    return members;
  }

  [[nodiscard]] std::string headline(const Explored& explored) const override {
    return fmt::format(
        "explored {} from seed {} on, each seed with {} forks from states with rare features",
        explored.loaded.name, explored.seed, limits_.forks);
  }
  [[nodiscard]] std::string summary(const Explored& explored,
                                    const ExploreEnd& end) const override {
    return fmt::format(
        "families={} forks={} states={} features={} events={} forks_per_cpu_s={} cpu_s={:.1f} "
        "violations={}",
        explored.next - explored.seed, forks_, states_, seen_.size(), events_,
        per_second(forks_, end.cpu_ns), static_cast<double>(end.cpu_ns) / 1e9, end.found ? 1 : 0);
  }
  void add_json(nlohmann::ordered_json& json, const Explored& explored,
                const ExploreEnd& end) const override {
    json["families"] = explored.next - explored.seed;
    json["forks"] = forks_;
    json["states"] = states_;
    json["features"] = seen_.size();
    json["events"] = events_;
    json["cpu_ns"] = end.cpu_ns;
    json["violations"] = end.found ? 1 : 0;
  }

 private:
  static void list_features(KeptMembers& members, std::string_view key, FeatureCounts& counts) {
    std::vector<u64> list = list_of(counts);
    members.numbers(key, list);
    if (members.reads()) counts = features_of(list);
  }

  ForkLimits limits_;
  u64 states_ = 0;
  u64 forks_ = 0;
  u64 events_ = 0;
  FeatureCounts known_;  // seen before the present batch
  FeatureCounts seen_;
};

}  // namespace

std::unique_ptr<Strategy> explore_by_forks(const ForkLimits& limits) {
  return std::make_unique<ByForks>(limits);
}

}  // namespace snowflk::tools
