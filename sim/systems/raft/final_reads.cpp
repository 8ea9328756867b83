#include "sim/systems/raft/final_reads.hpp"

#include <algorithm>

#include "sim/check/convergence/serving.hpp"
#include "sim/systems/raft/await_quiescence.hpp"

namespace snowflk::sim::scenario {

bool final_reads(RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  const VirtualTime old_timers_expired_at =
      limit - options.converge_within + options.node.election_timeout_max * 2;
  for (;;) {
    const FinalReadRoundChecker round{run.world};
    const bool old_timers_may_be_pending = run.world.now() < old_timers_expired_at;
    run.change().begin_final_reads(std::max(Duration{0}, limit - run.world.now()));
    if (!await_quiescence(run, limit)) return false;
    const Finding finding = round.check(run.world);
    if (!options.safety_only) run.checks->checked().note("serving");
    if (!finding) return true;
    if (old_timers_may_be_pending ||
        (round.saw_election_or_repair(run.world) && run.world.now() < limit)) {
      continue;
    }
    run.violation = finding;
    return false;
  }
}

}  // namespace snowflk::sim::scenario
