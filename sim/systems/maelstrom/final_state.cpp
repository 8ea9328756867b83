#include "sim/systems/maelstrom/final_state.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/systems/maelstrom/maelstrom_checks.hpp"
#include "sim/systems/maelstrom/maelstrom_node.hpp"
#include "sim/systems/maelstrom/test_options.hpp"

namespace snowflk::sim::maelstrom {
namespace {

using scenario::RunState;

/// A node may ask a service for each key in turn.
Duration final_timeout() { return seconds(5) + current_test()->latency * 100; }

/// Returns the last attempt, which has not succeeded if there was a violation or no answer.
Call send_final_request(RunState& run, NodeId node, const std::vector<std::string>& words) {
  constexpr int kAttemptsMax = 3;
  const Duration timeout = final_timeout();
  const std::vector<std::string_view> views(words.begin(), words.end());
  for (int attempt = 1;; ++attempt) {
    const Call call{run.world.history(), run.controls().propose(node, views, timeout)};
    const VirtualTime end = run.world.now() + timeout;
    while (call->outcome == Outcome::pending && run.advance(end)) {
    }
    if (call.is_ok() || attempt == kAttemptsMax || !run.run_for(timeout / 10)) return call;
  }
}

/// Returns the first request without an answer, if there is one.
std::optional<Call> read_each_node(RunState& run, const WorkloadSpec& workload,
                                   std::string_view round) {
  // A node may cache for a while, and Maelstrom repeats a poll for up to 10 s.
  constexpr Duration kFirstPause = milliseconds(125);
  if (workload.make_final_reader == nullptr) return std::nullopt;
  if (!workload.reads_final_state_once) MaelstromNode::services_of(run.change()).stop_staleness();
  const History before = run.world.history();
  for (const NodeId node : run.world.nodes()) {
    if (!run.world.is_up(node)) continue;
    const std::unique_ptr<FinalReader> reader = workload.make_final_reader(before);
    std::optional<Call> last;
    Duration pause = kFirstPause;
    while (const auto request = reader->next(last ? &*last : nullptr)) {
      const bool is_retry =
          last && last->function() == request->function && last->argument() == request->argument;
      if (is_retry && round == kFinalRound && !run.run_for(pause)) return last;
      pause = is_retry ? pause * 8 : kFirstPause;
      last =
          send_final_request(run, node, words_of(*request, std::string{round} + node_name(node)));
      if (!last->is_ok()) return last;
    }
  }
  return std::nullopt;
}

/// Waiting takes most of a short run if the nodes gossip. Some runs wait nevertheless, in case
/// that a node forgets or fails later.
bool has_settled_early(RunState& run, const TestOptions& test, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  if (is_plain_run(options) || run.scenario->recorded || options.seed % 8 == 0) return false;
  const auto has_all_answers = [&] { return run.world.clients().done(); };
  const VirtualTime begin = run.world.now();
  return run.run_for((limit - begin) / 8) && run.run_until(limit, seconds(1), has_all_answers) &&
         !read_each_node(run, *test.workload, kEarlyRound) &&
         std::ranges::all_of(test.workload->check(run.world.history(), test.settings),
                             [&](auto& it) { return options.scope.waives(it.property); });
}

}  // namespace

bool read_final_state(RunState& run, VirtualTime limit) {
  const TestOptions& test = *current_test();
  run.change().limit_operations(0);
  // Latency is no fault, so it stays.
  NetworkOptions network = run.world.links().network().options();
  network.delay_min = run.world.options().network.delay_min;
  network.delay_mean = run.world.options().network.delay_mean;
  run.change().links().set_datagram_options(network);
  if (!has_settled_early(run, test, limit)) {
    if (run.violation || !run.run_for(std::max(limit - run.world.now(), Duration{0}))) return false;
    const std::optional<Call> unanswered = read_each_node(run, *test.workload, kFinalRound);
    if (run.violation) return false;
    if (unanswered) {
      run.fail(ViolationKind::liveness, "convergence",
               fmt::format(
                   "in the end, {} fails a {} three times, with an error or by taking more than {}",
                   unanswered->reader(), unanswered->function(), print(final_timeout())));
      add_thread_states(run.world, *run.violation);
      return false;
    }
  }
  run.checks->checked().note("convergence");
  return !run.violation;
}

}  // namespace snowflk::sim::maelstrom
