// What the probes of a quiescent cluster share: a fast copy of its world, and the first bound that
// it has exceeded. docs/test/CHECKS.md explains the bounds.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

inline constexpr std::array<std::string_view, 3> kProbeWrite{"SET", "rest", "1"};
/// An answer takes at most this long if nothing takes longer than it must.
inline constexpr Duration kAnswerMax = milliseconds(10);
/// The disks have finished the work of a write after this time.
inline constexpr Duration kSettling = milliseconds(200);

class QuiescentProbe : public WatchedWorld {
 public:
  QuiescentProbe(const World& original, Checks& checks) : WatchedWorld(original, checks) {
    hasten();
  }

  [[nodiscard]] const NodeTimes& options() const { return world().options().node; }
  [[nodiscard]] Duration heartbeat() const { return options().heartbeat_interval; }
  [[nodiscard]] const DiskCounters& disk(NodeId node) const {
    return world().host(node).disk.counters();
  }
  /// Sends a command. False: it did not succeed within kAnswerMax.
  bool ask(NodeId node, std::span<const std::string_view> words);

  /// False after a finding, and during a repair, to which the bounds do not apply.
  [[nodiscard]] bool bounds_apply() const { return !finding_ && !violation() && !found_damage(); }
  /// `otherwise` says what went wrong.
  void expect(bool holds, std::string_view otherwise);
  /// Keeps the first finding.
  void keep(const Finding& found) {
    if (!finding_) finding_ = found;
  }
  [[nodiscard]] const Finding& finding() const { return finding_; }

 private:
  Finding finding_;
};

}  // namespace snowflk::sim
