// The record of one simulation event: its type, node, cause and effects.
//
// Each event type declares its fields once, and traces, stories and JSON are generated from that
// list. A record borrows from its world and is valid until the next step.
#pragma once

#include <span>
#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/io/boundary.hpp"
#include "core/io/disk.hpp"
#include "core/wire/frame.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/base/forged_messages.hpp"
#include "sim/base/history.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

// ---- Node lifecycle -------------------------------------------------------------------------

SNOWFLK_ENUM(CrashKind,
             process,  // kill -9: the page cache stays
             machine   // power failure: each unsynced sector is old or new
);

/// Bitmask of all disk write queues, indexed by `bitcask::Lane`.
inline constexpr u8 kAllLanes = (1U << bitcask::kLaneCount) - 1;

/// What happens to unsynced data in a power failure. Only scripts override `drawn` (random).
SNOWFLK_ENUM(Unsynced, drawn, lost, kept, chosen);

struct NodeBooted {
  static constexpr std::string_view kName = "node_booted";
  u32 start = 0;  // number of starts, including this one
  SNOWFLK_FIELDS(NodeBooted, start);
};
struct NodeCrashed {
  static constexpr std::string_view kName = "node_crashed";
  CrashKind kind = CrashKind::process;
  Unsynced unsynced = Unsynced::drawn;
  SNOWFLK_FIELDS(NodeCrashed, kind);
};
struct NodePaused {
  static constexpr std::string_view kName = "node_paused";
  static constexpr auto fields() { return field_list(); }
};
struct NodeResumed {
  static constexpr std::string_view kName = "node_resumed";
  static constexpr auto fields() { return field_list(); }
};
struct DeadlineReached {
  static constexpr std::string_view kName = "deadline_reached";
  static constexpr auto fields() { return field_list(); }
};

// ---- Between peers --------------------------------------------------------------------------

struct FrameDelivered {
  static constexpr std::string_view kName = "frame_delivered";
  NodeId from;
  node::Channel channel = node::Channel::datagram;
  u32 size = 0;
  bool damaged = false;          // a bit was flipped on the way
  i64 ahead = 0;                 // sender's protocol version minus the receiver's
  bool is_incompatible = false;  // must be rejected: incompatible version or unknown type
  ForgedMessage impossible = ForgedMessage::none;  // set if a forged frame replaced it
  bool was_parsed = false;  // true if the node was in the phase `running`, and so parsed the frame
  bool sender_accepted = false;  // Whether the node accepted this sender before the step.
  SNOWFLK_FIELDS(FrameDelivered, from, size, damaged);
};
struct StreamUp {
  static constexpr std::string_view kName = "stream_up";
  NodeId peer;
  u64 epoch = 0;
  SNOWFLK_FIELDS(StreamUp, peer, epoch);
};
struct StreamDown {
  static constexpr std::string_view kName = "stream_down";
  NodeId peer;
  u64 epoch = 0;
  SNOWFLK_FIELDS(StreamDown, peer, epoch);
};
/// The links from `from` to `to` start dropping messages, start buffering them, or are restored.
struct LinksChanged {
  static constexpr std::string_view kName = "links_changed";
  NodeId from;  // unset means all nodes
  NodeId to;    // unset means all nodes
  bool open = false;
  bool jammed = false;
  bool both_ways = false;
  SNOWFLK_FIELDS(LinksChanged, from, to, open, jammed, both_ways);
};
/// A partition between the nodes in `side` and all other nodes.
struct ClusterSplit {
  static constexpr std::string_view kName = "cluster_split";
  u32 side = 0;  // node bitmask: bit 0 is node 1
  SNOWFLK_FIELDS(ClusterSplit, side);
};
/// A partition between a node and its clients begins, or ends if `over`. Messages are buffered.
struct ClientPartition {
  static constexpr std::string_view kName = "clients_cut";
  bool over = false;
  SNOWFLK_FIELDS(ClientPartition, over);
};
/// All machines lose power in this instant.
struct PowerCut {
  static constexpr std::string_view kName = "power_cut";
  static constexpr auto fields() { return field_list(); }
};
/// All faults end: partitions heal, disks have free space, and crashed nodes restart.
struct Healed {
  static constexpr std::string_view kName = "healed";
  static constexpr auto fields() { return field_list(); }
};
struct StreamReset {
  static constexpr std::string_view kName = "stream_reset";
  NodeId first;
  NodeId second;
  SNOWFLK_FIELDS(StreamReset, first, second);
};

