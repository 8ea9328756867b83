// The record of one event of a world: what happened, to which node, why, and what came of it.
//
// Each kind is a described struct: traces, stories and JSON are made from one list of fields. A
// record borrows from its world and is valid until the next step.
#pragma once

#include <span>
#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/bitcask/io/disk.hpp"
#include "core/node/api/boundary.hpp"
#include "core/wire/frame.hpp"
#include "sim/base/fault_words.hpp"
#include "sim/base/history.hpp"
#include "sim/base/impossible.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

// ---- A node's life --------------------------------------------------------------------------

SNOWFLK_ENUM(CrashKind,
             process,  // kill -9: the page cache stays
             machine   // power failure: each unsynced sector is old or new
);

/// The lanes of a disk as bits, by the number of bitcask::Lane.
inline constexpr u8 kAllLanes = (1U << bitcask::kLaneCount) - 1;

/// What a power cut leaves of unsynced data. Only scripts ask for others than `drawn`.
SNOWFLK_ENUM(Unsynced, drawn, lost, kept, chosen);

struct NodeBooted {
  static constexpr std::string_view kName = "node_booted";
  u32 start = 0;  // how often it was started, this time included
  SNOWFLK_FIELDS(NodeBooted, start);
};
struct NodeCrashed {
  static constexpr std::string_view kName = "node_crashed";
  CrashKind kind = CrashKind::process;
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
  bool damaged = false;  // a bit was flipped on the way
  i64 ahead = 0;         // how many versions its sender is ahead of the node
  bool foreign = false;  // the node must refuse it: too far ahead or behind, or of a kind that it
                         // does not know
  Impossible impossible = Impossible::none;  // came in place of the frame that was sent
  bool is_read = false;                      // Only a node in the phase `running` reads frames.
  bool is_taken = false;  // The node accepted the sender before the step, which may change that.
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
/// The links from `from` to `to` are cut, jammed, or open again.
struct LinksChanged {
  static constexpr std::string_view kName = "links_changed";
  NodeId from;  // nobody: all
  NodeId to;    // nobody: all
  bool open = false;
  bool jammed = false;
  bool both_ways = false;
  SNOWFLK_FIELDS(LinksChanged, from, to, open, jammed, both_ways);
};
/// The nodes whose bits are set reach each other and nobody else.
struct ClusterSplit {
  static constexpr std::string_view kName = "cluster_split";
  u32 side = 0;  // bit id - 1
  SNOWFLK_FIELDS(ClusterSplit, side);
};
/// Messages between a node and its clients wait, or no longer.
struct ClientsCut {
  static constexpr std::string_view kName = "clients_cut";
  bool over = false;
  SNOWFLK_FIELDS(ClientsCut, over);
};
/// All machines lose power in this instant.
struct PowerCut {
  static constexpr std::string_view kName = "power_cut";
  static constexpr auto fields() { return field_list(); }
};
/// All faults end: links open, disks have space, nodes that are down come back.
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
  bitcask::DiskError error = bitcask::DiskError::io;  // when refused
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
/// One part of a disk stalls for `length`, and the others go on.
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
/// A bit of durable data has flipped.
struct DiskRotted {
  static constexpr std::string_view kName = "disk_rotted";
  bitcask::FileId file;
  u64 offset = 0;
  SNOWFLK_FIELDS(DiskRotted, file, offset);
};
struct ClockJumped {
  static constexpr std::string_view kName = "clock_jumped";
  Duration by;  // of the wall clock
  static constexpr auto fields() { return field_list(Field{"by_ns", &ClockJumped::by}); }
};

/// The clock of a node runs at another rate from now on.
struct DriftChanged {
  static constexpr std::string_view kName = "drift_changed";
  i64 ppm = 0;
  SNOWFLK_FIELDS(DriftChanged, ppm);
};
/// A place of a disk does not read as it was written. Holds all that is needed to repeat the
/// blemish; the digest covers only the fields.
struct DiskBlemished {
  static constexpr std::string_view kName = "disk_blemished";
  SectorFaultKind kind = SectorFaultKind::bad_sector;
  bitcask::FileId file;
  u64 offset = 0;
  u8 sectors = 0xff;           // of the page at `offset`, a bit each
  bool once = false;           // gone after the first read that touches it
  bitcask::FileId other = {};  // the other page of a misdirected read or write
  u64 other_offset = 0;
  SNOWFLK_FIELDS(DiskBlemished, kind, file, offset);
};
/// The machine lost its power, and comes back without a durable file.
struct FileLost {
  static constexpr std::string_view kName = "file_lost";
  bitcask::FileId file;
  SNOWFLK_FIELDS(FileLost, file);
};
/// The machine lost its power, and comes back with a damaged range in a file.
struct RangeDamaged {
  static constexpr std::string_view kName = "range_damaged";
  RangeFault fault = RangeFault::zeroed;
  bitcask::FileId file;
  u64 offset = 0;
  u64 bytes = 0;  // 0: up to the end of the file
  SNOWFLK_FIELDS(RangeDamaged, fault, file, offset, bytes);
};
/// "seg-0000000000000001.log is zeroed from byte 8192 on"
inline std::string describe_range(const RangeDamaged& range) {
  return bitcask::file_name(range.file) + " is " + std::string{name_of(range.fault)} +
         " from byte " + std::to_string(range.offset) +
         (range.bytes == 0 ? " on" : " for " + std::to_string(range.bytes) + " bytes");
}
/// The process has ended, and all its files are gone.
struct NodeWiped {
  static constexpr std::string_view kName = "node_wiped";
  static constexpr auto fields() { return field_list(); }
};

/// What is done to a node behind its back (sim/systems/full/faults/tampering.hpp).
SNOWFLK_ENUM(Tampering, copy, roll_back, diverge);
struct NodeTampered {
  static constexpr std::string_view kName = "node_tampered";
  Tampering how = Tampering::copy;
  SNOWFLK_FIELDS(NodeTampered, how);
};

/// The process has ended, if it ran; the next one has another version.
struct NodeUpgraded {
  static constexpr std::string_view kName = "node_upgraded";
  i64 version = 0;  // how many minors it is ahead of this build
  SNOWFLK_FIELDS(NodeUpgraded, version);
};

// ---- Shapes of the network ------------------------------------------------------------------

/// The network takes a shape, or loses it; `node` is the bridge, or the one with a single friend.
struct ClusterShaped {
  static constexpr std::string_view kName = "cluster_shaped";
  NetworkShape shape = NetworkShape::bridge;
  NodeId node;
  bool over = false;
  SNOWFLK_FIELDS(ClusterShaped, shape, node, over);
};
/// One node of a swizzle is cut off or jammed, or joined again.
struct Swizzled {
  static constexpr std::string_view kName = "swizzled";
  NodeId node;
  bool jammed = false;
  bool over = false;
  SNOWFLK_FIELDS(Swizzled, node, jammed, over);
};

/// The links from `from` to `to` lose all messages of one kind, or no longer.
struct KindLost {
  static constexpr std::string_view kName = "kind_lost";
  NodeId from;  // nobody: all
  NodeId to;    // nobody: all
  wire::FrameKind message = wire::kKindOf<raft::RequestVote>;
  bool over = false;
  SNOWFLK_FIELDS(KindLost, from, to, message, over);
};

// ---- Clients --------------------------------------------------------------------------------

/// A client begins an operation.
struct Invoked {
  static constexpr std::string_view kName = "invoked";
  u32 client = 0;
  OperationId operation;
  SNOWFLK_FIELDS(Invoked, client, operation);
};
/// The operation ends: the client has its answer, or gives up.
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
  SNOWFLK_FIELDS(RequestArrived, client, operation);
};
/// The node hears that a client has left.
struct ClientLeft {
  static constexpr std::string_view kName = "client_left";
  u32 client = 0;
  u64 connection = 0;  // The client may have asked on a newer one already.
  SNOWFLK_FIELDS(ClientLeft, client);
};
/// The client notices that its connection is gone.
struct ConnectionLost {
  static constexpr std::string_view kName = "connection_lost";
  u32 client = 0;
  SNOWFLK_FIELDS(ConnectionLost, client);
};

