#include "sim/systems/user/time_scale.hpp"

#include <algorithm>
#include <set>

#include "sim/base/user/user_frame.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/user/user_node.hpp"
#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kEventsUntilServedMax = 20'000;
constexpr u64 kEventsWhilePartitionedMax = 3'000;
constexpr u64 kEventsUntilWrittenMax = 3'000;
/// Timeouts up to this length need no scaling, because the default faults already outlast them.
constexpr Duration kUnscaledTimeoutMax = milliseconds(500);

class TimeScaleCalibration final : private scenario::Watcher {
 public:
  TimeScaleCalibration(const scenario::Scenario& empty, const WorldOptions& options)
      : run_(empty, options, this) {}

  MeasuredTimeScale measure() {
    probe(kEventsUntilServedMax, true);
    Duration longest_timeout = has_served_client() ? elapsed() : Duration{0};
    const std::set<Duration> timers = timer_lengths_;

    phase_start_ = run_.world.now();
    last_new_action_at_ = Duration{0};
    if (run_.world.system().faults->may_lose_messages(run_.world.options())) {
      for (const NodeId node : run_.world.nodes()) run_.controls().split(node_mask_of(node));
    }
    probe(kEventsWhilePartitionedMax, false);
    // The probe writes are sent at growing intervals, so they overestimate a timeout by up to 25%.
    // Prefer the exact length of a timer in that range, if the node set one.
    const auto matching_timer = timer_lengths_.lower_bound(last_new_action_at_ * 3 / 4);
    const bool has_timer =
        matching_timer != timer_lengths_.end() && *matching_timer <= last_new_action_at_;
    longest_timeout = std::max(longest_timeout, has_timer ? *matching_timer : last_new_action_at_);

    MeasuredTimeScale measured;
    for (const Duration timer : timers) {
      if (timer <= std::max(longest_timeout, elapsed())) {
        longest_timeout = std::max(longest_timeout, timer);
      } else if (timer > std::max(longest_timeout, kUnscaledTimeoutMax) * 4 && !run_.violation) {
        measured.ignored_timer = timer;
      }
    }
    // Backoff makes timers grow while links are cut, but not far beyond the time that has passed.
    if (!run_.violation && !timer_lengths_.empty() &&
        *timer_lengths_.rbegin() > std::max({longest_timeout, elapsed(), seconds(1)}) * 2) {
      measured.ignored_timer = *timer_lengths_.rbegin();
    }
    constexpr Duration kRoundingUnit = milliseconds(100);
    const Duration rounded = kRoundingUnit * (longest_timeout.value / kRoundingUnit.value);
    if (rounded > kUnscaledTimeoutMax) measured.scale = std::min(rounded, kTimeScaleMax);
    return measured;
  }

  bool writes_to_disk() {
    probe(kEventsUntilWrittenMax, true);
    return has_written_;
  }

  void restart_all() {
    for (const NodeId node : run_.world.nodes()) {
      run_.controls().crash(node, CrashKind::process);
      if (!run_.run_scripted_events()) return;
      run_.controls().restart(node);
    }
    std::ignore = run_.run_for(seconds(1));
  }

 private:
  [[nodiscard]] Duration elapsed() const { return run_.world.now() - phase_start_; }
  [[nodiscard]] bool has_clients() const {
    return run_.world.options().scope.stage != Stage::elections;
  }
  [[nodiscard]] bool has_served_client() const {
    return has_clients() ? has_reply_ : !run_.world.leader().nobody();
  }

  /// Sends a write to every node at growing intervals.
  void probe(u64 events, bool until_served) {
    const u64 last_event = run_.world.counters().events + events;
    const auto should_stop = [&] {
      return run_.violation || run_.world.counters().events >= last_event ||
             (until_served && has_served_client());
    };
    while (!should_stop() && elapsed() < kTimeScaleMax) {
      const VirtualTime next = run_.world.now() + std::max(milliseconds(20), elapsed() / 4);
      while (!should_stop() && run_.advance(next)) {
      }
      for (const NodeId node : run_.world.nodes()) {
        if (!should_stop() && has_clients()) write_to(node);
      }
    }
  }

