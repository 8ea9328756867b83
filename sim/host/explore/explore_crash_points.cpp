#include <algorithm>
#include <array>
#include <sstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/strategies.hpp"
#include "sim/host/shrink/watched_effort.hpp"
#include "sim/search/trial.hpp"

namespace snowflk::tools {
namespace {

using sim::scenario::CrashPoint;
using sim::search::CrashCounts;
using sim::search::CrashLimits;

/// The crash points of one item share the run that leads up to them.
constexpr u64 kPointsPerItem = 8;

struct CrashCount {
  std::string_view name;
  u64 CrashCounts::* value;
};
/// What is counted, in the order in which it is printed.
constexpr std::array kCrashCounts{CrashCount{"points", &CrashCounts::points},
                                  CrashCount{"forks", &CrashCounts::forks},
                                  CrashCount{"events", &CrashCounts::events},
                                  CrashCount{"subsets_complete", &CrashCounts::complete},
                                  CrashCount{"sampled", &CrashCounts::sampled},
                                  CrashCount{"drawn", &CrashCounts::drawn}};

class ByCrashPoints final : public Strategy {
 public:
  explicit ByCrashPoints(const CrashLimits& limits)
      : Strategy({.name = "crash-points", .found_as = "crash", .endless = false}),
        limits_(limits) {}

  void identity(KeptMembers& members) override {
    members.number("choices_max", limits_.choices_max, 0, kCrashChoicesMax);
    members.number("samples", limits_.samples, 2, kCrashSamplesMax);
  }
  void progress(KeptMembers& members) override {
    for (const auto& [name, value] : kCrashCounts) members.count(name, counts_.*value);
  }

  std::optional<Exit> prepare(const Explored& explored) override {
    const sim::scenario::Scenario& scenario = explored.loaded.scenario;
    WatchedEffort effort{explored.loaded.target, 1};
    const auto itself = sim::search::try_out(scenario, explored.seed, effort).failure;
    if (itself.none()) {
      points_ = sim::search::crash_points_of(
          scenario, sim::scenario::run_options(scenario, explored.seed), effort);
    }
    effort.clear();
    if (effort.stopped()) {
      complain("stopped: by a signal, before the first crash");
      return Exit::unfinished;
    }
    if (!itself.none()) {
      complain(
          fmt::format("{} fails without any crash: {}", explored.loaded.name, itself.sentence));
      return exit_of(itself);
    }
    return std::nullopt;
  }
  [[nodiscard]] u64 items() const override {
    return (points_.size() + kPointsPerItem - 1) / kPointsPerItem;
  }
  [[nodiscard]] u64 runs_per_item() const override { return kPointsPerItem; }

  /// Returns a line of counts, then the members that describe the crash that led to a failure.
  [[nodiscard]] std::string try_item(const Explored& explored, u64 item,
                                     const AboutTo& about_to) const override {
    const sim::scenario::Scenario& scenario = explored.loaded.scenario;
    const u64 first = item * kPointsPerItem;
    const auto points =
        std::span{points_}.subspan(first, std::min(kPointsPerItem, points_.size() - first));
    const auto tell = [&](const CrashPoint& point) {
      if (about_to) about_to(write(point));
    };
    const auto trial = try_crash_points(
        scenario, sim::scenario::run_options(scenario, explored.seed), points, limits_, tell);
    std::string text;
    for (const auto& [name, value] : kCrashCounts) text += fmt::format("{} ", trial.counts.*value);
    text += '\n';
    if (trial.finding) text += write(trial.finding->point);
    return text;
  }
  std::string count(const Explored&, u64 /*item*/, const std::string& result) override {
    std::istringstream in{result};
    for (const auto& [name, value] : kCrashCounts) {
      u64 more = 0;
      in >> more;
      counts_.*value += more;
    }
    return result.substr(result.find('\n') + 1);
  }

  [[nodiscard]] std::string headline(const Explored& explored) const override {
    return fmt::format(
        "explored {}, seed {}: a crash of the process and of the machine at each effect, with all "
        "subsets of up to {} unsynced sectors, or {} subsets of more",
        explored.loaded.name, explored.seed, limits_.choices_max, limits_.samples);
  }
  [[nodiscard]] std::string summary(const Explored&, const ExploreEnd& end) const override {
    std::string text;
    for (const auto& [name, value] : kCrashCounts) {
      text += fmt::format("{}={} ", name, counts_.*value);
      if (name == "points") text += fmt::format("of={} ", points_.size());
    }
    return text + fmt::format("cpu_s={:.1f} complete={} violations={}",
                              static_cast<double>(end.cpu_ns) / 1e9, end.complete ? "yes" : "no",
                              end.found ? 1 : 0);
  }
  void add_json(nlohmann::ordered_json& json, const Explored&,
                const ExploreEnd& end) const override {
    for (const auto& [name, value] : kCrashCounts) json[std::string{name}] = counts_.*value;
    json["of"] = points_.size();
    json["cpu_ns"] = end.cpu_ns;
    json["complete"] = end.complete;
    json["violations"] = end.found ? 1 : 0;
  }

 private:
  CrashLimits limits_;
  std::vector<CrashPoint> points_;
  CrashCounts counts_;
};

}  // namespace

std::unique_ptr<Strategy> explore_by_crash_points(const CrashLimits& limits) {
  return std::make_unique<ByCrashPoints>(limits);
}

}  // namespace snowflk::tools
