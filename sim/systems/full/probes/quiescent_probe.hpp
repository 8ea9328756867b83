// The probes of a quiescent cluster, and the state that they share: a copy of the world with
// minimal latencies, and the first bound that it exceeded.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "sim/base/step_view.hpp"
#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {

inline constexpr std::array<std::string_view, 3> kProbeWrite{"SET", "rest", "1"};
/// The longest that a reply may take when network and disk latencies are minimal.
inline constexpr Duration kReplyLatencyMax = milliseconds(10);
/// The time by which all disk activity caused by a write has finished.
inline constexpr Duration kDiskSettleTime = milliseconds(200);

class QuiescentProbe : public ProbeWorld {
 public:
  QuiescentProbe(const World& original, Checks& checks, ProbeTrace* trace)
      : ProbeWorld(original, checks, trace) {
    minimize_latency();
  }

  [[nodiscard]] const NodeSettings& options() const { return world().options().node; }
  [[nodiscard]] Duration heartbeat() const { return options().heartbeat_interval; }
  [[nodiscard]] const DiskCounters& disk(NodeId node) const {
    return world().host(node).disk.counters();
  }
  /// Sends a command. Returns false if it does not succeed within `kReplyLatencyMax`.
  bool request_succeeds(NodeId node, std::span<const std::string_view> words);
  /// The time until all scheduled events of this kind have happened, except on nodes that have
  /// failed permanently: a read from a stalled disk never ends.
  [[nodiscard]] Duration time_until_last(EventKind kind) const;
  /// Runs until those events have happened and have been answered.
  void drain(EventKind kind) { run_for(time_until_last(kind) + heartbeat() * 2); }

  /// Returns false after a violation, or once a node has found corruption and started a repair.
  [[nodiscard]] bool resource_bounds_apply() const {
    return !finding_ && !violation() && !found_damage();
  }
  /// Reports a violation with the message `failure_message` if the bounds apply and `condition` is
  /// false.
  void expect(bool condition, std::string_view failure_message);
  /// Records `found` unless there is an earlier violation.
  void record_finding(const Finding& found) {
    if (!finding_) finding_ = found;
    if (finding_) end_trace();
  }
  [[nodiscard]] const Finding& finding() const { return finding_; }

 private:
  Finding finding_;
};

// Each probe has its own source file, which explains it. REQUIRES: the cluster is quiescent.

void check_downgrade_rejected(QuiescentProbe& probe);
void check_idle_cost(QuiescentProbe& probe);
/// Checks that no member has a pending request or a stray file.
void check_no_resource_leaks(QuiescentProbe& probe);
/// Checks that the directory matches its manifest and that space amplification is bounded.
void check_disk_usage(QuiescentProbe& probe, NodeId id);
/// Deletes keys and checks that every node reclaims the space.
void check_space_reclaimed(QuiescentProbe& probe);
/// Tests a merge, a flood of deletions and a follower with a full disk, each on a copy of the
/// world. Runs only if the world's disks have limited capacity.
Finding check_low_disk_space(const ProbeWorld& probe);
Finding check_memory(const World& world);
Finding check_repair_in_place(const ProbeWorld& probe);
void check_request_cost(QuiescentProbe& probe);
Finding check_restart(const ProbeWorld& probe);
Finding check_scan(ProbeWorld& probe);
/// Leaves no key with a TTL, so that the cluster can go idle.
Finding check_expiry(ProbeWorld& probe);

}  // namespace snowflk::sim
