// Delivers frames to nodes. Each function returns false if the node received no input.
#include "sim/base/forged_messages.hpp"
#include "sim/engine/world/dispatch.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {
namespace {

/// Whether protocol `version` has the type of this frame.
bool knows_frame_type(u16 version, Bytes frame) {
  const auto kind = wire::frame_kind(frame);
  u16 since = UINT16_MAX;
  const auto read_version = [&]<class T>(std::type_identity<T>) { since = wire::kMinVersionOf<T>; };
  if (kind) wire::visit_frame_kind(*kind, read_version);
  return since <= version;
}

void deliver_frame(World& world, Host& host, Message& message, StepRecord& record) {
  FrameDelivered frame{.from = message.from,
                       .channel = message.channel,
                       .size = static_cast<u32>(message.bytes.size()),
                       .damaged = message.damaged};
  Bytes bytes = message.bytes;
  if (!frame.damaged && message.impossible != ForgedMessage::none &&
      host.replica().forge(message.impossible, message.from, message.bytes,
                           world.buffers().forged)) {
    frame.impossible = message.impossible;
    world.links().count_forged();
    bytes = world.buffers().forged;
  }
  if (!frame.damaged) {
    // Look up the frame type only if the sender runs a newer version.
    frame.ahead = wire::frame_protocol_version(bytes).value_or(host.version) - host.version;
    frame.is_incompatible =
        frame.ahead > 1 || (frame.ahead > 0 && !knows_frame_type(host.version, bytes));
  }
  frame.was_parsed = host.node->phase() == node::Phase::running;
  frame.sender_accepted = frame.was_parsed && host.replica().accepts_frame(frame.from);
  record.what = frame;
  record.cause = message.cause;
  record.bytes = message.bytes;
  drive(world, host, node::FrameReceived{.from = message.from, .frame = bytes}, record);
  if (!frame.was_parsed || frame.channel != node::Channel::stream) return;
  // A driver closes the stream if the frame cannot be skipped.
  const auto fault = frame_rejection(world.buffers().effects.events);
  if (fault && wire::must_close_stream(*fault)) {
    world.links().streams().break_connection(host.id, frame.from, BreakKind::reset,
                                             world.schedule(), world.current());
  }
}

}  // namespace

bool on_datagram(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Message* message = world.links().handle_arrival(scheduled_event.argument);
  if (message == nullptr) return false;
  Host& host = world.host(record.node);
  if (host.running) deliver_frame(world, host, *message, record);
  world.links().release(scheduled_event.argument);
  return record.stepped;
}

bool on_stream_message(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  const NodeId from = world.links().streams().message(scheduled_event.argument).from;
  Message* message = world.links().streams().handle_arrival(
      scheduled_event.argument, world.links().can_reach(from, record.node));
  if (message == nullptr) return false;
  Host& host = world.host(record.node);
  SNOWFLK_ASSERT(host.running);  // a crash breaks the stream
  deliver_frame(world, host, *message, record);
  world.links().streams().release(scheduled_event.argument);
  return record.stepped;
}

}  // namespace snowflk::sim
