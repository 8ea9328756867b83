#include "sim/systems/raft/liveness.hpp"

#include <algorithm>
#include <array>
#include <string>

#include <fmt/format.h>

#include "sim/checkers/convergence/certificate.hpp"
#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/checkers/convergence/rules.hpp"
#include "sim/checkers/convergence/serving.hpp"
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

bool final_reads(RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  const VirtualTime old_timers_expired_at =
      limit - options.converge_within + options.node.election_timeout_max * 2;
  for (bool is_first_round = true;; is_first_round = false) {
    const FinalReadRoundChecker round{run.world};
    const bool old_timers_may_be_pending = run.world.now() < old_timers_expired_at;
    run.change().begin_final_reads(std::max(Duration{0}, limit - run.world.now()));
    if (!await_quiescence(run, limit)) return false;
    const Finding finding = round.check(run.world);
    if (!options.safety_only) run.checks->checked().note("serving");
    // Otherwise the run would have no history, for example because its type has nothing to read.
    if (!finding && is_first_round && run.world.clients().answered() == 0) continue;
    if (!finding) return true;
    if (old_timers_may_be_pending ||
        (round.saw_election_or_repair(run.world) && run.world.now() < limit)) {
      continue;
    }
    run.violation = finding;
    return false;
  }
}

namespace {

/// Sends a write to `node` from a new client and waits for the outcome.
Outcome try_to_write(RunState& run, NodeId node) {
  constexpr Duration kPollInterval = milliseconds(20);
  const std::string value = run.bindings.print(node);
  const OperationId operation_id =
      run.controls().propose(node, std::array<std::string_view, 3>{"SET", "served", value},
                             run.world.options().scope.scaled_timeout(kFinalReplyTimeout));
  const auto outcome = [&] { return run.world.history().operation(operation_id).outcome; };
  while (outcome() == Outcome::pending && run.run_for(kPollInterval)) {
  }
  return outcome();
}

}  // namespace

bool check_writes_accepted(RunState& run, VirtualTime limit) {
  if (!any_permanent_fault(run.world) || run.world.options().safety_only) return true;
  for (const NodeId node : run.world.nodes()) {
    while (is_participant(run.world, node) && try_to_write(run, node) != Outcome::ok) {
      if (run.violation) return false;
      if (!majority_is_possible(run.world)) return true;
      run.violation = check_failed_write(run.world, node, limit);
      if (run.violation) return false;
    }
  }
  return await_quiescence(run, limit);
}

bool await_write_and_quiescence(RunState& run, VirtualTime limit, bool reports_retry) {
  constexpr Duration kPollInterval = milliseconds(20);
  const World& world = run.world;
  Term last_written_term;
  Term attempted_term;
  while (last_written_term != current_leader_term(world) || !why_not_converged(run).empty()) {
    const NodeId leader = world.leader();
    const Term term = current_leader_term(world);
    const bool needs_write =
        !leader.nobody() && is_participant(world, leader) && term != last_written_term;
    if (world.now() >= limit) {
      const std::string no_write_message =
          fmt::format("n{} leads term {} and has committed no new write", leader.value, term.value);
      return report_convergence_failure(run,
                                        needs_write ? no_write_message : why_not_converged(run));
    }
    if (needs_write && std::exchange(attempted_term, term) == term &&
        std::exchange(reports_retry, false)) {
      run.narrate(kWriteRetryMessage);
    }
    if (needs_write && try_to_write(run, leader) == Outcome::ok) last_written_term = term;
    if (run.violation || !run.run_for(kPollInterval)) return false;
  }
  return true;
}

}  // namespace snowflk::sim::scenario
