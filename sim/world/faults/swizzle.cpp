#include "sim/world/faults/swizzle.hpp"

#include <algorithm>

namespace snowflk::sim {

void Swizzle::begin(const Fault& fault) {
  if (world_.size() < 2) return;
  const std::span<const u8> joined = fault.joined.all();
  const u32 count = fault.order.count;
  for (u32 at = 0; at < count; ++at) {
    const auto place = std::ranges::find(joined, fault.order.ids[at]);
    const i64 turn = place - joined.begin() + 1;
    const Duration begins = fault.length * i64{at} / i64{count};
    const Duration ends = fault.length + fault.length * turn / i64{count};
    Fault part = fault;
    part.node = NodeId{fault.order.ids[at]};
    world_.ongoing().add({.fault = part, .begins = ends - begins}, begins, world_.present());
  }
}

void Swizzle::cut_off(const OngoingFault& part, StepRecord& record) {
  Fault fault = part.fault;
  fault.length = *part.begins;
  record.what = Swizzled{.node = fault.node, .jammed = fault.jams};
  const u32 all = (1U << world_.size()) - 1;
  const u32 alone = set_of(fault.node);
  const Cut cut{.from = alone,
                .to = all & ~alone,
                .both_ways = true,
                .state = fault.jams ? LinkState::jam : LinkState::drop};
  world_.ongoing().add_cuts(fault, {&cut, 1}, world_.links(), world_.present());
  world_.faults().count(FaultClass::swizzle);
}

}  // namespace snowflk::sim