// ---- Disks and clocks -----------------------------------------------------------------------

SNOWFLK_ENUM(DiskActionKind, create, write, sync, sync_directory, rename, unlink, read);

struct DiskOpFinished {
  static constexpr std::string_view kName = "disk_op_finished";
  bitcask::Lane lane = bitcask::Lane::log;
  u64 sequence = 0;
  DiskActionKind action = DiskActionKind::write;
  bitcask::FileId file;
  bool refused = false;
  bitcask::DiskError error = bitcask::DiskError::io;  // valid only if `refused` is set
  SNOWFLK_FIELDS(DiskOpFinished, lane, sequence, action, file, refused);
};
struct ReadFinished {
  static constexpr std::string_view kName = "read_finished";
  bitcask::FileId file;
  u64 offset = 0;
  u32 length = 0;
  bool failed = false;
  SNOWFLK_FIELDS(ReadFinished, file, offset, length, failed);
};
struct DiskStalled {
  static constexpr std::string_view kName = "disk_stalled";
  bool over = false;
  SNOWFLK_FIELDS(DiskStalled, over);
};
SNOWFLK_ENUM(DiskPart, log, background, reads);
/// One disk queue stalls for `length` while the others keep working.
struct LaneStalled {
  static constexpr std::string_view kName = "lane_stalled";
  DiskPart part = DiskPart::log;
  Duration length;
  SNOWFLK_FIELDS(LaneStalled, part, length);
};
struct DiskFilled {
  static constexpr std::string_view kName = "disk_filled";
  bool over = false;
  SNOWFLK_FIELDS(DiskFilled, over);
};
/// One bit of durable data was flipped.
struct DiskBitFlipped {
  static constexpr std::string_view kName = "disk_rotted";
  bitcask::FileId file;
  u64 offset = 0;
  SNOWFLK_FIELDS(DiskBitFlipped, file, offset);
};
struct ClockJumped {
  static constexpr std::string_view kName = "clock_jumped";
  Duration by;  // size of the wall clock jump
  static constexpr auto fields() { return field_list(Field{"by_ns", &ClockJumped::by}); }
};

/// The clock of a node runs at another rate from now on.
struct DriftChanged {
  static constexpr std::string_view kName = "drift_changed";
  i64 ppm = 0;
  SNOWFLK_FIELDS(DriftChanged, ppm);
};
/// A sector fault was injected. The record suffices to replay the fault; only the members in
/// SNOWFLK_FIELDS enter the digest.
struct SectorFaultInjected {
  static constexpr std::string_view kName = "disk_blemished";
  SectorFaultKind kind = SectorFaultKind::bad_sector;
  bitcask::FileId file;
  u64 offset = 0;
  u8 sectors = 0xff;           // bitmask of affected sectors in the page at `offset`
  bool once = false;           // gone after the first read that touches it
  bitcask::FileId other = {};  // the other page of a misdirected read or write
  u64 other_offset = 0;
  SNOWFLK_FIELDS(SectorFaultInjected, kind, file, offset);
};
/// A power failure that also destroys a durable file.
struct FileLost {
  static constexpr std::string_view kName = "file_lost";
  bitcask::FileId file;
  SNOWFLK_FIELDS(FileLost, file);
};
/// A power failure that also corrupts a range of a file.
struct RangeDamaged {
  static constexpr std::string_view kName = "range_damaged";
  RangeFault fault = RangeFault::zeroed;
  bitcask::FileId file;
  u64 offset = 0;
  u64 bytes = 0;  // 0: up to the end of the file
  SNOWFLK_FIELDS(RangeDamaged, fault, file, offset, bytes);
};
/// Returns, for example, "seg-0000000000000001.log is zeroed from byte 8192 on".
inline std::string describe_range(const RangeDamaged& range) {
  return bitcask::file_name(range.file) + " is " + std::string{name_of(range.fault)} +
         " from byte " + std::to_string(range.offset) +
         (range.bytes == 0 ? " on" : " for " + std::to_string(range.bytes) + " bytes");
}
/// The process was killed and its data directory erased.
struct NodeWiped {
  static constexpr std::string_view kName = "node_wiped";
  static constexpr auto fields() { return field_list(); }
};