// ---- The healing ----------------------------------------------------------------------------

/// The node stays in this fault from now on, also when all others are healed.
struct NodeLeftOut {
  static constexpr std::string_view kName = "node_left_out";
  LastingFault fault = LastingFault::down;
  SNOWFLK_FIELDS(NodeLeftOut, fault);
};

// ---- Scripts --------------------------------------------------------------------------------

/// An input that a script gives to a node.
SNOWFLK_ENUM(ScriptedInput,
             deadline,  // its deadline passes
             stop,      // leave cleanly
             campaign,  // stand for election at once, without a pre-vote
             compact    // take a snapshot, and merge files
);
/// The script gave the node an input that comes from nowhere else.
struct InputGiven {
  static constexpr std::string_view kName = "input_given";
  ScriptedInput input = ScriptedInput::stop;
  LogIndex up_to = {};  // of node::Compact; not a field
  SNOWFLK_FIELDS(InputGiven, input);
};

/// The index of an alternative is part of digests, so a new one comes last.
using Happening =
    std::variant<PowerCut, Healed, ClientsCut, NodeBooted, NodeCrashed, NodePaused, NodeResumed,
                 DeadlineReached, FrameDelivered, StreamUp, StreamDown, LinksChanged, ClusterSplit,
                 StreamReset, DiskOpFinished, ReadFinished, DiskStalled, DiskFilled, DiskRotted,
                 ClockJumped, Invoked, Returned, RequestArrived, ClientLeft, ConnectionLost,
                 ClusterShaped, Swizzled, DriftChanged, DiskBlemished, FileLost, NodeWiped,
                 NodeLeftOut, NodeUpgraded, KindLost, InputGiven, NodeTampered, LaneStalled,
                 RangeDamaged>;

/// What became of a frame that the step sent.
SNOWFLK_ENUM(Fate, sent,
             lost,        // by chance, or because the link loses this kind
             queue_full,  // a full link dropped it
             cut,         // the stream was not up
             held         // by a script
);
struct SendNote {
  Fate fate = Fate::sent;
  u32 copies = 1;        // of sent: how many are under way
  VirtualTime due = {};  // of sent: when the last copy reaches the other end
};

struct StepRecord {
  EventId event;
  EventId cause;  // the event that led to this one; zero: none did
  VirtualTime at;
  NodeId node;  // to whom it happened; nobody: to a client or to the cluster
  Happening what;
  bool stepped = false;                    // it was an input to `node`, and `effects` came of it
  bool booted = false;                     // the first step of an incarnation
  bool stopped = false;                    // with this event the incarnation ended: crash or halt
  bool aimed = false;                      // a fault that waited for a rare event
  Bytes bytes;                             // of a frame; else empty
  bitcask::DiskReadId read;                // of a read; unique only within an incarnation
  u64 brought = 0;                         // of a read: how many bytes it returned
  const node::Effects* effects = nullptr;  // never null; empty unless `stepped`
  std::span<const SendNote> notes;         // as many as effects->sends, or none
  std::string_view kept;                   // of a power cut with Unsynced::chosen; else empty
};

}  // namespace snowflk::sim
