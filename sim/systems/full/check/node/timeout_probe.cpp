// Property "ends_in_time": every wait has a timeout. A copy of the node is cut off from its peers
// and its disk and receives only timer wake-ups. It must still answer all pending requests and,
// where required, step down. Does not verify the contents of the replies.
#include <algorithm>

#include <fmt/format.h>

#include "sim/systems/full/check/node/node_probes.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Returns the failure message for the node's pending work (an unanswered request or a required
/// step-down), in case it never completes. Returns null if nothing is pending.
const char* pending_work_failure_text(const node::Node& node, bool has_pending_reads) {
  if (node.pending_request_count() != 0) return "never answer a request";
  const raft::Raft* raft = node.raft();
  if (raft == nullptr || raft->role() != raft::Role::leader) return nullptr;
  if (node.members().is_only_voter(node.options().self)) return nullptr;
  const bool has_pending_writes = node.store().durable_ticket() < node.store().ticket();
  return node.options().check_quorum || has_pending_reads || has_pending_writes ? "never step down"
                                                                                : nullptr;
}

/// Steps an isolated copy of the node. Returns a failure description, or null if it finishes.
const char* run_on_timers_only(const Host& host, node::Now now, bool requests_shutdown,
                               CheckedProperties& checked, NodeProbeView* view) {
  constexpr u64 kStepsMax = 100'000;
  node::Node copy = full_node(host);
  const node::Options& options = copy.options();
  const Duration total_timeout =
      options.park_timeout + options.request_timeout * 2 + options.election_timeout_max * 4;
  const Instant limit =
      now.monotonic + (requests_shutdown ? shutdown_timeout(options) : total_timeout);
  node::Effects effects;
  const auto step = [&](const node::Input& input) {
    copy.step(now, input, effects);
    checked.add_work(estimate_step_cost(effects));
    if (view != nullptr) view->stepped(copy, input, effects);
  };
  const auto finish = [&, start = now.monotonic](const char* failure) {
    if (view != nullptr) {
      view->narrate(fmt::format("after {} ms on its clock, unanswered requests: {}",
                                (now.monotonic - start).value / milliseconds(1).value,
                                copy.pending_request_count()));
    }
    return failure;
  };
  step(requests_shutdown ? node::Input{node::Stop{}} : node::DeadlinePassed{});
  for (u64 steps = 0; effects.halt.empty(); ++steps) {
    const char* failure_if_stuck = requests_shutdown
                                       ? "not stop in time"
                                       : pending_work_failure_text(copy, host.disk.is_reading());
    const Instant wake_at = effects.deadline;
    if (failure_if_stuck == nullptr || wake_at > limit || steps == kStepsMax) {
      return finish(failure_if_stuck);
    }
    // Wake the node early to detect a timeout that fires before its requested deadline. Allow one
    // heartbeat of slack, because a leader checks some timeouts only when it sends heartbeats.
    const Instant early_wake_at = wake_at - options.heartbeat_interval;
    const bool is_early = wake_at > now.monotonic + options.heartbeat_interval;
    now.monotonic = is_early ? early_wake_at : std::max(now.monotonic, wake_at);
    step(node::DeadlinePassed{});
    if (is_early && effects.replies.size() + effects.halt.size() != 0) {
      return finish("sleep past a timeout");
    }
  }
  return nullptr;
}

}  // namespace

Finding probe_timeouts(const World& world, NodeId id, bool requests_shutdown,
                       CheckedProperties& checked, ProbeTrace* trace) {
  const Host& host = world.host(id);
  const VirtualTime at = world.now();
  if (!host.running || host.paused) return std::nullopt;
  if (pending_work_failure_text(full_node(host), host.disk.is_reading()) == nullptr) {
    return std::nullopt;
  }
  checked.note("ends_in_time");
  const auto view = NodeProbeView::begin(trace, world, id, "silences its peers and its disk");
  const char* failure =
      run_on_timers_only(host, host.clock.now(at), requests_shutdown, checked, view.get());
  if (failure == nullptr) return std::nullopt;
  return violation_of(
      "ends_in_time",
      fmt::format("node {} would {}, if its peers and its disk stopped responding at {}",
                  host.id.value, failure, text_of(Instant{at.value})),
      failure);
}

}  // namespace snowflk::sim
