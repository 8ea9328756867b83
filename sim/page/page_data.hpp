// What a page shows of a cluster: events, and the state of each node over time, as columns of
// numbers. The simulator fills them (columns.hpp), and the live view of a real cluster.
//
// Whatever the page shows of a moment can be looked up: an event has its time, node, cause and
// text; each change of a node has a row with its whole state. So the page can jump to any event
// without stepping through those before it.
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

/// Added to the kind of an event that is a fault.
inline constexpr u8 kFault = 0x80;

/// Columns have at most 32 bits.
inline u32 number(u64 value) { return static_cast<u32>(value); }

/// What a message answers. One of a user's Raft is `opaque`, and so are its entries.
enum class Answer : u8 { none, granted, refused, opaque };

/// How much an event tells. The stage hides routine, and plays quiet events quickly.
enum class Weight : u8 { notable, quiet, routine };

/// With these, nodes keep each other informed. They belong to no election, write, read or repair.
inline constexpr auto kHousekeeping = std::to_array<std::string_view>(
    {"introduction", "directories", "ping", "room", "compare", "compare_reply", "compared",
     "acknowledged", "replicates", "report", "type_version", "clock_reading", "clock_probe"});

struct Event {
  u64 microseconds = 0;  // since the run began; never less than that of the event before
  u32 before = 0;        // how many events before this one its cause is; 0: it has none
  u8 node = 0;           // 0: none
  u8 kind = 0;           // a place in PageNames::kinds
  u8 peer = 0;           // of a message: who sent it
  u8 message = 0;        // a place in PageNames::messages
  Answer answer = Answer::none;
  u8 entries = 0;  // that the message carries; 255 stands for more too
  Weight weight = Weight::notable;
  std::string text = {};
};

// A script changes a world between two events. A row of such a change has the earlier event, and in
// `note` the place of the next note, counted from 1. A row of the event itself has 0 there.

// The field list of a row gives the names and the order of its columns in the file.

/// What a node does in the background, or its disk. NodeRow::work has a bit for each.
SNOWFLK_ENUM(Work, snapshot, merge, install, repair, full, filled, lies);

/// The state of a node from `event` on.
struct NodeRow {
  u32 event = 0;
  u32 note = 0;
  u32 term = 0;
  u32 commit = 0;
  u32 applied = 0;
  u32 durable = 0;
  u32 first = 0;  // index in its log; 0: the node has not opened its log
  u32 last = 0;
  u32 snapshot = 0;  // the last index in it
  u32 keys = 0;
  u32 lease = 0;  // when it ends, in milliseconds since the run began; 0: the node has none
  // These four are sets of nodes, with the bit id - 1.
  u16 voters = 0;
  u16 outgoing = 0;  // the old voters of a joint configuration
  u16 learners = 0;
  u16 votes = 0;  // that a candidate has counted
  u8 transferee = 0;
  u8 standing = 0;  // story::Standing
  u8 vote = 0;
  u8 leader = 0;
  u8 work = 0;
  SNOWFLK_FIELDS(NodeRow, event, note, term, commit, applied, durable, first, last, snapshot, keys,
                 standing, vote, leader, work, lease, voters, outgoing, learners, votes,
                 transferee);
  friend bool operator==(const NodeRow&, const NodeRow&) = default;
};
/// What a leader knows of the log of `peer`, from `event` on.
struct ProgressRow {
  u32 event = 0;
  u32 next = 0;
  u32 match = 0;
  u8 peer = 0;  // 0: there is no such member
  SNOWFLK_FIELDS(ProgressRow, event, next, match, peer);
  friend bool operator==(const ProgressRow&, const ProgressRow&) = default;
};
/// A row, and what is stored apart because it changes often.
struct NodeFacts : NodeRow {
  std::array<ProgressRow, raft::kMembersMax> progress{};
  friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};
/// The page shows the keys of a node that has at most so many.
inline constexpr u32 kKeysShown = 12;
struct KeySeen {
  std::string name;
  std::string value;  // never empty
  u32 deadline = 0;   // in milliseconds of the log's time, since the run began; 0: it has none
};
/// From `event` on, the key has this value.
struct KeyRow {
  u32 event = 0;
  u32 name = 0;   // a text
  u32 value = 0;  // a text; 0: the key is gone
  u32 deadline = 0;
  SNOWFLK_FIELDS(KeyRow, event, name, value, deadline);
};
/// From `event` on, the entries from `first` on have this term.
struct LogRow {
  u32 event = 0;
  u32 first = 0;
  u32 count = 0;
  u32 term = 0;
  u32 command = 0;  // a text; only if `count` is 1
  SNOWFLK_FIELDS(LogRow, event, first, count, command, term);
};
/// At `event`, the election timer begins to run for so long; 0: it stops.
struct TimerRow {
  u32 event = 0;
  u32 us = 0;
  SNOWFLK_FIELDS(TimerRow, event, us);
};
/// A file of a node's directory.
struct FileSeen {
  std::string name;
  bool damaged = false;
  u32 entry = 0;  // the index of a damaged entry in it; 0: none is known
};
enum class FileState : u8 { gone, whole, damaged };
/// From `event` on, the file has this state.
struct FileRow {
  u32 event = 0;
  u32 note = 0;
  u32 name = 0;  // a text
  u32 entry = 0;
  FileState state = FileState::gone;
  SNOWFLK_FIELDS(FileRow, event, note, name, entry, state);
};
/// Stands for the moment of what has not happened by the end of the run.
inline constexpr u32 kNotYet = UINT32_MAX;
struct MessageRow {
  u32 event = 0;  // that sent it
  u32 text = 0;
  u8 to = 0;
  u8 message = 0;
  Answer answer = Answer::none;
  u8 entries = 0;
};
/// A message that has not arrived.
struct LostRow : MessageRow {
  u32 us = 0;      // microseconds from its sending until it is due or lost
  u8 fate = 0;     // sim::Fate
  u8 remains = 0;  // 1: it is still under way at the end of the run, or waits
  SNOWFLK_FIELDS(LostRow, event, text, to, message, answer, entries, us, fate, remains);
};
/// A script holds this message between two moments.
struct WaitRow : MessageRow {
  u32 from = 0;
  u32 from_note = 0;
  u32 until = kNotYet;
  u32 until_note = 0;
  SNOWFLK_FIELDS(WaitRow, event, text, to, message, answer, entries, from, from_note, until,
                 until_note);
};
/// From `event` on, `from` does not reach the nodes of this set (bit id - 1).
struct CutRow {
  u32 event = 0;
  u32 note = 0;
  u8 from = 0;
  u16 to = 0;
  SNOWFLK_FIELDS(CutRow, event, note, from, to);
};
/// What a client asked.
struct CallRow {
  u32 invoked = 0;   // an event; 0: there is no such call
  u32 returned = 0;  // likewise; 0: never
  u32 client = 0;
  u8 outcome = 0;  // sim::Outcome
  u8 named = 0;    // 1: it is one of the non-linearizable operations of a user's store
  SNOWFLK_FIELDS(CallRow, invoked, returned, client, outcome, named);
};

