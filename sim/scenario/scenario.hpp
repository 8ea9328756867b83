// A scenario as read from its file: a cluster, its faults and clients, a script, and what must
// hold.
//
// Only data is here. verbs_*.cpp has what verbs do, and claims.cpp what claims mean.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/time/time.hpp"
#include "sim/base/violation.hpp"
#include "sim/scenario/deviations.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/swarm/swarm.hpp"

namespace snowflk::sim::scenario {

/// A node by number, or by the name that an earlier step gave it.
struct NodeRef {
  u32 number = 0;    // 0: by name
  std::string name;  // "*": any node (links only)
  friend bool operator==(const NodeRef&, const NodeRef&) = default;
};
std::string print(const NodeRef& node);

/// One direction between two nodes.
struct LinkRef {
  NodeRef from;
  NodeRef to;
  friend bool operator==(const LinkRef&, const LinkRef&) = default;
};

/// A value in the store, or a reply; std::nullopt is nil.
using Scalar = std::optional<std::string>;

/// What a claim is about. The comments say which members of Claim hold what is expected.
enum class Subject : u8 {
  role,                  // the role of `node` is one of `words`
  role_not,              // the role of `node` is none of `words`
  term,                  // the current term of `node` is `number`
  term_min,              // the current term of `node` is `number` or more
  vote,                  // `node` voted for `other` in its current term; number 0: for nobody
  follows,               // `node` takes `other` for its leader; number 0: nobody
  members,               // the configuration of `node` is `text`, or `text` is "removed"
  voters,                // the voters of `node`, the new ones during a change, are `nodes`
  joint,                 // `number` 1: the configuration of `node` is joint; 0: it is not
  leases,                // `number` nodes have a lease now
  log,                   // the entries of `node` have these `terms`
  first_index,           // the log of `node` begins at `number`
  last_index,            // the last index of `node` is `number`
  commit,                // the commit index of `node` is `number`
  commit_min,            // the commit index of `node` is `number` or more
  commit_max,            // the commit index of `node` is `number` or less
  applied,               // the applied index of `node` is `number`
  value,                 // key `word` has `value` on every node that is up
  value_at,              // key `word` has `value` on `node`
  state,                 // the field `word` is `expected` on every member that is up
  state_at,              // the field `word` is `expected` on `node`
  reply,                 // the reply to the proposal `word` is `expected`
  outcome,               // the outcome of the proposal `word` is `text`
  leader,                // `other` leads the latest term; number 0 and no name: nobody leads
  leaders,               // `number` nodes lead now
  logs_equal,            // `number` 1: all nodes that are up have equal logs; 0: they have not
  term_max,              // `node` is in no later term than `number`; no node is if none is named
  leaders_per_term_max,  // no term had more leaders than `number`
  elections_max,         // all nodes together started at most `number` elections so far
  leaderships_max,       // nodes became leader at most `number` times so far
  events_min,            // the event `word` happened at least `number` times so far
  events_max,            // the event `word` happened at most `number` times so far
  events_min_at,         // as events_min, at `node`
  events_max_at,         // as events_max, at `node`; the last subject
};
std::string_view name_of(Subject subject);

/// One thing that is expected.
struct Claim {
  Subject subject = Subject::role;
  NodeRef node;
  NodeRef other;
  std::vector<NodeRef> nodes;
  std::string word;
  std::string text;
  Scalar value;
  Value expected;
  u64 number = 0;
  std::vector<u64> terms;
  std::vector<std::string> words;
  std::string path;  // where it is in the file
  u32 line = 0;
};

/// The verbs of a script. Each has a row in verbs_*.cpp: what it does, and which keys it takes.
enum class Verb : u8 {
  none,  // a note, or time that passes
  run,
  until,
  expect,
  propose,
  give_up,
  deliver,
  drop,
  duplicate,
  exchange,
  hold,
  intercept,
  release,
  stream_up,
  stream_down,
  by_hand,
  redraw,
  chaos,
  isolate,
  cut,
  heal,
  split,
  bridge,
  ring,
  jam,
  crash,
  power_cut,
  stop,
  restart,
  pause,
  resume,
  wipe,
  copy,
  roll_back,
  diverge,
  replace,
  change,
  transfer,
  call,
  leave_out,
  upgrade,
  campaign,
  compact,
  wake,
  drift,
  jump,
  advance,
  hold_disk,
  release_disk,
  finish,
  finish_read,
  fail,
  rot,
  fill,
  free,
  bad_sector,
  stale_read,
  misdirected_read,
  misdirected_write,
  lose_file,
  zero_range,
  stale_range,
  truncate_file,
  mend,
  lie,
  honest,  // the last
};
std::string_view name_of(Verb verb);

inline constexpr i64 kNanosecondsPerMs = milliseconds(1).value;

/// One step of a script. A member that its verb does not use keeps its default.
struct Step {
  Verb verb = Verb::none;
  bool all_nodes = false;  // `nodes` is "all"
  Duration after;          // passes before the step
  std::string note;

