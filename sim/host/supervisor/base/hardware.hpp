// What every part of one machine shares.
#pragma once

#include <set>
#include <string>

#include "sim/base/random.hpp"
#include "sim/host/supervisor/base/errors.hpp"
#include "sim/host/supervisor/base/timeline.hpp"
#include "sim/host/supervisor/base/wait_queue.hpp"

namespace snowflk::supervisor {

/// A reading of one of a machine's clocks.
struct Deadline {
  Instant reading = kNever;
  bool is_wall = false;
};

struct Hardware {
  /// Each machine has its own random streams, so that a change on one does not disturb the others.
  Hardware(Timeline& shared_timeline, u64 seed, u32 machine)
      : timeline(shared_timeline),
        id(machine),
        scheduling(sim::stream_of(seed, machine, sim::Stream::schedule)),
        entropy(sim::stream_of(seed, machine, sim::Stream::entropy)),
        network(sim::stream_of(seed, machine, sim::Stream::delay)),
        disk_latency(sim::stream_of(seed, machine, sim::Stream::disk_latency)),
        disk_errors(sim::stream_of(seed, machine, sim::Stream::disk_error)),
        power_cuts(sim::stream_of(seed, machine, sim::Stream::disk_crash)) {}

  [[nodiscard]] Instant clock_reading(bool is_wall) const {
    return conditions.clock.monotonic(timeline.now) + offset(is_wall);
  }
  [[nodiscard]] Deadline deadline_after(Duration timeout) const {
    return {clock_reading(false) + timeout};
  }
  [[nodiscard]] Duration time_until(Deadline deadline) const {
    return std::max(Duration{}, deadline.reading - clock_reading(deadline.is_wall));
  }
  [[nodiscard]] VirtualTime when(Deadline deadline) const {
    if (deadline.reading == kNever) return sim::kEndOfTime;
    const Instant reading{deadline.reading.value - offset(deadline.is_wall).value};
    return conditions.clock.when(reading, timeline.now);
  }
  /// When a timer that is due at `time` fires.
  VirtualTime with_slack(VirtualTime time) {
    const Duration slack = std::min(timer_slack, (time - timeline.now) / 2);
    if (slack <= Duration{} || time == sim::kEndOfTime) return time;
    return time + nanoseconds(static_cast<i64>(scheduling.below(static_cast<u64>(slack.value))));
  }
  /// The monotonic clock counts from the start of the machine.
  void restart_monotonic_clock() {
    monotonic_offset = Instant{seconds(100).value} - conditions.clock.monotonic(timeline.now);
  }
  [[nodiscard]] Duration offset(bool is_wall) const {
    return is_wall ? conditions.wall_offset : monotonic_offset;
  }

  void report(Report::Kind kind, std::string text, u64 number = 0) {
    timeline.reports.push_back({kind, id, number, std::move(text)});
  }
  /// Lets the engine place a crash at an effect, such as "sync".
  void report_effect(Report::Kind side, const char* effect) {
    if (conditions.reports_effects) report(side, effect);
  }
  /// Fails the current call as a kernel without `feature` would, and records that.
  [[noreturn]] void refuse(const std::string& feature, int error) {
    if (refused_features.insert(feature).second) report(Report::Kind::refusal, feature);
    fail(error);
  }
  void note_outside_file(const std::string& path) {
    if (timeline.outside_files.insert(path).second) report(Report::Kind::outside_file, path);
  }

  std::string random_bytes(std::size_t size) {
    std::string bytes(size, '\0');
    for (char& byte : bytes) byte = static_cast<char>(entropy.next());
    return bytes;
  }

  Timeline& timeline;
  u32 id;
  Prng scheduling, entropy, network, disk_latency, disk_errors, power_cuts;
  sim::server::MachineConditions conditions;
  WaitQueue condition_waiters;  // notified when the clock is set or a disk stall ends
  Duration monotonic_offset;
  Duration timer_slack;
  bool has_power = false;
  std::set<std::string> refused_features;
};

}  // namespace snowflk::supervisor