/// Changes made to a node's data without its knowledge (sim/systems/full/faults/tampering.hpp).
SNOWFLK_ENUM(Tampering, copy, roll_back, diverge);
struct NodeTampered {
  static constexpr std::string_view kName = "node_tampered";
  Tampering how = Tampering::copy;
  SNOWFLK_FIELDS(NodeTampered, how);
};

/// The node was killed, if it was running, and will restart with another version.
struct NodeUpgraded {
  static constexpr std::string_view kName = "node_upgraded";
  u16 version = 0;  // the highest protocol version that it will offer
  SNOWFLK_FIELDS(NodeUpgraded, version);
};

// ---- Partial partitions ---------------------------------------------------------------------

/// A partial partition begins or ends. `node` is the bridge, or the node with only one peer.
struct PartialPartition {
  static constexpr std::string_view kName = "cluster_shaped";
  NetworkShape shape = NetworkShape::bridge;
  NodeId node;
  bool over = false;
  SNOWFLK_FIELDS(PartialPartition, shape, node, over);
};
/// A node is isolated or reconnected as part of a rolling partition (swizzle).
struct RollingPartitionStep {
  static constexpr std::string_view kName = "swizzled";
  NodeId node;
  bool jammed = false;
  bool over = false;
  SNOWFLK_FIELDS(RollingPartitionStep, node, jammed, over);
};

/// The links from `from` to `to` start or stop dropping all messages of one type.
struct MessageTypeDropped {
  static constexpr std::string_view kName = "kind_lost";
  NodeId from;  // unset means all nodes
  NodeId to;    // unset means all nodes
  wire::FrameKind message = wire::kFrameKindOf<raft::RequestVote>;
  bool over = false;
  SNOWFLK_FIELDS(MessageTypeDropped, from, to, message, over);
};

// ---- Clients --------------------------------------------------------------------------------

/// A client begins an operation.
struct Invoked {
  static constexpr std::string_view kName = "invoked";
  u32 client = 0;
  OperationId operation;
  SNOWFLK_FIELDS(Invoked, client, operation);
};
/// An operation completes with a reply, a timeout or a connection error.
struct Returned {
  static constexpr std::string_view kName = "returned";
  u32 client = 0;
  OperationId operation;
  Outcome outcome = Outcome::unknown;
  SNOWFLK_FIELDS(Returned, client, operation, outcome);
};
struct RequestArrived {
  static constexpr std::string_view kName = "request_arrived";
  u32 client = 0;
  OperationId operation;
  u64 connection = 0;
  u64 request = 0;
  SNOWFLK_FIELDS(RequestArrived, client, operation);
};
/// The node is notified that a client has disconnected.
struct ClientDisconnected {
  static constexpr std::string_view kName = "client_left";
  u32 client = 0;
  u64 connection = 0;  // The client may already be using a newer connection.
  SNOWFLK_FIELDS(ClientDisconnected, client);
};
/// The client notices that its connection is gone.
struct ConnectionLost {
  static constexpr std::string_view kName = "connection_lost";
  u32 client = 0;
  SNOWFLK_FIELDS(ConnectionLost, client);
};