SNOWFLK_ENUM(NoteKind,
             remark,   // of the simulator, on what a script does
             passage,  // of a scenario, on what happens from here to its next note
             claim     // of a scenario, on this moment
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
  Weight weight = Weight::routine;
  SNOWFLK_FIELDS(EventRow, us, cause, text, node, kind, peer, message, answer, entries, weight);
};

struct PageNames {
  std::span<const std::string_view> kinds;
  std::span<const std::string_view> messages;  // the first is empty: no message
};

class PageData {
 public:
  /// `nodes`: how many the cluster has.
  explicit PageData(u32 nodes);
  /// For nodes whose numbers have gaps. All columns then name a node by its lane(). REQUIRES: there
  /// are at most 255.
  explicit PageData(const std::vector<NodeId>& numbers);
  /// 0: it is nobody, or has none.
  [[nodiscard]] u8 lane(NodeId node) const;

  /// Returns the number of the event. The first has number 1.
  u32 add(const Event& event);
  [[nodiscard]] u32 events() const { return static_cast<u32>(events_.size() - 1); }

  /// Adds a row if the state has changed.
  void set_node(u32 node, const NodeFacts& facts);
  /// `keys`: all that the page shows of the node now.
  void set_keys(u32 node, std::span<const KeySeen> keys);
  /// `count` entries from `index` on in this node's log have this term from the newest event on.
  void set_entry(u32 node, u32 index, u32 term, u32 count = 1);
  /// The same for one entry, with its command.
  void set_command(u32 node, u32 index, u32 term, const std::string& command);
  void set_timer(u32 node, u64 microseconds_left);
  /// `files`: all that the node has now.
  void set_files(u32 node, std::span<const FileSeen> files);
  void set_cut(u32 from, u16 to);
  void set_messages(std::vector<LostRow> lost, std::vector<WaitRow> waits) {
    lost_ = std::move(lost);
    waits_ = std::move(waits);
  }
  void set_calls(std::vector<CallRow> calls) { calls_ = std::move(calls); }
  void add_note(std::string_view text, NoteKind kind, u64 microseconds);
  /// The faults stop here, so the last passage ends here. Only the first call counts.
  void set_healing();
  /// What is set from now on, up to the next event, has changed after the newest event.
  void end_event() { note_ = note_count_ + 1; }
  /// What new rows have in `note`.
  [[nodiscard]] u32 note() const { return note_; }
  [[nodiscard]] u32 notes() const { return note_count_; }
  /// The number by which rows name this text.
  u32 id_of(const std::string& text);

  /// All columns as bytes: a length u32, a JSON object of that length, and then the numbers of each
  /// column, aligned to 8 bytes. The object has the members of `about` (JSON without its braces), a
  /// list of the columns, and the names that they use.
  [[nodiscard]] std::string pack(std::string_view about, const PageNames& names) const;

 private:
  std::vector<EventRow> events_{EventRow{}};  // by event number, which starts at 1
  u64 now_ = 0;

  std::vector<NodeId> numbers_;             // empty: the lane of a node is its number
  std::vector<std::vector<NodeRow>> rows_;  // by node id
  std::vector<std::vector<LogRow>> logs_;
  std::vector<std::vector<TimerRow>> timers_;
  std::vector<std::vector<FileRow>> files_;
  std::vector<std::map<u32, FileRow>> files_now_;  // by name
  std::vector<std::vector<ProgressRow>> progress_;
  std::vector<NodeFacts> facts_now_;
  std::vector<std::vector<KeyRow>> keys_;
  std::vector<std::map<u32, KeyRow>> keys_now_;  // by name
  std::vector<LostRow> lost_;
  std::vector<WaitRow> waits_;
  std::vector<CutRow> cuts_;
  std::vector<u16> cut_from_;
  std::vector<CallRow> calls_;
  std::string notes_;  // JSON objects
  u32 healing_event_ = 0;
  u32 healing_notes_ = 0;
  u32 note_count_ = 0;
  u32 note_ = 0;  // of new rows

  std::string all_texts_;
  std::vector<u32> text_ends_{0};
  std::map<std::string, u32, std::less<>> text_ids_;
};

}  // namespace snowflk::sim::page
