#include "sim/world/driver.hpp"
#include "sim/world/metadata.hpp"
#include "sim/world/patch_restores.hpp"

namespace snowflk::sim {

bool WorldDriver::springs(std::string_view effect) {
  return world_.springs(seat_.id, effect, world_.current());
}

void WorldDriver::record(std::span<const node::Event> events) {
  for (const node::Event& event : events) {
    const auto* own = std::get_if<node::NodeEvent>(&event);
    if (own == nullptr) continue;
    // It starts in a term of which it has not heard, as a new directory does.
    const bool waits = std::holds_alternative<node::Waiting>(*own);
    if (waits && seat_.node.roster().is_reused()) seat_.forgot = true;
    if (!std::holds_alternative<node::Started>(*own)) continue;
    seat_.has_started = true;
    seat_.began_anew = std::exchange(seat_.forgot, false);
  }
}

// A trap on an operation springs when it is done (world_inputs.cpp), not when it is issued.
void WorldDriver::perform(const bitcask::DiskOp& op) {
  if (dead()) return;
  if (!world_.violation_) world_.violation_ = metadata_in_turn(seat_, op);
  if (!world_.violation_) world_.violation_ = id_stored_twice(seat_, op);
  if (!world_.violation_) world_.violation_ = patch_restores(seat_, op);
  seat_.disk.issue(op, world_.schedule_, seat_.starts, world_.current());
}

void WorldDriver::perform(const bitcask::DiskRead& read) {
  if (dead()) return;
  seat_.disk.issue(read, world_.schedule_, seat_.starts, world_.current());
}

// Now and then, a node of a newer version sends a frame of an unknown kind before another frame. No
// draw decides when, so a recorded schedule has the same frames.
void WorldDriver::send_news(const node::Send& send) {
  seat_.frames_sent += 1;
  if (seat_.frames_sent % kFramesPerNews != 1) return;
  if (!world_.traps_.empty() && springs(kUnknownKind)) return;
  std::vector<std::byte> frame;
  // The number makes all frames differ, because a recorded frame is found by its bytes.
  const u64 number = u64{seat_.starts} << 32 | seat_.frames_sent / kFramesPerNews;
  const node::Options& own = seat_.node.options();
  append_news({.cluster = own.cluster, .self = own.self, .minor = own.version}, seat_.version,
              number, frame);
  node::Send news = send;
  news.frame = frame;
  put_on_wire(news);
}

SendNote WorldDriver::put_on_wire(const node::Send& send) {
  if (!world_.holds_.empty() && world_.holds_.matches(seat_.id, send.to, send.frame)) {
    world_.holds_.keep(HeldMessage{.number = 0,
                                   .ordinal = 0,
                                   .from = seat_.id,
                                   .to = send.to,
                                   .channel = send.channel,
                                   .epoch = send.epoch,
                                   .kind = frame_name(send.frame),
                                   .bytes = {send.frame.begin(), send.frame.end()},
                                   .cause = world_.current()});
    return SendNote{.fate = Fate::held};
  }
  if (send.channel == node::Channel::stream) {
    return world_.streams_.send(seat_.id, send.to, send.epoch, send.frame, world_.schedule_,
                                world_.current());
  }
  if (world_.cuts_.loses(seat_.id, send.to, send.frame)) {
    return SendNote{.fate = Fate::lost, .copies = 0};
  }
  return world_.network_.send(seat_.id, send.to, send.frame, world_.schedule_, world_.current());
}

void WorldDriver::perform(const node::Send& send) {
  if (dead()) return;
  if (seat_.version > 0) send_news(send);
  if (dead()) return;
  if (!world_.traps_.empty() && springs(frame_name(send.frame))) return;
  world_.notes_.push_back(put_on_wire(send));
}

void WorldDriver::perform(const node::Reply& reply) {
  if (dead()) return;
  if (springs("reply")) return;
  world_.clients_.answer(reply, world_.schedule_, world_.current());
}

void WorldDriver::perform(const node::Disconnect& disconnect) {
  if (dead()) return;
  world_.clients_.disconnect(disconnect.client.value, true, world_.schedule_, world_.current());
}

// World::after_step() ends the incarnation.
void WorldDriver::perform(const node::Halt&) {}

void WorldDriver::wake_at(Instant deadline) {
  if (seat_.deadline != deadline) seat_.deadline_cause = world_.current();
  world_.set_deadline(seat_, deadline);
}

}  // namespace snowflk::sim