  // What the verb is about.
  Duration span;
  std::vector<NodeRef> nodes;
  std::vector<LinkRef> links;
  std::vector<std::string> words;
  std::vector<Claim> claims;
  std::string word;  // a type of messages, a condition, or the name of a proposal
  u64 seed = 0;

  // The keys beside the verb. Each member has the name of its key.
  Duration within = seconds(10);
  std::string as;
  std::string order;
  std::string at;
  std::string unsynced;
  std::string keep;
  std::string under_way;
  std::string how;
  i64 version = 0;
  i64 ppm = 0;
  i64 ms = 0;
  i64 ns = 0;
  Duration by;
  u64 number = 1;
  u64 sent_in = 0;
  u64 client = 0;
  u64 up_to = 0;
  std::vector<NodeRef> ask;
  std::optional<u64> flip;
  std::string impossible;
  std::optional<u64> term;
  std::optional<u64> last_entry;
  std::optional<bool> entries;
  std::optional<bool> granted;
  std::string operation;
  std::string lane;
  std::string error;
  std::string file;
  u64 byte = 0;
  u64 bytes = 0;
  u64 entry = 0;
  u64 other = 0;
  std::string other_file;
  u64 other_byte = 0;
  bool once = false;
  bool all = false;
  bool newest = false;
  bool pre_vote = true;
  bool bootstrap = false;
  bool wrong_members = false;
  bool optional = false;

  std::string path;  // $.script[3]
  u32 line = 0;

  // Only for recorded steps, and only in memory. A file has `after` and the order of steps instead.
  VirtualTime not_before;  // the step waits until this time
  u64 frame = 0;           // frame_hash() of the recorded message, which is taken if it waits
  u64 ordinal = 0;         // else: its number among the messages of its type on its link
  bool if_due = false;     // a wake: skipped if the deadline has not come
};
/// Whether the step brings a fault, such as a crash, a cut link or a duplicated message.
bool is_fault(const Step& step);

struct Scenario {
  const machine::Type* type = &kv::key_value_type();  // what the nodes replicate
  const AnyProtocol* raft = nullptr;                  // a user's; then the mode is `protocol`
  Scope scope;
  std::string story;
  u32 nodes = 3;
  u64 seed = 1;
  bool swarm = false;       // the seed draws the options that the file does not set
  Mode mode = Mode::swarm;  // what a swarm draws; `protocol` holds without a swarm too
  u32 generator = kGeneratorVersion;
  bool heal = true;                  // in the end all faults stop, and the cluster must converge
  bool recorded = false;             // the script is a recorded schedule, or a part of one
  bool rest_after_steps = false;     // see comes_to_rest()
  bool under_way = false;            // a crash may leave a part of what waits for `finish`
  bool checked = true;               // false: only a watcher judges the run; no file can say so
  std::vector<std::string> by_hand;  // some of kByHandWords: these happen only by the script
  std::vector<StartingLog> start;
  std::vector<Step> compacted;  // These steps make the snapshots of `start`, before the script.
  std::vector<i64> versions;    // by id - 1; may be shorter than the cluster
  std::vector<Step> script;
  Deviations deviations;
  std::vector<Claim> expect;
  std::optional<ViolationKind> verdict;  // how every run must end; nothing: it must pass
  std::string property;                  // the property that it must break then; empty: any
  Value file;                            // checked; options_of() applies its options
  u64 hash = 0;                          // of the file's bytes

  /// Whether all that the script does not drive by hand happens at once after each step.
  [[nodiscard]] bool comes_to_rest() const { return recorded || rest_after_steps; }
};

/// Reads a scenario from any bytes, or returns the first error in them.
std::expected<Scenario, ParseError> parse(std::string_view bytes,
                                          const machine::Type& type = kv::key_value_type(),
                                          const AnyProtocol* raft = nullptr);

/// The defaults of a scenario that is no swarm: no faults, and no clients unless the file has a
/// workload.
WorldOptions quiet_options(const Scenario& scenario);

/// What `seed` draws for a swarm. From form 2 on, no node begins in a release before the form's.
WorldOptions drawn_options(const Scenario& scenario, u64 seed);

/// `base`, changed where the file sets options. `base` is quiet_options() or drawn_options().
WorldOptions options_of(const Scenario& scenario, WorldOptions base);

}  // namespace snowflk::sim::scenario
