#include "sim/engine/plan/ongoing_faults.hpp"

namespace snowflk::sim {

void OngoingFaults::add(const OngoingFault& ongoing, Duration wait, EventContext event_context) {
  ongoing_faults_.emplace_back();
  reschedule(ongoing_faults_.size() - 1, ongoing, wait, event_context);
}

void OngoingFaults::reschedule(u64 fault_index, const OngoingFault& ongoing, Duration wait,
                               EventContext event_context) {
  SNOWFLK_ASSERT(fault_index < ongoing_faults_.size());
  ongoing_faults_[fault_index] = ongoing;
  event_context.schedule.push(ScheduledEvent{.at = event_context.schedule.now() + wait,
                                             .cause = event_context.event,
                                             .argument = fault_index,
                                             .kind = EventKind::fault_continues});
}

void OngoingFaults::add_cuts(const Fault& fault, std::span<const Cut> cuts, Links& links,
                             EventContext event_context) {
  add({.fault = fault}, fault.length, event_context);
  ongoing_faults_.back().cut = links.cut(cuts, event_context);
}

}  // namespace snowflk::sim
