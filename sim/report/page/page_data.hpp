// The data behind the HTML report: events and each node's state over time, stored as numeric
// columns. It is filled by the simulator (report_collector.hpp) or by the live view of a real
// cluster.
//
// Each event has its time, node, cause and description, and each change to a node adds a row with
// the node's full state rather than a delta. The viewer can therefore jump to any event without
// replaying earlier ones.
#pragma once

#include <array>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/raft/quorum.hpp"

namespace snowflk::sim::page {

/// Flag set in Event::kind if the event is a fault.
inline constexpr u8 kFaultEventBit = 0x80;

/// Narrows a value for storage: columns are at most 32 bits wide.
inline u32 number(u64 value) { return static_cast<u32>(value); }

/// The result that a reply carries. It is `opaque` for a user's Raft, whose messages cannot be
/// decoded.
enum class Answer : u8 { none, granted, refused, opaque };

/// How important an event is. The viewer's animation hides routine events and speeds through quiet
/// ones.
enum class EventImportance : u8 { notable, quiet, routine };

/// Background status messages that are not part of any election, write, read or repair.
inline constexpr auto kBackgroundMessageNames = std::to_array<std::string_view>(
    {"introduction", "directories", "ping", "room", "compare", "compare_reply", "compared",
     "acknowledged", "replicates", "report", "type_version", "clock_reading", "clock_probe"});

struct Event {
  u64 microseconds = 0;  // since the start of the run; never decreases
  u32 before = 0;        // distance back to the causing event; 0 if none
  u8 node = 0;           // display lane; 0 if the event has no node
  u8 kind = 0;           // index into PageNames::kinds
  u8 peer = 0;           // sender of the delivered message
  u8 message = 0;        // index into PageNames::messages
  Answer answer = Answer::none;
  u8 entries = 0;  // log entries in the message, capped at 255
  EventImportance weight = EventImportance::notable;
  std::string text = {};
};

// A script can change the world between two events. The row for such a change has the preceding
// event in `event` and the 1-based index of the next caption in `note`. For a change made by the
// event itself, `note` is 0.

// Each row type's SNOWFLK_FIELDS list defines the names and order of its columns in the file.

/// A node's background tasks and disk conditions, one bit each in NodeRow::work. `full`: the node
/// considers its disk full. `filled`: the simulated disk is full. `lies`: syncs do not persist.
SNOWFLK_ENUM(Work, snapshot, merge, install, repair, full, filled, lies);

/// The state of a node from `event` on.
struct NodeRow {
  u32 event = 0;
  u32 note = 0;
  u32 term = 0;
  u32 commit = 0;
  u32 applied = 0;
  u32 durable = 0;
  u32 first = 0;  // first log index; 0 if the log is not open
  u32 last = 0;
  u32 snapshot = 0;  // last index covered by the snapshot
  u32 keys = 0;
  u32 lease = 0;  // lease expiry in milliseconds since the start of the run; 0 if none
  // The next four fields are node bitmasks: bit 0 is node 1.
  u16 voters = 0;
  u16 outgoing = 0;  // the old voters of a joint configuration
  u16 learners = 0;
  u16 votes = 0;  // votes that a candidate has received
  u8 transferee = 0;
  u8 standing = 0;  // role or state, as a `story::DisplayRole`
  u8 vote = 0;
  u8 leader = 0;
  u8 work = 0;
  SNOWFLK_FIELDS(NodeRow, event, note, term, commit, applied, durable, first, last, snapshot, keys,
                 standing, vote, leader, work, lease, voters, outgoing, learners, votes,
                 transferee);
  friend bool operator==(const NodeRow&, const NodeRow&) = default;
};
/// A leader's nextIndex and matchIndex for `peer`, from `event` on.
struct ProgressRow {
  u32 event = 0;
  u32 next = 0;
  u32 match = 0;
  u8 peer = 0;  // 0: there is no such member
  SNOWFLK_FIELDS(ProgressRow, event, next, match, peer);
  friend bool operator==(const ProgressRow&, const ProgressRow&) = default;
};
/// A NodeRow plus replication progress, which has its own table because it changes often.
struct NodeDisplayState : NodeRow {
  std::array<ProgressRow, raft::kMembersMax> progress{};
  friend bool operator==(const NodeDisplayState&, const NodeDisplayState&) = default;
};
/// The report lists a node's keys only if it has at most this many.
inline constexpr u32 kKeysShown = 12;
struct DisplayedKey {
  std::string name;
  std::string value;  // never empty
  u32 deadline = 0;  // key expiry in milliseconds of log time since the start of the run; 0 if none
};
/// From `event` on, the key has this value.
struct KeyRow {
  u32 event = 0;
  u32 name = 0;   // string table id
  u32 value = 0;  // string table id; 0 if the key was deleted
  u32 deadline = 0;
  SNOWFLK_FIELDS(KeyRow, event, name, value, deadline);
};
/// From `event` on, the entries from `first` on have this term.
struct LogRow {
  u32 event = 0;
  u32 first = 0;
  u32 count = 0;
  u32 term = 0;
  u32 command = 0;  // string table id; set only if `count` is 1
  SNOWFLK_FIELDS(LogRow, event, first, count, command, term);
};
/// At `event`, the election timer is set to fire in `us` microseconds; 0 stops it.
struct TimerRow {
  u32 event = 0;
  u32 us = 0;
  SNOWFLK_FIELDS(TimerRow, event, us);
};
/// A file of a node's directory.
struct DisplayedFile {
  std::string name;
  bool damaged = false;
  u32 entry = 0;  // index of a corrupt log entry in the file; 0 if none is known
};
enum class FileState : u8 { gone, whole, damaged };
/// From `event` on, the file has this state.
struct FileRow {
  u32 event = 0;
  u32 note = 0;
  u32 name = 0;  // string table id
  u32 entry = 0;
  FileState state = FileState::gone;
  SNOWFLK_FIELDS(FileRow, event, note, name, entry, state);
};
/// Sentinel for something that has not happened by the end of the run.
inline constexpr u32 kAfterEndOfRun = UINT32_MAX;
struct MessageRow {
  u32 event = 0;  // the event that sent the message
  u32 text = 0;
  u8 to = 0;
  u8 message = 0;
  Answer answer = Answer::none;
  u8 entries = 0;
};
/// A message that has not arrived.
struct UndeliveredMessageRow : MessageRow {
  u32 us = 0;      // microseconds from sending until it is due or lost
  u8 fate = 0;     // sim::SendOutcome
  u8 remains = 0;  // 1 if still in flight or held at the end of the run
  SNOWFLK_FIELDS(UndeliveredMessageRow, event, text, to, message, answer, entries, us, fate,
                 remains);
};
/// A message that the script holds from event `from` until event `until`.
struct HeldMessageRow : MessageRow {
  u32 from = 0;
  u32 from_note = 0;
  u32 until = kAfterEndOfRun;
  u32 until_note = 0;
  SNOWFLK_FIELDS(HeldMessageRow, event, text, to, message, answer, entries, from, from_note, until,
                 until_note);
};
/// From `event` on, node `from` cannot reach the nodes in the bitmask `to` (bit 0 is node 1).
struct PartitionRow {
  u32 event = 0;
  u32 note = 0;
  u8 from = 0;
  u32 to = 0;
  SNOWFLK_FIELDS(PartitionRow, event, note, from, to);
};
/// A client operation.
struct ClientOperationRow {
  u32 invoked = 0;   // event number; 0 for an unused row
  u32 returned = 0;  // event number; 0 if it never returned
  u32 client = 0;
  u8 outcome = 0;  // sim::Outcome
  u8 named = 0;    // 1 if the operation is part of a linearizability violation
  SNOWFLK_FIELDS(ClientOperationRow, invoked, returned, client, outcome, named);
};

SNOWFLK_ENUM(NoteKind,
             remark,   // the simulator's description of a script step
             passage,  // a scenario's caption, which lasts until its next note
             claim     // a scenario's caption on an `expect` step
);

/// An Event as it is stored.
struct EventRow {
  u32 us = 0;  // microseconds since the previous event
  u32 cause = 0;
  u32 text = 0;
  u8 node = 0;
  u8 kind = 0;
  u8 peer = 0;
  u8 message = 0;
  Answer answer = Answer::none;
  u8 entries = 0;
  EventImportance weight = EventImportance::routine;
  SNOWFLK_FIELDS(EventRow, us, cause, text, node, kind, peer, message, answer, entries, weight);
};

struct PageNames {
  std::span<const std::string_view> kinds;
  std::span<const std::string_view> messages;  // the first is empty: no message
};

class PageData {
 public:
  /// `nodes` is the cluster size.
  explicit PageData(u32 nodes);
  /// For a cluster whose node ids have gaps. All columns then identify a node by its lane().
  /// REQUIRES: at most 255 nodes.
  explicit PageData(const std::vector<NodeId>& node_ids);
  /// Returns the node's 1-based display position, or 0 for no node or an unknown one.
  [[nodiscard]] u8 lane(NodeId node) const;

