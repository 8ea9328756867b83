#include "sim/check/watched_world.hpp"

#include "sim/base/frames_seen.hpp"

namespace snowflk::sim {

bool WatchedWorld::step(VirtualTime end) {
  if (violation()) return false;
  const auto record = world_.step(end);
  if (!record || !record->stepped) return record.has_value();
  const StepView view = world_.view(*record);
  checks_.observe(view);
  if (peek_kind(view.heard) == wire::kKindOf<raft::TimeoutNow>) timeouts_now_ += 1;
  const auto note = [&] { found_damage_ |= !world_.host(view.node).disk.damages().empty(); };
  for_each_event(view,
                 Overloaded{[&](const node::Refusing&) { note(); },
                            [&](const node::SnapshotDamaged&) { note(); }, [](const auto&) {}});
  return true;
}

void WatchedWorld::run_for(Duration span) {
  const VirtualTime end = world_.now() + span;
  while (step(end)) {
  }
}

}  // namespace snowflk::sim