  void write_to(NodeId node) {
    const bool is_integer = run_.world.system().traits.needs_integers;
    const std::string value = std::to_string(writes_.size() + (is_integer ? 1 : 0));
    const std::array<std::string_view, 3> words{"SET", is_integer ? "1" : "k0", value};
    writes_.emplace_back(node, run_.controls().propose(node, words, kTimeScaleMax));
  }

  void event(const World& world, const StepRecord& record) override {
    const auto observe = [&](NodeId node, std::string_view action) {
      if (seen_actions_.emplace(node, action).second) last_new_action_at_ = elapsed();
    };
    for (const auto& [node, write] : writes_) {
      if (world.history().operation(write).outcome != Outcome::ok) continue;
      has_reply_ = true;
      observe(node, "reply");
    }
    if (!record.stepped) return;
    has_written_ = has_written_ || !record.effects->disk.empty();
    for (const node::Send& send : record.effects->sends) {
      observe(record.node, frame_name(send.frame));
    }
    timer_lengths_.insert(
        dynamic_cast<const UserNode&>(*world.host(record.node).node).longest_timer());
  }

  scenario::RunState run_;
  VirtualTime phase_start_;  // start of the current calibration phase
  std::vector<std::pair<NodeId, OperationId>> writes_;
  // The kinds of messages that each node has sent.
  std::set<std::pair<NodeId, std::string>> seen_actions_;
  std::set<Duration> timer_lengths_;
  Duration last_new_action_at_;  // when `seen_actions_` last grew
  bool has_reply_ = false;
  bool has_written_ = false;
};

scenario::Scenario empty_scenario(const AnyProtocol& code, const Scope& scope) {
  scenario::Scenario empty;
  empty.user_code = &code;
  empty.scope = scope;
  empty.nodes = std::clamp(empty.nodes, scope.nodes_min, scope.nodes_max);
  empty.checked = false;
  return empty;
}

}  // namespace

bool writes_to_disk(const AnyProtocol& code) {
  const scenario::Scenario empty = empty_scenario(code, {});
  return TimeScaleCalibration{empty, scenario::run_options(empty, 1)}.writes_to_disk();
}

void write_and_restart(const AnyProtocol& code) {
  const scenario::Scenario empty = empty_scenario(code, {});
  TimeScaleCalibration calibration{empty, scenario::run_options(empty, 1)};
  std::ignore = calibration.writes_to_disk();
  calibration.restart_all();
}

MeasuredTimeScale calibrate_time_scale(const AnyProtocol& code, const Scope& scope) {
  const scenario::Scenario empty = empty_scenario(code, scope);
  WorldOptions options = scenario::run_options(empty, 1);
  // Nodes may use the timeouts that they are given. Those of generated worlds need no scaling,
  // unlike the server's, which a scenario has by default.
  const NodeSettings unscaled;
  options.node.election_timeout_min = unscaled.election_timeout_min;
  options.node.election_timeout_max = unscaled.election_timeout_max;
  options.node.heartbeat_interval = unscaled.heartbeat_interval;
  options.node.park_timeout = unscaled.park_timeout;
  options.node.request_timeout = unscaled.request_timeout;
  return TimeScaleCalibration{empty, options}.measure();
}

// A system may have short timeouts besides its longest. So an eighth of the worlds are not scaled,
// and another quarter keep their latencies.
void scale_world(i64 latency_factor_max, WorldOptions& options) {
  const Scope& scope = options.scope;
  const u64 seed_bucket = mix64(options.seed) >> 61;
  if (seed_bucket == 0) return;
  const auto scale = [&]<class Member>(std::string_view /*name*/, Member& member) {
    if constexpr (std::is_same_v<Member, Duration>) {
      if (member != Duration{0}) member = std::max(scope.scaled(member), milliseconds(1));
    }
  };
  scale("", options.chaos);
  for_each_field(options.faults, scale);
  for_each_field(options.workload, scale);
  if (seed_bucket <= 2) return;
  constexpr Duration kLatencyMax = seconds(10);  // the most that option validation accepts
  NetworkOptions& network = options.network;
  for (Duration* latency : {&network.delay_min, &network.delay_mean, &network.straggler_delay,
                            &network.late_answer_delay, &options.disk.sync_mean}) {
    *latency = std::min({scope.scaled(*latency), *latency * latency_factor_max, kLatencyMax});
  }
}

}  // namespace snowflk::sim
