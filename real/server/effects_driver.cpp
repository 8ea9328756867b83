#include "real/server/effects_driver.hpp"

namespace snowflk::real {

void EffectsDriver::record(std::span<const node::Event> events) {
  log_events(events);
  const auto count_leader_change = [&](Term term) {
    if (std::exchange(last_leader_term, term) != term) event_counts.leader_changes += 1;
  };
  const Overloaded handlers{
      [&](const node::FrameRejected& e) { links.on_frame_rejected(e.from, e.fault); },
      // The peer violated the protocol, or has lost state that it had acknowledged as durable.
      [&](const raft::MessageRefused& e) {
        links.reject_peer(e.from, "the peer's message violates the protocol (" +
                                      std::string{name_of(e.contradiction)} + ")");
      },
      [&](const node::SnapshotTaken&) { event_counts.snapshots += 1; },
      [&](const node::FilesMerged& e) {
        event_counts.merges += 1;
        event_counts.merged_files += e.files;
      },
      [&](const raft::BecameLeader& e) { count_leader_change(e.term); },
      [&](const raft::LeaderFollowed& e) { count_leader_change(e.term); },
      [&](const node::SnapshotReceived&) { event_counts.snapshot_installs += 1; },
      [&](const node::Repaired&) { event_counts.repairs += 1; },
      [](const auto&) {},
  };
  for (const node::Event& event : events) {
    std::visit([&](const auto& module_event) { std::visit(handlers, module_event); }, event);
  }
}

}  // namespace snowflk::real
