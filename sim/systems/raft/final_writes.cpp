#include "sim/systems/raft/final_writes.hpp"

#include <array>
#include <string>

#include <fmt/format.h>

#include "sim/check/convergence/answered_reads.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/serving.hpp"
#include "sim/systems/raft/await_quiescence.hpp"

namespace snowflk::sim::scenario {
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