// ---- Permanent faults -----------------------------------------------------------------------

/// The node gets a permanent fault, which persists after all other faults are healed.
struct NodeFailedPermanently {
  static constexpr std::string_view kName = "node_left_out";
  PermanentFault fault = PermanentFault::down;
  SNOWFLK_FIELDS(NodeFailedPermanently, fault);
};

// ---- Scripts --------------------------------------------------------------------------------

/// An input that a script gives to a node.
SNOWFLK_ENUM(ScriptedInput,
             deadline,  // fire the node's timer
             stop,      // shut down gracefully
             campaign,  // start an election immediately, without a pre-vote
             compact    // take a snapshot, and merge files
);
/// A script has injected an input into the node.
struct ScriptedInputInjected {
  static constexpr std::string_view kName = "input_given";
  ScriptedInput input = ScriptedInput::stop;
  LogIndex up_to = {};  // argument of node::Compact; not serialized
  SNOWFLK_FIELDS(ScriptedInputInjected, input);
};

// ---- Supervised programs --------------------------------------------------------------------

SNOWFLK_ENUM(ProgramActivity, output, connection, effect, loss, disk_error, exit);

/// Something that an unmodified program does or suffers, as a printable phrase.
struct ProgramEvent {
  static constexpr std::string_view kName = "program_event";
  ProgramActivity activity = ProgramActivity::output;
  std::string_view text;
  SNOWFLK_FIELDS(ProgramEvent, activity, text);
};

/// The variant index enters digests, so append new alternatives at the end.
using EventPayload =
    std::variant<PowerCut, Healed, ClientPartition, NodeBooted, NodeCrashed, NodePaused,
                 NodeResumed, DeadlineReached, FrameDelivered, StreamUp, StreamDown, LinksChanged,
                 ClusterSplit, StreamReset, DiskOpFinished, ReadFinished, DiskStalled, DiskFilled,
                 DiskBitFlipped, ClockJumped, Invoked, Returned, RequestArrived, ClientDisconnected,
                 ConnectionLost, PartialPartition, RollingPartitionStep, DriftChanged,
                 SectorFaultInjected, FileLost, NodeWiped, NodeFailedPermanently, NodeUpgraded,
                 MessageTypeDropped, ScriptedInputInjected, NodeTampered, LaneStalled, RangeDamaged,
                 ProgramEvent>;

/// What the network did with a sent frame.
SNOWFLK_ENUM(SendOutcome, sent,
             lost,        // by random loss, or by a fault that drops this message type
             queue_full,  // dropped because the link's queue was full
             cut,         // the stream was not up
             held         // intercepted by a script
);
struct SendResult {
  SendOutcome fate = SendOutcome::sent;
  u32 copies = 1;        // if sent: number of copies in flight
  VirtualTime due = {};  // if sent: arrival time of the last copy
};

struct StepRecord {
  EventId event;
  EventId cause;  // the event that caused this one, or zero
  VirtualTime at;
  NodeId node;  // the affected node; unset for client and cluster events
  EventPayload what;
  bool stepped = false;                    // `node` processed an input and produced `effects`
  bool booted = false;                     // the first step of an incarnation
  bool stopped = false;                    // the node crashed or halted in this event
  bool targeted = false;                   // a targeted fault, triggered by a rare event
  Bytes bytes;                             // the delivered frame, if any
  bitcask::DiskReadId read;                // id of a completed read; unique until a restart
  u64 bytes_returned = 0;                  // bytes returned by a completed read
  const node::Effects* effects = nullptr;  // never null; empty unless `stepped`
  std::span<const SendResult> notes;       // the network's result for each sent frame
  std::string_view kept;                   // for Unsynced::chosen: the data that survived
};

}  // namespace snowflk::sim
