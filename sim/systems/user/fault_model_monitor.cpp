#include "sim/systems/user/fault_model_monitor.hpp"

#include <bit>

#include "sim/systems/user/fault_model.hpp"

namespace snowflk::sim {
namespace {

bool is_within_delay_bound(const stores::Survives& fault_model, Duration elapsed) {
  return !has_delay_bound(fault_model) || elapsed.value <= fault_model.delay.count();
}

}  // namespace

void FaultModelMonitor::require(bool is_within_limit, std::string_view limit_name) {
  if (!is_within_limit && exceeded_limit_.empty()) exceeded_limit_ = limit_name;
}

void FaultModelMonitor::check_node_limits(const World& world, const StepRecord& record) {
  const stores::Survives& fault_model = fault_model_of(world.options());
  require(!record.stopped || may_crash(world, record.node), "down");
  require(fault_model.clock_jumps || !std::holds_alternative<ClockJumped>(record.what),
          "clock_jumps");
  u32 permanently_down = 0;
  for (const Host& node_host : world.supervisor().hosts()) {
    permanently_down += node_host.permanent_fault == PermanentFault::none ? 0 : 1;
    require(fault_model.restarts || node_host.starts <= 1, "restarts");
    require(std::abs(node_host.clock.drift_ppm()) <= i64{fault_model.drift_ppm}, "drift_ppm");
    // A timer that a script delays past its deadline counts as a process pause.
    const auto [due, was_held] =
        std::exchange(timers_[node_host.id],
                      {node_host.running ? node_host.deadline : kNever, node_host.timers_held});
    const bool is_late = (was_held || node_host.timers_held) &&
                         node_host.clock.monotonic(world.now()) - milliseconds(1) > due;
    require(may_pause(fault_model) || !(node_host.paused || is_late), "pauses");
  }
  require(permanently_down <= permanently_down_max(fault_model, world.size()), "down_for_good");
}

void FaultModelMonitor::check_delivery(const World& world, const StepRecord& record, Link& link) {
  const stores::Survives& fault_model = fault_model_of(world.options());
  const u64 frame = frame_hash(record.bytes) + record.cause.value;
  const bool is_duplicate = std::exchange(link.last_frame, frame) == frame;
  std::vector<SentMessage>& messages = link.in_flight;
  const auto sent = std::ranges::find(messages, frame, &SentMessage::frame);
  if (sent == messages.end()) return require(is_duplicate || fault_model.reordering, "reordering");
  require(is_within_delay_bound(fault_model, world.now() - sent->at), "delay");
  if (fault_model.reordering) return static_cast<void>(messages.erase(sent));
  const auto was_skipped = [&](const SentMessage& earlier) {
    return earlier.must_be_delivered && earlier.sender_incarnation == sent->sender_incarnation;
  };
  require(fault_model.loss || std::none_of(messages.begin(), sent, was_skipped), "loss");
  messages.erase(messages.begin(), sent + 1);
}

void FaultModelMonitor::check_undelivered(const World& world, NodeId from, NodeId to, Link& link) {
  const stores::Survives& fault_model = fault_model_of(world.options());
  const bool is_down = !world.is_up(to) && world.host(to).starts != 0;
  if (is_down && !fault_model.restarts) link.in_flight.clear();
  for (SentMessage& sent : link.in_flight) {
    sent.must_be_delivered = sent.must_be_delivered && !is_down;
    const bool may_be_lost = !sent.must_be_delivered || !world.is_up(from) ||
                             sent.sender_incarnation != world.host(from).starts;
    require(may_be_lost || is_within_delay_bound(fault_model, world.now() - sent.at), "delay");
  }
}

void FaultModelMonitor::observe(const World& world, const StepRecord& record) {
  const stores::Survives& fault_model = fault_model_of(world.options());
  if (!exceeded_limit_.empty() || !has_fault_model(*world.options().user_code)) return;
  check_node_limits(world, record);
  if (fault_model.reordering && !has_delay_bound(fault_model)) return;
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    check_delivery(world, record, links_[{frame->from, record.node}]);
  }
  for (const node::Send& send : std::span{record.effects->sends}.first(record.notes.size())) {
    links_[{record.node, send.to}].in_flight.push_back(
        {frame_hash(send.frame) + record.event.value, record.at, world.host(record.node).starts});
  }
  if (fault_model.loss) return;
  for (auto& [endpoints, link] : links_) {
    check_undelivered(world, endpoints.first, endpoints.second, link);
  }
}

}  // namespace snowflk::sim
