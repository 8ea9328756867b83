#include "sim/base/time/priorities.hpp"

#include "sim/base/time/schedule.hpp"

namespace snowflk::sim {

Priorities::Priorities(u64 seed, u32 nodes, const PriorityOptions& options)
    : options_(options), nodes_(nodes) {
  SNOWFLK_ASSERT(options.depth >= 1);
  SNOWFLK_ASSERT(options.depth <= kPriorityDepthMax);
  SNOWFLK_ASSERT(options.steps >= 1);
  Prng random = stream_of(seed, 0, Stream::priorities);
  // Initial priorities are a random permutation, above those assigned at change points.
  for (u32 lane = 0; lane < lane_count(nodes); ++lane) {
    priority_by_lane_.push_back(options.depth + lane);
  }
  for (std::size_t left = priority_by_lane_.size(); left > 1; --left) {
    std::swap(priority_by_lane_[left - 1], priority_by_lane_[random.below(left)]);
  }
  for (u32 change = 1; change < options.depth; ++change) {
    change_point_steps_.push_back(random.below(options.steps));
  }
  change_point_applied_.resize(change_point_steps_.size());
}

// Links first, then seven lanes for each node, then four for the whole world.
u32 Priorities::lane_of(const ScheduledEvent& scheduled_event) const {
  const u32 node = scheduled_event.node == 0 ? 0 : scheduled_event.node - 1;
  const u32 links = nodes_ * (nodes_ - 1);
  const auto node_lane = [&](u32 lane_group) { return links + lane_group * nodes_ + node; };
  const u32 first_global_lane = node_lane(7) - node;
  switch (scheduled_event.kind) {
    case EventKind::datagram: {
      SNOWFLK_ASSERT(scheduled_event.peer != 0);
      const u32 from = scheduled_event.peer - 1U;
      return from * (nodes_ - 1) + (node > from ? node - 1 : node);
    }
    case EventKind::wake:
    case EventKind::scripted_input: return node_lane(0);
    case EventKind::disk_done: return node_lane(scheduled_event.argument == 0 ? 1 : 2);
    case EventKind::read_done: return node_lane(3);
    case EventKind::stream_message:
    case EventKind::stream_up:
    case EventKind::stream_down: return node_lane(4);
    case EventKind::client_request:
    case EventKind::disconnect_at_node: return node_lane(5);
    case EventKind::boot: return node_lane(6);
    case EventKind::client_think:
    case EventKind::client_reply:
    case EventKind::disconnect_at_client:
    case EventKind::client_timeout: return first_global_lane;
    case EventKind::stream_connect:
    case EventKind::stream_partition_timeout: return first_global_lane + 1;
    case EventKind::fault: return first_global_lane + 2;
    case EventKind::fault_continues:
    case EventKind::crash:
    case EventKind::resume:
    case EventKind::cosimulated:
    case EventKind::recorded:
    case EventKind::fail_permanently: return first_global_lane + 3;
  }
  return first_global_lane;
}

bool Priorities::apply_change_point(u32 lane) {
  bool changed = false;
  for (std::size_t i = 0; i < change_point_steps_.size(); ++i) {
    if (change_point_applied_[i] || change_point_steps_[i] != step_) continue;
    change_point_applied_[i] = true;
    priority_by_lane_[lane] = i + 1;  // unique, and below all initial priorities
    changed = true;
  }
  return changed;
}

}  // namespace snowflk::sim
