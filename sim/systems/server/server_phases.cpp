#include "sim/systems/server/server_phases.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/systems/server/server_cluster.hpp"
#include "sim/systems/server/server_worlds.hpp"
#include "sim/systems/user_store/store_rules.hpp"

namespace snowflk::sim::server {
namespace {

using scenario::RunState;

bool has_own_client(const RunState& run) {
  return !program_of(run.world.options()).client_command.empty();
}

bool has_success(const History& history) {
  return std::ranges::count(history.operations(), Outcome::ok, &Operation::outcome) != 0;
}

/// Adds what each thread waits for. A spinning thread is beyond the simulator, so it is no verdict.
void explain_hang(RunState& run) {
  ServerCluster& cluster = cluster_of(run.change());
  Violation& violation = *run.violation;
  for (u32 machine = has_own_client(run) ? 0 : 1; machine <= run.world.size(); ++machine) {
    violation.details += cluster.describe_output(machine);
    const std::string threads =
        cluster.inspect(run.change(), NodeId{machine}, Inspection::threads, {});
    if (!threads.empty()) {
      violation.details += fmt::format("the threads of {}:\n", machine_name(machine));
    }
    for (const std::string& line : printable_lines(threads)) {
      violation.details += "  " + line + '\n';
    }
  }
  violation.details +=
      cluster.describe_client_problems(run.world) + cluster.describe_circumstances();
  if (!violation.details.contains(kSpinningThreadText)) return;
  const std::string details = violation.details;
  violation = limit_violation("a thread spins without system calls, and " + violation.sentence);
  violation.details = details;
}

/// Sends a read to each node in turn, at growing intervals.
void probe_until_success(RunState& run, VirtualTime limit) {
  constexpr std::array<std::string_view, 2> kProbe{"GET", "k0"};
  const Duration scale = time_scale_of(run.world.options().scope);
  for (u32 tries = 0;
       run.world.now() < limit && !run.violation && !has_success(run.world.history()); ++tries) {
    const Duration interval = scale / 8 + Duration{run.world.now().value / 8};
    if (!run.run_for(interval)) return;
    const NodeId node{1 + tries % run.world.size()};
    const OperationId probe = run.controls().propose(node, kProbe, scale);
    const VirtualTime timeout = run.world.now() + scale;
    const auto is_pending = [&] {
      return run.world.history().operation(probe).outcome == Outcome::pending;
    };
    while (is_pending() && run.advance(timeout)) {
    }
  }
}

}  // namespace

bool await_first_success(RunState& run) {
  const Duration timeout = run.world.options().converge_within;
  const VirtualTime limit{timeout.value};
  if (!run.run_for({})) return false;
  if (has_own_client(run)) {
    cluster_of(run.change()).start_client(run.world);
    const auto is_decided = [&] {
      return has_success(run.world.history()) || cluster_of(run.world).has_client_exited();
    };
    run.run_until(limit, timeout, is_decided);
  } else {
    probe_until_success(run, limit);
  }
  if (run.violation) return false;
  if (!has_success(run.world.history())) {
    const std::string reason = cluster_of(run.world).has_client_exited()
                                   ? "before the client exits"
                                   : "within " + snowflk::print(timeout);
    run.fail(ViolationKind::mistake, "first_operation",
             fmt::format("no operation succeeds {}, although there are no faults; {} were tried",
                         reason, run.world.history().operations().size()));
    explain_hang(run);
    return false;
  }
  run.narrate("the first operation has succeeded, so the test begins");
  run.change().begin();
  if (has_own_client(run)) run.change().limit_operations(0);
  return true;
}

bool read_everything_back(RunState& run, VirtualTime limit) {
  const World& world = run.world;
  const Duration scale = time_scale_of(world.options().scope);
  const auto are_all_up = [&] {
    return std::ranges::all_of(world.supervisor().hosts(), &Host::running);
  };
  // A server that cannot recover usually exits right after its start.
  bool is_served = run.run_until(limit, scale, are_all_up) && run.run_for(scale / 2);
  if (is_served && has_own_client(run)) {
    run.narrate("the client's input ends, so it reads everything back");
    cluster_of(run.change()).close_client_input();
    is_served = run.run_until(limit, scale, [&] { return cluster_of(world).has_client_exited(); });
  } else if (is_served) {
    is_served = scenario::probe_reads_and_writes(run, limit) != scenario::FinalProbes::failed;
  }
  if (is_served) {
    run.checks->checked().note("convergence");
    return true;
  }
  if (!run.violation) {
    report_convergence_failure(run, are_all_up()
                                        ? "the client has not exited, although its input has ended"
                                        : "a server is still down");
  }
  if (run.violation->property == "convergence") explain_hang(run);
  return false;
}

}  // namespace snowflk::sim::server