  /// Appends an event and returns its 1-based number.
  u32 add(const Event& event);
  [[nodiscard]] u32 events() const { return static_cast<u32>(events_.size() - 1); }

  /// Adds a row if the state has changed.
  void set_node(u32 node, const NodeDisplayState& display_state);
  /// Records changes to the node's keys. `keys` is the complete current set to display.
  void set_keys(u32 node, std::span<const DisplayedKey> keys);
  /// Records that, as of the latest event, the node has `count` entries of `term` starting at
  /// `index`.
  void set_entry(u32 node, u32 index, u32 term, u32 count = 1);
  /// Like set_entry(), for a single entry and its command.
  void set_command(u32 node, u32 index, u32 term, const std::string& command);
  void set_timer(u32 node, u64 microseconds_left);
  /// Records changes to the node's files. `files` is the complete current list.
  void set_files(u32 node, std::span<const DisplayedFile> files);
  void set_unreachable_nodes(u32 from, u32 to);
  void set_messages(std::vector<UndeliveredMessageRow> lost,
                    std::vector<HeldMessageRow> held_messages) {
    undelivered_messages_ = std::move(lost);
    held_messages_ = std::move(held_messages);
  }
  void set_client_operations(std::vector<ClientOperationRow> calls) {
    client_operations_ = std::move(calls);
  }
  void add_note(std::string_view text, NoteKind kind, u64 microseconds);
  /// Marks the point where fault injection stops, which also ends the last caption. Only the first
  /// call has an effect.
  void mark_end_of_faults();
  /// Marks further changes, until the next add(), as made between events rather than by the latest
  /// one.
  void end_event() { current_caption_index_ = caption_count_ + 1; }
  /// The value that new rows get in their `note` field.
  [[nodiscard]] u32 note() const { return current_caption_index_; }
  [[nodiscard]] u32 notes() const { return caption_count_; }
  /// Interns `text` and returns its string table id. The empty string has id 0.
  u32 intern_text(const std::string& text);
  /// Returns the index of `name` among the message types of a system that declares none.
  u8 intern_message_name(std::string_view name);
  [[nodiscard]] std::span<const std::string> message_names() const { return message_names_; }

