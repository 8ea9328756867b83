#include "sim/base/time/schedule.hpp"

#include <utility>

namespace snowflk::sim {

void Schedule::push_to_heap(const ScheduledEvent& scheduled_event) {
  heap_.push_back(scheduled_event);
  std::push_heap(heap_.begin(), heap_.end(), RunsLater{});
}

void Schedule::flush_front_to_heap() {
  for (const ScheduledEvent& scheduled_event : front_) push_to_heap(scheduled_event);
  front_.clear();
}

void Schedule::disable_delays() {
  wake_delay_max_ = 0;
  if (std::exchange(tick_, 0) == 0) return;
  flush_front_to_heap();
  for (ScheduledEvent& scheduled_event : heap_) {
    if (scheduled_event.tie_breaker == 0 || scheduled_event.at <= now_) continue;
    scheduled_event.at = std::clamp(VirtualTime{static_cast<i64>(scheduled_event.tie_breaker - 1)},
                                    now_, scheduled_event.at);
  }
  std::ranges::make_heap(heap_, RunsLater{});
}

void Schedule::cancel(EventKind kind) {
  flush_front_to_heap();
  std::erase_if(
      heap_, [&](const ScheduledEvent& scheduled_event) { return scheduled_event.kind == kind; });
  std::ranges::make_heap(heap_, RunsLater{});
}

void Schedule::refill_front() {
  const auto count = static_cast<std::ptrdiff_t>(std::min(kEarliestEventsMin, heap_.size()));
  for (std::ptrdiff_t popped_count = 0; popped_count < count; ++popped_count) {
    std::pop_heap(heap_.begin(), heap_.end() - popped_count, RunsLater{});
  }
  front_.insert(front_.begin(), heap_.end() - count, heap_.end());
  heap_.erase(heap_.end() - count, heap_.end());
}

void Schedule::insert(ScheduledEvent& scheduled_event) {
  SNOWFLK_ASSERT(scheduled_event.at >= now_);
  scheduled_event.sequence = ++sequence_;
  if (front_.size() == kEarliestEventsMax) {
    for (std::size_t at = 0; at < kEarliestEventsMin; ++at) push_to_heap(front_[at]);
    front_.erase(front_.begin(), front_.begin() + kEarliestEventsMin);
  }
  if (priorities_ || (!heap_.empty() && RunsLater{}(scheduled_event, heap_.front()))) {
    return push_to_heap(scheduled_event);
  }
  std::size_t at = front_.size();
  front_.emplace_back();
  for (; at > 0 && RunsLater{}(scheduled_event, front_[at - 1]); --at) front_[at] = front_[at - 1];
  front_[at] = scheduled_event;
}

// The index of the next event in the heap. Events of push_immediate() that are due go first; then
// the first event of the lane with the highest priority, among those with an event due by `latest`.
std::size_t Schedule::next_index_by_priority(VirtualTime latest) const {
  std::optional<std::size_t> chosen;
  std::pair<bool, u64> best;
  for (std::size_t at = 0; at < heap_.size(); ++at) {
    const ScheduledEvent& scheduled_event = heap_[at];
    if (scheduled_event.at > latest) continue;
    const std::pair rank{is_immediate(scheduled_event),
                         priorities_->priority_of(priorities_->lane_of(scheduled_event))};
    if (chosen && rank < best) continue;
    if (chosen && rank == best && RunsLater{}(scheduled_event, heap_[*chosen])) continue;
    chosen = at;
    best = rank;
  }
  SNOWFLK_ASSERT(chosen);
  // Events of push_immediate() keep their order, whatever their lanes.
  if (!best.first) return *chosen;
  for (std::size_t at = 0; at < heap_.size(); ++at) {
    if (is_immediate(heap_[at]) && RunsLater{}(heap_[*chosen], heap_[at])) chosen = at;
  }
  return *chosen;
}

ScheduledEvent Schedule::pop_by_priority(VirtualTime limit) {
  const VirtualTime latest = std::min(limit, heap_.front().at + priorities_->window());
  std::size_t chosen = next_index_by_priority(latest);
  while (priorities_->apply_change_point(priorities_->lane_of(heap_[chosen]))) {
    chosen = next_index_by_priority(latest);
  }
  const ScheduledEvent scheduled_event = heap_[chosen];
  heap_[chosen] = heap_.back();
  heap_.pop_back();
  std::make_heap(heap_.begin(), heap_.end(), RunsLater{});
  now_ = std::max(now_, scheduled_event.at);
  priorities_->count_step();
  if (priorities_->is_exhausted()) priorities_.reset();
  return scheduled_event;
}

}  // namespace snowflk::sim
