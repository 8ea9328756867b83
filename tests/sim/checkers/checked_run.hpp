// Runs a world with all checkers through faults, healing and convergence. Used by checker and
// property tests; `sim run` has its own loop, which adds scripts and stories.
#pragma once

#include "sim/checkers/checks.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim::testing {

struct CheckedRun {
  explicit CheckedRun(const WorldOptions& options)
      : world(options), checks(options.system->checking->make_checks(options)) {}

  World world;
  Cloned<Checks> checks;

  /// Returns false if a property was violated.
  bool run_until(VirtualTime end) {
    while (const auto record = world.step(end)) {
      if (record->stepped) checks->observe(world, *record);
      if (checks->violation()) return false;
    }
    return true;
  }
  bool run_for(Duration span) { return run_until(world.now() + span); }

  /// Runs the fault phase, heals, and continues until the clients finish or `converge_within`
  /// elapses.
  const std::optional<Violation>& run() {
    if (!run_for(world.options().chaos)) return checks->violation();
    checks->check_full_state(world);
    world.heal();
    world.limit_operations(5 * world.options().workload.clients);
    const VirtualTime limit = world.now() + world.options().converge_within;
    while (world.now() < limit && !world.clients().done()) {
      if (!run_for(milliseconds(50))) return checks->violation();
    }
    checks->finish(world);
    return checks->violation();
  }
};

}  // namespace snowflk::sim::testing
