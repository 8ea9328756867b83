#include "sim/systems/full/check/node/clean_stops.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/machine/reply.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

/// A random delay is at most this many times its mean (sim/base/random.hpp).
constexpr i64 kDelayTailFactorMax = 44;

/// Returns true if the world's only faults are rolling restarts and short message delays.
bool has_only_graceful_stops(const WorldOptions& options) {
  if (!options.faults.stop_one_by_one || options.faults.stop_every == Duration{0}) return false;
  bool has_other_faults = false;
  for (const FaultClassSpec& fault_spec : kFaultClassSpecs) {
    has_other_faults |=
        fault_spec.kind != FaultClass::stop && options.faults.*fault_spec.every != Duration{0};
  }
  has_other_faults |= options.faults.permanent_faults_max != 0;
  const NetworkOptions& network = options.network;
  const DiskOptions& disk = options.disk;
  for (const u32 fault_setting :
       {network.loss_ppm, network.flip_ppm, network.tail_ppm, network.forged_message_ppm,
        network.queue_max, disk.write_error_ppm, disk.sync_error_ppm, disk.read_error_ppm}) {
    has_other_faults |= fault_setting != 0;
  }
  // The request timeout must outlast the elections that the restarts cause.
  const Duration election_time = options.node.election_timeout_max * 8;
  // A stopping leader lingers for one heartbeat after learning of its successor. That must be
  // enough for the other nodes to learn of it too, and for their forwarded requests to arrive.
  const Duration max_message_delay = network.delay_min + network.delay_mean * kDelayTailFactorMax;
  const bool network_is_fast = max_message_delay * 2 <= options.node.heartbeat_interval;
  // A node that cannot queue a request until there is a new leader returns an error instead.
  const u64 requests = u64{options.workload.clients} * options.workload.pipeline;
  has_other_faults |= options.node.parked_requests_max < requests;
  return !has_other_faults && network_is_fast && disk.capacity_bytes == 0 &&
         options.node.request_timeout >= election_time;
}

Violation shutdown_violation(const std::string& message) {
  return violation_of("clean_stops", message);
}

}  // namespace

GracefulShutdownChecker::GracefulShutdownChecker(const WorldOptions& options)
    : grace_period_(options.node.election_timeout_max * 4),
      heartbeat_interval_(options.node.heartbeat_interval),
      only_graceful_stops_(has_only_graceful_stops(options)),
      stop_requested_at_(options.nodes),
      stepped_down_at_(options.nodes) {}

Finding GracefulShutdownChecker::observe(const StepView& view) {
  if (view.booted) stop_requested_at_[view.node.value - 1].reset();
  if (view.stop_requested) stop_requested_at_[view.node.value - 1] = view.clock;
  only_graceful_stops_ &= view.undisturbed;
  // A binary that is too old for its log exits unprompted, which looks like a crash to its peers.
  only_graceful_stops_ &= view.halt.empty() || stop_requested_at_[view.node.value - 1].has_value();
  if (only_graceful_stops_ && !view.replies.empty() && view.at >= errors_excused_until_) {
    if (Finding finding = check_client_errors(view)) return finding;
  }
  if (!stop_requested_at_[view.node.value - 1]) return std::nullopt;
  view.mark_property_checked("clean_stops");
  if (view.state != nullptr) grace_period_ = view.state->options().election_timeout_max * 4;
  if (Finding finding = check_step_down(view)) return finding;
  if (view.halt.empty()) return check_stop_deadline(view);
  Finding finding = check_exit(view);
  if (!finding && only_graceful_stops_) finding = check_lingers_after_transfer(view);
  if ((early_stop_mask_ & node_mask_of(view.node)) != 0) {
    early_stop_mask_ &= ~node_mask_of(view.node);
    errors_excused_until_ = view.at + heartbeat_interval_;
  }
  stepped_down_at_[view.node.value - 1].reset();
  stop_requested_at_[view.node.value - 1].reset();
  return finding;
}

Finding GracefulShutdownChecker::check_step_down(const StepView& view) {
  bool stepped_down_to_stop = false;
  for_each_event(view, [&](const raft::SteppedDown& event) {
    stepped_down_to_stop = event.reason == raft::StepDownReason::stopping;
  });
  if (stepped_down_to_stop) stepped_down_at_[view.node.value - 1] = view.clock;
  if (!stepped_down_to_stop || view.state == nullptr || view.state->proposed_request_count() == 0) {
    return std::nullopt;
  }
  return shutdown_violation(fmt::format(
      "node {} was asked to shut down, and gave up its leadership at {} before it had committed {} "
      "accepted commands",
      view.node.value, text_of(view.at), view.state->proposed_request_count()));
}

Finding GracefulShutdownChecker::check_stop_deadline(const StepView& view) const {
  if (view.deadline <= *stop_requested_at_[view.node.value - 1] + grace_period_) {
    return std::nullopt;
  }
  return shutdown_violation(fmt::format(
      "node {} was asked to shut down, but at {} it would keep running past its shutdown deadline",
      view.node.value, text_of(view.at)));
}

Finding GracefulShutdownChecker::check_exit(const StepView& view) const {
  const node::Halt& halt = view.halt.front();
  const bool within_grace_period =
      view.clock - *stop_requested_at_[view.node.value - 1] < grace_period_;
  if (halt.kind != node::HaltKind::stopped || halt.failed_request_count == 0 ||
      !within_grace_period) {
    return std::nullopt;
  }
  return shutdown_violation(fmt::format(
      "node {} was asked to shut down, and exited at {} without an answer to {} accepted "
      "requests, though its grace period had not expired",
      view.node.value, text_of(view.at), halt.failed_request_count));
}

/// The old leader must not exit as soon as it learns of its successor: other nodes may still be
/// forwarding requests to it.
Finding GracefulShutdownChecker::check_lingers_after_transfer(const StepView& view) const {
  const std::size_t at = view.node.value - 1;
  if (!stepped_down_at_[at] || view.clock - *stop_requested_at_[at] >= grace_period_ / 2) {
    return std::nullopt;
  }
  if (!has_event<raft::LeaderFollowed>(view.events)) return std::nullopt;
  return shutdown_violation(fmt::format(
      "node {} gave up its leadership at {} by its clock, and exited as soon as it "
      "heard of the next leader, instead of waiting for requests still being forwarded to it",
      view.node.value, text_of(*stepped_down_at_[at])));
}

Finding GracefulShutdownChecker::check_client_errors(const StepView& view) const {
  for (const node::Reply& reply : view.replies) {
    const auto decoded = machine::decode_reply(reply.reply);
    if (!decoded || decoded->head().kind != machine::ReplyKind::error) continue;
    // Relaying a "no leader" error is allowed if this node is stopping too, or if the leader has
    // answered a later command from the same client, since a retry would then reorder them.
    const bool relays_error =
        peek_kind(view.received_frame) == wire::kFrameKindOf<wire::ForwardReply> &&
        as_text(view.received_frame).contains(machine::kNoLeaderText) &&
        !stop_requested_at_[view.node.value - 1];
    if (relays_error && as_text(decoded->head().bytes) == machine::kNoLeaderText) {
      return shutdown_violation(fmt::format(
          "node {} relayed a former leader's \"no leader\" error to a client at {}, instead of "
          "retrying with the next leader",
          view.node.value, text_of(view.at)));
    }
    if (decoded->head().error != machine::ErrorKind::unknown) continue;
    return shutdown_violation(fmt::format(
        "node {} told a client at {} that the outcome of its command is unknown, though the "
        "only fault was a rolling restart",
        view.node.value, text_of(view.at)));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
