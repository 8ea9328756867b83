#include "sim/systems/raft/await_quiescence.hpp"

#include <fmt/format.h>

#include "sim/check/convergence/certificate.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/quiescence.hpp"
#include "sim/check/convergence/rules.hpp"
#include "sim/systems/raft/raft_checks.hpp"

namespace snowflk::sim::scenario {

std::string why_not_converged(const RunState& run) {
  std::string why = why_not_quiescent(run.world);
  if (why.empty() && !all_answered(run)) {
    why = "a command proposed by the scenario has no answer yet";
  }
  return why;
}

bool await_quiescence(RunState& run, VirtualTime limit) {
  // Poll, because why_not_quiescent() inspects every node and is too slow to call after each event.
  constexpr Duration kPollInterval = milliseconds(20);
  while (!why_not_converged(run).empty()) {
    const bool quorum_is_possible = majority_is_possible(run.world);
    if (!quorum_is_possible && all_participants_started(run.world)) return true;
    if (run.world.now() >= limit) {
      if (!quorum_is_possible || run.world.options().safety_only) return true;
      return report_convergence_failure(run, why_not_converged(run));
    }
    if (!run.run_for(kPollInterval)) return false;
    if (!convergence_rules_of(run.world).simulate_operator_actions(run)) return false;
  }
  return true;
}

bool check_quorum_loss_is_justified(RunState& run) {
  CheckedProperties& checked = run.checks->checked();
  checked.skip("convergence", SkipReason::no_majority);
  checked.skip("serving", SkipReason::no_majority);
  const Certificate certificate = certify_quorum_loss(run.world, committed_log_of(*run.checks));
  const auto why = why_invalid(certificate, run.world, committed_log_of(*run.checks));
  if (!why) {
    run.convergence_skip_reason = print(certificate);
    run.narrate(run.convergence_skip_reason);
  } else if (run.world.options().safety_only) {
    run.narrate(
        fmt::format("no majority participates in Raft, which is not a failure because the injected "
                    "faults are outside the fault model: {}",
                    *why));
  } else {
    run.fail(ViolationKind::liveness, "convergence",
             fmt::format(
                 "no majority participates, and the injected disk damage does not explain it: {}",
                 *why));
    run.violation->rule = "no-majority";
  }
  return !run.violation;
}

void report_quiescence(RunState& run) {
  if (!run.world.options().safety_only) run.checks->checked().note("convergence");
  const NodeId leader = run.world.leader();
  const RaftView raft = *run.world.raft(leader);
  const u32 participants = participant_count(run.world);
  const std::string participants_text = participants == run.world.member_ids().size()
                                            ? "all"
                                            : fmt::format("the other {}", participants);
  run.narrate(
      fmt::format("the cluster is quiescent: {} leads term {}, {} logs end at {} and are committed",
                  run.bindings.print(leader), raft.term.value, participants_text,
                  raft.log->last_index().value));
}

}  // namespace snowflk::sim::scenario
