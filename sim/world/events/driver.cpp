#include "core/node/membership/member_directories.hpp"
#include "sim/world/disk_rules/metadata.hpp"
#include "sim/world/disk_rules/patch_restores.hpp"
#include "sim/world/disk_rules/whole_snapshot.hpp"
#include "sim/world/events/driver.hpp"

namespace snowflk::sim {

bool WorldDriver::fires(std::string_view effect) {
  return !world_.traps_.empty() && world_.fires(host_.id, effect, world_.current());
}

void WorldDriver::record(std::span<const node::Event> events) {
  for (const node::Event& event : events) {
    const auto* own = std::get_if<node::NodeEvent>(&event);
    const auto* of_raft = std::get_if<raft::Event>(&event);
    if (of_raft != nullptr && std::holds_alternative<raft::BecameLeader>(*of_raft) &&
        !host_.node.is_whole()) {
      world_.clients_.greet_leader(world_.schedule_);
    }
    if (own == nullptr) continue;
    if (std::holds_alternative<node::SnapshotTaken>(*own) && !world_.violation_) {
      world_.violation_ = whole_snapshot(host_);
    }
    // A node that waits with a reused directory counts as new: it will start in a term of which it
    // has not heard.
    const bool waits = std::holds_alternative<node::Waiting>(*own);
    if (waits && host_.node.whole().directories().is_reused()) host_.forgot = true;
    if (!std::holds_alternative<node::Started>(*own)) continue;
    host_.has_started = true;
    host_.began_anew = std::exchange(host_.forgot, false);
  }
}

// A trap on an operation fires when it is done (world_inputs.cpp), not when it is issued.
void WorldDriver::perform(const bitcask::DiskOp& op) {
  if (dead()) return;
  if (host_.node.is_whole()) {
    for (const auto check : {metadata_in_turn, id_stored_twice, patch_restores}) {
      if (world_.violation_) break;
      if (Finding finding = check(host_, op)) world_.violation_ = std::move(finding);
    }
  }
  host_.disk.issue(op, world_.schedule_, host_.starts, world_.current());
}

void WorldDriver::perform(const bitcask::DiskRead& read) {
  if (dead()) return;
  host_.disk.issue(read, world_.schedule_, host_.starts, world_.current());
}

// Now and then, a node of a newer version sends a frame of an unknown kind before another frame. No
// draw decides when, so a recorded schedule has the same frames.
void WorldDriver::send_future_frame(const node::Send& send) {
  host_.frames_sent += 1;
  if (host_.frames_sent % kFramesPerFutureFrame != 1) return;
  if (!world_.traps_.empty() && fires(kUnknownKind)) return;
  std::vector<std::byte> frame;
  // The number makes all frames differ, because a recorded frame is found by its bytes.
  const u64 number = u64{host_.starts} << 32 | host_.frames_sent / kFramesPerFutureFrame;
  const node::Options& own = host_.node.options();
  append_future_frame({.cluster = own.cluster, .self = own.self, .minor = own.version},
                      host_.version, number, frame);
  node::Send future_frame = send;
  future_frame.frame = frame;
  put_on_wire(future_frame);
}

SendNote WorldDriver::put_on_wire(const node::Send& send) {
  if (!world_.holds_.empty() && world_.holds_.matches(host_.id, send.to, send.frame)) {
    world_.holds_.keep(HeldMessage{.number = 0,
                                   .ordinal = 0,
                                   .from = host_.id,
                                   .to = send.to,
                                   .channel = send.channel,
                                   .epoch = send.epoch,
                                   .kind = std::string{frame_name(send.frame)},
                                   .bytes = {send.frame.begin(), send.frame.end()},
                                   .cause = world_.current()});
    return SendNote{.fate = Fate::held};
  }
  if (send.channel == node::Channel::stream) {
    return world_.streams_.send(host_.id, send.to, send.epoch, send.frame, world_.schedule_,
                                world_.current());
  }
  if (world_.cuts_.loses(host_.id, send.to, send.frame)) {
    return SendNote{.fate = Fate::lost, .copies = 0};
  }
  return world_.network_.send(host_.id, send.to, send.frame, world_.schedule_, world_.current());
}

void WorldDriver::perform(const node::Send& send) {
  if (dead()) return;
  if (host_.version > 0) send_future_frame(send);
  if (dead()) return;
  if (!world_.traps_.empty() && fires(frame_name(send.frame))) return;
  world_.notes_.push_back(put_on_wire(send));
}

void WorldDriver::perform(const node::Reply& reply) {
  if (dead()) return;
  if (fires("reply")) return;
  world_.clients_.answer(reply, world_.schedule_, world_.current());
}

// World::after_step() ends the incarnation.
void WorldDriver::perform(const node::Halt&) {}

void WorldDriver::wake_at(Instant deadline) {
  if (host_.deadline != deadline) host_.deadline_cause = world_.current();
  world_.set_deadline(host_, deadline);
}

}  // namespace snowflk::sim
