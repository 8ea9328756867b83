// The sans-IO interface between a node and its driver (the simulator or the server). An `Input`
// reports what happened, and `Effects` lists the I/O that the node requests.
//
// The core never calls the driver. The effects of a step are unordered, except that each lane
// (queue) of disk operations is FIFO. An effect that depends on another is held inside the core
// until an input reports completion, so a driver has no ordering protocol to get wrong.
//
// Lifetimes: an input borrows its bytes for the duration of the step. Frames and replies in
// `Effects` stay valid until the node is stepped again or destroyed. The buffer of a `Write` stays
// valid, at the same address, until its `DiskDone`.
#pragma once

#include <concepts>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/io/disk.hpp"
#include "core/io/events.hpp"

namespace snowflk::node {

/// The node's local clocks. `monotonic` never decreases; `wall` may jump.
struct Now {
  Instant monotonic;
  WallTime wall;
};

/// Identifies a client connection. The driver must not reuse an id until the node restarts.
struct ClientId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(ClientId, ClientId) = default;
};
/// Identifies a request. The driver assigns increasing ids to the requests of each client.
struct RequestId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(RequestId, RequestId) = default;
};

// ---- Inputs --------------------------------------------------------------------------------

/// Must be the first input after a start, and is not repeated. `files` lists the data directory.
/// `ids` holds the files ids.0 and ids.1, which store the members' data directory ids, each padded
/// with zeros to 4096 bytes. If the driver supplies ids without these files, they count as durable.
struct Booted {
  u64 entropy = 0;
  std::span<const bitcask::FoundFile> files;
  Bytes ids;
};
/// `Effects::deadline` has passed. Early and spurious wake-ups are harmless.
struct DeadlinePassed {};
/// One complete frame from a peer (see wire/frame.hpp). The core validates it.
struct FrameReceived {
  NodeId from;
  Bytes frame;
};
/// A bidirectional stream to `peer` was established. `epoch` increases with each new stream.
struct PeerUp {
  NodeId peer;
  u64 epoch = 0;
};
/// The stream broke. Unanswered commands that were forwarded on it have an unknown outcome.
struct PeerDown {
  NodeId peer;
  u64 epoch = 0;
};
/// `command` is a command for the node's state machine. The core validates it.
struct ClientRequest {
  ClientId client;
  RequestId request;
  Bytes command;
  /// Hints that more requests follow. The core may then batch work into the next step, for which it
  /// requests an immediate wake-up.
  bool more_requests_follow = false;
};
/// The client disconnected. Its pending requests need no reply.
struct ClientGone {
  ClientId client;
};
/// All operations on `lane` up to sequence number `up_to` have completed. May be reported late.
struct DiskDone {
  bitcask::Lane lane = bitcask::Lane::log;
  u64 up_to = 0;
};
/// Operation `sequence` on `lane` failed. Earlier ones have completed, and later ones still run.
struct DiskOpFailed {
  bitcask::Lane lane = bitcask::Lane::log;
  u64 sequence = 0;
  bitcask::DiskError error = bitcask::DiskError::io;
};
/// A disk read completed. The core retries after a short read. Empty `bytes` means end of file.
struct ReadDone {
  bitcask::DiskReadId id;
  std::expected<Bytes, bitcask::DiskError> bytes;
};
/// Requests a graceful shutdown. A leader steps down first. `Halt` follows once all state is
/// durable.
struct Stop {};
/// Starts an election immediately, without a pre-vote. Ignored if the node is already the leader,
/// is not running, or has a full or stalled disk.
struct Campaign {};
/// Takes a snapshot and merges every file that has dead records. Ignored if the node is not
/// running, or if a member's version does not support snapshots.
struct Compact {
  /// The last entry to compact; 0 means the last applied entry. Used only with
  /// `Options::compacts_on_request`.
  LogIndex up_to = {};
};

using Input = std::variant<Booted, DeadlinePassed, FrameReceived, PeerUp, PeerDown, ClientRequest,
                           ClientGone, DiskDone, DiskOpFailed, ReadDone, Stop, Campaign, Compact>;

// ---- Effects -------------------------------------------------------------------------------

/// Delivery guarantees of a frame. A datagram may be lost, duplicated or reordered; a driver drops
/// it if its send buffer is full. A stream delivers frames in order and at most once. If it breaks,
/// both ends receive `PeerDown`.
enum class Channel : u8 { datagram, stream };

struct Send {
  NodeId to;
  Channel channel = Channel::datagram;
  u64 epoch = 0;  // streams only: drop the frame unless this is still the stream's epoch
  Bytes frame;
};
/// A reply to a client, encoded as in machine/reply.hpp. A request gets at most one. The driver
/// disconnects a client that does not read its replies.
struct Reply {
  ClientId client;
  RequestId request;
  Bytes reply;
};

SNOWFLK_ENUM(HaltKind,
             stopped,     // graceful shutdown
             refused,     // the directory or configuration cannot be used; a restart does not help
             disk_failed  // an fsync or write failed; a restart recovers
);
/// The node has stopped. The driver must not step it again.
struct Halt {
  HaltKind kind = HaltKind::stopped;
  std::string reason;            // human-readable
  u64 failed_request_count = 0;  // in-flight requests that the shutdown failed with an error
};

/// The output of one step. `step()` clears it but keeps its capacity, so drivers should reuse it.
struct Effects {
  std::vector<Send> sends;
  std::vector<Reply> replies;
  std::vector<bitcask::DiskOp> disk;
  std::vector<bitcask::DiskRead> reads;
  std::vector<Halt> halt;        // at most one
  Instant deadline = kNever;     // the latest time for the next step; replaces the previous one
  std::vector<std::byte> arena;  // backing storage for frames and replies
  std::vector<Event> events;     // for traces and checkers
};

/// A driver must handle every kind of effect. Add new kinds here and in `perform()`, so that a
/// driver that lacks a handler fails to compile.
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
