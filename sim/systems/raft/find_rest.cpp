#include "sim/systems/raft/find_rest.hpp"

#include <fmt/format.h>

#include "sim/check/convergence/certificate.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/rules.hpp"
#include "sim/check/convergence/unrest.hpp"
#include "sim/systems/raft/raft_checks.hpp"

namespace snowflk::sim::scenario {

std::string unrest_of(const RunState& run) {
  std::string why = unrest(run.world);
  if (why.empty() && !all_answered(run)) why = "a proposal of the script has no answer";
  return why;
}

bool find_rest(RunState& run, VirtualTime limit) {
  // unrest() looks at every node and log, which costs too much to do after each event.
  constexpr Duration kPause = milliseconds(20);
  while (!unrest_of(run).empty()) {
    const bool possible = majority_is_possible(run.world);
    if (!possible && all_have_started(run.world)) return true;
    if (run.world.now() >= limit) {
      if (!possible || run.world.options().safety_only) return true;
      return fails_to_converge(run, unrest_of(run));
    }
    if (!run.run_for(kPause)) return false;
    if (!rules_of(run.world).intervene(run)) return false;
  }
  return true;
}

bool is_excused(RunState& run) {
  Judged& judged = run.checks->judged();
  judged.skip("convergence", SkipReason::no_majority);
  judged.skip("serving", SkipReason::no_majority);
  const Certificate certificate = certify(run.world, committed_log_of(*run.checks));
  const auto why = why_invalid(certificate, run.world, committed_log_of(*run.checks));
  if (!why) {
    run.excuse = print(certificate);
    run.say(run.excuse);
  } else if (run.world.options().safety_only) {
    run.say(fmt::format("no majority takes part, which is allowed beyond the bounds: {}", *why));
  } else {
    run.fail(ViolationKind::liveness, "convergence",
             fmt::format("no majority takes part, and the damage does not explain it: {}", *why));
    run.violation->rule = "no-majority";
  }
  return !run.violation;
}

void say_rest(RunState& run) {
  if (!run.world.options().safety_only) run.checks->judged().note("convergence");
  const NodeId leader = run.world.leader();
  const RaftView raft = *run.world.raft(leader);
  const u32 core = core_size(run.world);
  const std::string whose =
      core == run.world.member_ids().size() ? "all" : fmt::format("the other {}", core);
  run.say(fmt::format("all is at rest: {} leads term {}, {} logs end at {} and are committed",
                      run.bindings.print(leader), raft.term.value, whose,
                      raft.log->last_index().value));
}

}  // namespace snowflk::sim::scenario
