#include "real/server/effects_driver.hpp"

namespace snowflk::real {

void EffectsDriver::record(std::span<const node::Event> events) {
  log_events(events);
  const auto count_leader = [&](Term term) {
    if (std::exchange(led_term, term) != term) upkeep.leaders += 1;
  };
  const Overloaded mind{
      [&](const node::FrameRejected& e) { links.refuse_frame(e.from, e.fault); },
      // The peer violated the protocol, or has lost state that it had acknowledged as durable.
      [&](const raft::MessageRefused& e) {
        links.refuse(e.from, "its message violates the protocol (" +
                                 std::string{name_of(e.contradiction)} + ")");
      },
      [&](const node::SnapshotTaken&) { upkeep.snapshots += 1; },
      [&](const node::FilesMerged& e) {
        upkeep.merges += 1;
        upkeep.merged_files += e.files;
      },
      [&](const raft::BecameLeader& e) { count_leader(e.term); },
      [&](const raft::LeaderFollowed& e) { count_leader(e.term); },
      [&](const node::SnapshotReceived&) { upkeep.installs += 1; },
      [&](const node::Repaired&) { upkeep.repairs += 1; },
      [](const auto&) {},
  };
  for (const node::Event& event : events) {
    std::visit([&](const auto& of_module) { std::visit(mind, of_module); }, event);
  }
}

}  // namespace snowflk::real
