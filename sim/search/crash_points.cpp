#include "sim/search/crash_points.hpp"

#include <algorithm>
#include <map>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::search {

using scenario::CrashPoint;
using scenario::RunState;

namespace {

/// Collects the crash points that occur before faults are healed.
class CrashPointCollector final : public CancellableWatcher {
 public:
  using CancellableWatcher::CancellableWatcher;
  void event(const World& world, const StepRecord& record) override {
    if (world.healed()) return;
    if (const auto* done = std::get_if<DiskOpFinished>(&record.what); done != nullptr) {
      if (!done->refused) {
        add(record, name_of(done->action), 1, true);
        add(record, name_of(done->action), 1, false);
      }
    }
    std::map<std::string_view, u32> counts;
    for (const node::Send& send : record.effects->sends) {
      add_crash_points_at_sends(record, frame_name(send.frame), counts);
    }
    for (std::size_t reply = 0; reply < record.effects->replies.size(); ++reply) {
      add_crash_points_at_sends(record, "reply", counts);
    }
    std::vector<UserCall> calls;
    if (record.stepped) world.host(record.node).description().append_calls(calls);
    for (u32 nth = 2; !calls.empty() && nth <= calls.back().effects_in_step; ++nth) {
      add(record, kCallEffect, nth, true);
    }
  }
  [[nodiscard]] std::vector<CrashPoint> take() { return std::move(points_); }

 private:
  void add_crash_points_at_sends(const StepRecord& record, std::string_view effect,
                                 std::map<std::string_view, u32>& counts) {
    const bool first = counts.empty();
    const u32 nth = counts[effect] += 1;
    if (first) add(record, effect, nth, true);
    add(record, effect, nth, false);
  }
  void add(const StepRecord& record, std::string_view effect, u32 nth, bool before) {
    points_.push_back(CrashPoint{.event = record.event.value,
                                 .node = record.node,
                                 .before = before,
                                 .effect = std::string{effect},
                                 .nth = nth});
  }

  std::vector<CrashPoint> points_;
};

/// Formats `subset` as '0' and '1' characters, lowest bit first. The result is never empty.
std::string subset_to_keep_mask(u64 subset, u64 count) {
  std::string keep;
  for (u64 bit = 0; bit < std::max<u64>(count, 1); ++bit) {
    keep += (subset >> bit & 1) != 0 ? '1' : '0';
  }
  return keep;
}

std::string random_keep_mask(Prng& random, u64 count) {
  std::string keep;
  for (u64 bit = 0; bit < count; ++bit) keep += random.chance({1, 2}) ? '1' : '0';
  return keep;
}

class CrashPointTester final : public scenario::BranchExplorer {
 public:
  CrashPointTester(std::span<const CrashPoint> points, const CrashLimits& limits,
                   const std::function<void(const CrashPoint&)>& before_run)
      : points_(points), limits_(limits), before_run_(before_run) {}

  bool before_event(const RunState& run, VirtualTime limit, bool scripted_only) override {
    while (next_point_index_ < points_.size() &&
           points_[next_point_index_].event == run.world.counters().events + 1) {
      if (!try_crash_point(run, limit, scripted_only)) return true;  // The event is not due yet.
      if (result_.first_violation) return false;
      result_.counts.points += 1;
      next_point_index_ += 1;
    }
    return next_point_index_ < points_.size();
  }
  [[nodiscard]] CrashTestResult take() { return std::move(result_); }

 private:
  /// Tries every kind of crash at the next point. Returns false if its event is not due yet.
  bool try_crash_point(const RunState& run, VirtualTime limit, bool scripted_only) {
    CrashPoint point = points_[next_point_index_];
    if (!try_fork(run, limit, scripted_only, point)) return false;
    point.crash = CrashKind::machine;
    const auto try_keep_mask = [&](std::string keep) {
      if (result_.first_violation) return;
      point.keep = std::move(keep);
      static_cast<void>(try_fork(run, limit, scripted_only, point));
    };
    try_keep_mask("0");  // lose all unsynced writes; this also sets `unsynced_count_`
    const u64 count = unsynced_count_;
    if (count <= limits_.exhaustive_unsynced_items_max) {
      for (u64 subset = 1; subset < u64{1} << count; ++subset) {
        try_keep_mask(subset_to_keep_mask(subset, count));
      }
      result_.counts.complete += 1;
      return true;
    }
    try_keep_mask(std::string(count, '1'));
    Prng random = stream_of(run.world.options().seed, point.event, Stream::crash_points);
    for (u32 sample = 2; sample < limits_.samples; ++sample) {
      try_keep_mask(random_keep_mask(random, count));
    }
    result_.counts.sampled_points += 1;
    result_.counts.sampled_subsets += std::max(limits_.samples, 2U);
    return true;
  }

  /// Crashes a copy of the run at `point` and runs it to the end. Returns false if the event is not
  /// due yet.
  bool try_fork(const RunState& run, VirtualTime limit, bool scripted_only,
                const CrashPoint& point) {
    RunState fork = run;
    fork.explorer = nullptr;
    fork.watcher = nullptr;
    fork.arm(crash_trigger_of(point));
    before_run_(point);
    while (fork.armed_crash && !fork.violation) {
      const u64 before = fork.world.counters().events;
      scripted_only ? fork.run_scripted_events() : fork.advance(limit);
      if (fork.world.counters().events == before) return false;
    }
    unsynced_count_ = fork.world.host(point.node).disk.counters().unsynced_change_count;
    finish(fork);
    result_.counts.forks += 1;
    result_.counts.events += fork.world.counters().events - run.world.counters().events;
    if (fork.violation) {
      result_.first_violation = CrashFinding{.point = point, .violation = *fork.violation};
    }
    return true;
  }

  std::span<const CrashPoint> points_;
  CrashLimits limits_;
  const std::function<void(const CrashPoint&)>& before_run_;
  std::size_t next_point_index_ = 0;
  u64 unsynced_count_ = 0;
  CrashTestResult result_;
};

}  // namespace

std::vector<CrashPoint> crash_points_of(const scenario::Scenario& scenario,
                                        const WorldOptions& options, SearchContext& context) {
  CrashPointCollector effects{context};
  static_cast<void>(scenario::run_with_options(scenario, options, &effects));
  return effects.take();
}

CrashTestResult try_crash_points(const scenario::Scenario& scenario, const WorldOptions& options,
                                 std::span<const CrashPoint> points, const CrashLimits& limits,
                                 const std::function<void(const CrashPoint&)>& before_run) {
  CrashPointTester crash_tester{points, limits, before_run};
  static_cast<void>(scenario::run_with_options(scenario, options, nullptr, &crash_tester));
  return crash_tester.take();
}

}  // namespace snowflk::sim::search
