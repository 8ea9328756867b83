#include "sim/systems/user/fault_model_monitor.hpp"

#include <bit>

#include "sim/systems/user/allowed_faults.hpp"

namespace snowflk::sim {
namespace {

bool is_in_time(const stores::Survives& survives, Duration taken) {
  return !bounds_delay(survives) || taken.value <= survives.delay.count();
}

}  // namespace

void FaultModelMonitor::require(bool holds, std::string_view claim) {
  if (!holds && exceeded_.empty()) exceeded_ = claim;
}

void FaultModelMonitor::watch_nodes(const World& world, const StepRecord& record) {
  const stores::Survives& survives = fault_model_of(world.options());
  require(!record.stopped || may_crash(world, record.node), "down");
  require(survives.clock_jumps || !std::holds_alternative<ClockJumped>(record.what), "clock_jumps");
  u32 permanently_down = 0;
  for (const Host& node_host : world.supervisor().hosts()) {
    permanently_down += node_host.lasting == PermanentFault::none ? 0 : 1;
    require(survives.restarts || node_host.starts <= 1, "restarts");
    require(std::abs(node_host.clock.drift_ppm()) <= i64{survives.drift_ppm}, "drift_ppm");
    // A timer that a script delays past its deadline counts as a process pause.
    const auto [due, was_held] =
        std::exchange(timers_[node_host.id],
                      {node_host.running ? node_host.deadline : kNever, node_host.timers_held});
    const bool is_late = (was_held || node_host.timers_held) &&
                         node_host.clock.monotonic(world.now()) - milliseconds(1) > due;
    require(may_pause(survives) || !(node_host.paused || is_late), "pauses");
  }
  require(permanently_down <= down_for_good_max(survives, world.size()), "down_for_good");
}

void FaultModelMonitor::watch_arrival(const World& world, const StepRecord& record, Link& link) {
  const stores::Survives& survives = fault_model_of(world.options());
  const u64 frame = frame_hash(record.bytes) + record.cause.value;
  const bool repeats = std::exchange(link.last_frame, frame) == frame;
  std::vector<Sent>& all = link.in_flight;
  const auto sent = std::ranges::find(all, frame, &Sent::frame);
  if (sent == all.end()) return require(repeats || survives.reordering, "reordering");
  require(is_in_time(survives, world.now() - sent->at), "delay");
  if (survives.reordering) return static_cast<void>(all.erase(sent));
  const auto is_missed = [&](const Sent& earlier) {
    return earlier.must_be_delivered && earlier.start == sent->start;
  };
  require(survives.loss || std::none_of(all.begin(), sent, is_missed), "loss");
  all.erase(all.begin(), sent + 1);
}

void FaultModelMonitor::watch_link(const World& world, NodeId from, NodeId to, Link& link) {
  const stores::Survives& survives = fault_model_of(world.options());
  const bool is_down = !world.is_up(to) && world.host(to).starts != 0;
  if (is_down && !survives.restarts) link.in_flight.clear();
  for (Sent& sent : link.in_flight) {
    sent.must_be_delivered = sent.must_be_delivered && !is_down;
    const bool may_be_lost =
        !sent.must_be_delivered || !world.is_up(from) || sent.start != world.host(from).starts;
    require(may_be_lost || is_in_time(survives, world.now() - sent.at), "delay");
  }
}

void FaultModelMonitor::observe(const World& world, const StepRecord& record) {
  const stores::Survives& survives = fault_model_of(world.options());
  if (!exceeded_.empty() || !has_fault_model(*world.options().user_code)) return;
  watch_nodes(world, record);
  if (survives.reordering && !bounds_delay(survives)) return;
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    watch_arrival(world, record, links_[{frame->from, record.node}]);
  }
  for (const node::Send& send : std::span{record.effects->sends}.first(record.notes.size())) {
    links_[{record.node, send.to}].in_flight.push_back(
        {frame_hash(send.frame) + record.event.value, record.at, world.host(record.node).starts});
  }
  if (survives.loss) return;
  for (auto& [ends, link] : links_) watch_link(world, ends.first, ends.second, link);
}

}  // namespace snowflk::sim
