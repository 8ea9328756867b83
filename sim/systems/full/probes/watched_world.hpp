// A copy of a world on which a check tries something. All checks of the run watch it too, so a
// probe ends at the first violation, and a node that loops cannot keep it going for ever.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/checks.hpp"
#include "sim/world/script/script_controls.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

class WatchedWorld {
 public:
  /// Borrows `checks`, and so do its copies.
  WatchedWorld(const World& world, Checks& checks)
      : world_(world), checks_(checks.clone()), of_run_(&checks) {
    checks_->stop_probing();
    world_.end_digest();
  }

  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] ScriptControls controls() { return ScriptControls{world_}; }
  [[nodiscard]] CheckedProperties& checked() const { return of_run_->checked(); }
  void end_workload() { world_.limit_operations(0); }
  void hasten() { sim::hasten(world_); }

  /// False: no event is due by `end`, or a check has found a violation.
  bool step(VirtualTime end);
  void run_for(Duration span);
  /// Whether `ready` holds within `span`.
  template <class Ready>
  bool wait(Duration span, Ready&& ready) {
    const VirtualTime end = world_.now() + span;
    while (!ready()) {
      if (!step(end)) return ready();
    }
    return true;
  }
  /// Compares the keys and values of all nodes with the committed log.
  void look() { checks_->look(world_); }

  /// What the checks have found.
  [[nodiscard]] const Finding& violation() const { return checks_->violation(); }
  /// Whether a node has found damage that the simulator has done.
  [[nodiscard]] bool found_damage() const { return found_damage_; }
  /// How often a node has heard TimeoutNow.
  [[nodiscard]] u64 timeouts_now() const { return timeouts_now_; }
  /// Sends a command, and waits for its reply in RESP2. Empty: it was not executed, or not
  /// answered.
  std::string reply_to(NodeId node, const std::vector<std::string_view>& words);
  /// Keeps this world as it is now, for the page of the failure.
  void keep_copy(const Violation& violation) const;

 private:
  World world_;
  Cloned<Checks> checks_;
  Checks* of_run_;
  bool found_damage_ = false;
  u64 timeouts_now_ = 0;
};

}  // namespace snowflk::sim