  /// Serializes everything: a u32 length, a JSON header of that length, then each column's data,
  /// aligned to 8 bytes. The header has the members of `header_fields` (a JSON object without its
  /// braces), the list of columns, and the name tables that they index.
  [[nodiscard]] std::string pack(std::string_view header_fields, const PageNames& names) const;

 private:
  std::vector<EventRow> events_{EventRow{}};  // by event number, which starts at 1
  u64 now_ = 0;

  std::vector<NodeId> lane_node_ids_;            // node id of each lane; empty if lane equals id
  std::vector<std::vector<NodeRow>> node_rows_;  // by node id
  std::vector<std::vector<LogRow>> logs_;
  std::vector<std::vector<TimerRow>> timers_;
  std::vector<std::vector<FileRow>> files_;
  std::vector<std::map<u32, FileRow>> current_files_;  // per node, keyed by the name's string id
  std::vector<std::vector<ProgressRow>> progress_;
  std::vector<NodeDisplayState> current_states_;
  std::vector<std::vector<KeyRow>> keys_;
  std::vector<std::map<u32, KeyRow>> current_keys_;  // per node, keyed by the name's string id
  std::vector<UndeliveredMessageRow> undelivered_messages_;
  std::vector<HeldMessageRow> held_messages_;
  std::vector<PartitionRow> partition_rows_;
  std::vector<u32> unreachable_masks_;
  std::vector<ClientOperationRow> client_operations_;
  std::string captions_json_;  // comma-separated JSON objects
  u32 healing_event_ = 0;
  u32 captions_before_healing_ = 0;
  u32 caption_count_ = 0;
  u32 current_caption_index_ = 0;  // see note()

  std::vector<std::string> message_names_;
  std::string string_table_;
  std::vector<u32> text_ends_{0};
  std::map<std::string, u32, std::less<>> text_ids_;
};

}  // namespace snowflk::sim::page
