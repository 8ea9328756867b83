#include "sim/world/plan/ongoing_faults.hpp"

namespace snowflk::sim {

void OngoingFaults::add(const OngoingFault& ongoing, Duration wait, EventContext present) {
  ongoing_.emplace_back();
  renew(ongoing_.size() - 1, ongoing, wait, present);
}

void OngoingFaults::renew(u64 place, const OngoingFault& ongoing, Duration wait,
                          EventContext present) {
  SNOWFLK_ASSERT(place < ongoing_.size());
  ongoing_[place] = ongoing;
  present.schedule.push(Pending{.at = present.schedule.now() + wait,
                                .cause = present.event,
                                .argument = place,
                                .kind = EventKind::fault_continues});
}

void OngoingFaults::add_cuts(const Fault& fault, std::span<const Cut> cuts, Links& links,
                             EventContext present) {
  add({.fault = fault}, fault.length, present);
  ongoing_.back().cut = links.cut(cuts, present);
}

}  // namespace snowflk::sim
