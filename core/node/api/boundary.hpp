// The boundary of the core: what happened (Input), and what the core wants done (Effects).
//
// There is one way in and one way out, and the core never calls out. The effects of a step have no
// order, except that each lane of disk operations is a FIFO. If something must wait, it waits
// inside the core until an Input allows it, so a driver has no protocol to get wrong.
//
// Lifetimes. An Input borrows its bytes for the length of the step. Frames and replies in Effects
// stay valid until the next step of the same node, or until its end. The bytes of a Write stay
// valid and in place until their DiskDone.
#pragma once

#include <concepts>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/disk.hpp"
#include "core/node/api/events.hpp"
#include "core/node/api/options.hpp"

namespace snowflk::node {

/// The time by the node's own clocks. `monotonic` never goes back; `wall` may jump.
struct Now {
  Instant monotonic;
  WallTime wall;
};

/// A client's connection. The driver numbers them, and uses no number twice in one incarnation.
struct ClientId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(ClientId, ClientId) = default;
};
/// One request of a client. The driver counts the requests of each client upwards.
struct RequestId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(RequestId, RequestId) = default;
};

// ---- What happened -------------------------------------------------------------------------

/// The first input of an incarnation, and only the first. `files`: all files of the node's
/// directory. `ids`: the contents of ids.0 and ids.1, 4096 bytes each, with zeros for what is not
/// there. Ids that come from no file count as durable.
struct Booted {
  u64 entropy = 0;
  std::span<const bitcask::FoundFile> files;
  Bytes ids;
};
/// Effects::deadline has passed. Harmless if it comes early or without need.
struct DeadlinePassed {};
/// One whole frame of a peer, as wire/frame.hpp cuts it. The core validates it.
struct FrameReceived {
  NodeId from;
  Bytes frame;
};
/// There is a new stream to and from `peer`. Each has a larger epoch than the one before.
struct PeerUp {
  NodeId peer;
  u64 epoch = 0;
};
/// That stream broke: the outcome of unanswered commands that were forwarded on it is unknown.
struct PeerDown {
  NodeId peer;
  u64 epoch = 0;
};
/// `command` is a command for the node's state machine. The core validates it.
struct ClientRequest {
  ClientId client;
  RequestId request;
  Bytes command;
  /// A hint. The core may then leave work to the next step, which it asks for at once.
  bool more_follow = false;
};
/// The client left: its unanswered requests need no answer.
struct ClientGone {
  ClientId client;
};
/// All operations of `lane` up to `up_to` are done. Harmless if it comes late.
struct DiskDone {
  bitcask::Lane lane = bitcask::Lane::log;
  u64 up_to = 0;
};
/// Operation `sequence` of `lane` has failed; those before it are done, and those after it go on.
struct DiskRefused {
  bitcask::Lane lane = bitcask::Lane::log;
  u64 sequence = 0;
  bitcask::DiskError error = bitcask::DiskError::io;
};
/// `bytes` may be fewer than asked for: then the core asks again. No bytes: the file ends.
struct ReadDone {
  bitcask::DiskReadId id;
  std::expected<Bytes, bitcask::DiskError> bytes;
};
/// Stop cleanly: a leader steps down first. Halt follows when all is durable.
struct Stop {};
/// Start an election now, without a pre-vote. Nothing happens if the node leads already, does not
/// run, or has a disk that is full or stalled.
struct Campaign {};
/// Take a snapshot now, and merge every file with dead records. Nothing happens if the node does
/// not run, or while a member runs a version that has no snapshots.
struct Compact {
  /// With Options::compacts_on_request, the last entry to leave the log; 0: the last applied one.
  LogIndex up_to = {};
};

using Input = std::variant<Booted, DeadlinePassed, FrameReceived, PeerUp, PeerDown, ClientRequest,
                           ClientGone, DiskDone, DiskRefused, ReadDone, Stop, Campaign, Compact>;

// ---- What the core wants done --------------------------------------------------------------

/// How a frame travels. A datagram may be lost, duplicated or reordered, and a driver without room
/// for it drops it. A stream delivers frames in order and never twice; it may break, and then both
/// ends get PeerDown.
enum class Channel : u8 { datagram, stream };

struct Send {
  NodeId to;
  Channel channel = Channel::datagram;
  u64 epoch = 0;  // stream: its epoch; if the stream has another one now, drop the frame
  Bytes frame;
};
/// `reply` is as machine/reply.hpp encodes it. A request gets at most one reply. A driver
/// cuts off a client that does not read its replies.
struct Reply {
  ClientId client;
  RequestId request;
  Bytes reply;
};

SNOWFLK_ENUM(HaltKind,
             stopped,     // as asked
             refused,     // the directory or configuration cannot be used; a restart does not help
             disk_failed  // an fsync or write failed; a restart recovers
);
/// The incarnation is over: the driver must not step this node again.
struct Halt {
  HaltKind kind = HaltKind::stopped;
  std::string reason;  // one sentence
  u64 given_up = 0;    // requests under way whose clients are told that there is no answer
};

/// Reused from step to step: step() clears it and frees nothing.
struct Effects {
  std::vector<Send> sends;
  std::vector<Reply> replies;
  std::vector<bitcask::DiskOp> disk;
  std::vector<bitcask::DiskRead> reads;
  std::vector<Halt> halt;        // at most one
  Instant deadline = kNever;     // the latest time for the next step; replaces the previous one
  std::vector<std::byte> arena;  // the bytes of frames and replies
  std::vector<Event> events;     // what the step did, for traces and checks
};

/// A driver carries out each kind of effect. A new kind gets a line here and one in perform(). Then
/// a driver compiles only if it can carry it out.
template <class D>
concept Driver = requires(D driver, const Send& send, const Reply& reply, const bitcask::DiskOp& op,
                          const bitcask::DiskRead& read, const Halt& halt, Instant deadline,
                          std::span<const Event> events) {
  driver.perform(send);
  driver.perform(reply);
  driver.perform(op);
  driver.perform(read);
  driver.perform(halt);
  driver.wake_at(deadline);
  driver.record(events);
};

template <Driver D>
void perform(const Effects& effects, D& driver) {
  driver.record(std::span<const Event>{effects.events});
  for (const auto& op : effects.disk) driver.perform(op);
  for (const auto& read : effects.reads) driver.perform(read);
  for (const auto& send : effects.sends) driver.perform(send);
  for (const auto& reply : effects.replies) driver.perform(reply);
  driver.wake_at(effects.deadline);
  for (const auto& halt : effects.halt) driver.perform(halt);
}

}  // namespace snowflk::node
