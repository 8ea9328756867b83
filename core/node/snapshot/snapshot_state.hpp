// What a snapshot holds besides the keys: where the log is, and what the node knows from entries
// that are no part of it any more.
//
//   state    = SnapshotState | rest    rest: only with changed members, sessions or deadlines
//   rest     = configured u64          the index of the last configuration; 0: there is none
//            | configuration bytes | as_of_term u64 | members bytes    as in an entry and the ids
//            | sessions bytes          empty, or: bounds session*, ascending
//            | time i64 | count u64    only with deadlines: the last applied stamp, and their count
//   session  = id u64 | sequence u64 | used_in u64 | used_at_ms i64 | reply bytes
//              used_in, used_at_ms: the index and the time of the entry with its last call
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/machine/machine.hpp"
#include "core/machine/sessions.hpp"
#include "core/node/api/options.hpp"
#include "core/node/membership/directory_table.hpp"
#include "core/raft/log.hpp"

namespace snowflk::node {

struct SnapshotState {
  static constexpr std::string_view kName = "snapshot_state";
  LogIndex index;          // the last entry that was applied
  u64 digest = 0;          // of the state after it (machine/replica.hpp)
  WallTime stamp;          // the latest of any entry, also of one after it
  LogIndex version_since;  // the entry that began the cluster's version; 0: no entry did
  u16 version = 0;
  LogIndex as_of;     // of the last entry that has replaced or changed members
  Bytes directories;  // a u64 for each founder (member_directories.hpp), unless they have changed
  Bytes terms;        // of all entries up to `index`: {last u64, term u64} for each term
  Bytes machine;      // what the state machine keeps besides its records
  SNOWFLK_FIELDS(SnapshotState, index, digest, stamp, version_since, version, as_of, directories,
                 terms, machine);
};

/// It ends the state of a snapshot whose hints have deadlines.
struct SavedDeadlines {
  static constexpr std::string_view kName = "saved_deadlines";
  WallTime time{};  // the stamp of the last entry that was applied
  u64 count = 0;
  SNOWFLK_FIELDS(SavedDeadlines, time, count);
};

/// What minor 5 has added. It follows a SnapshotState if the cluster has used any of it.
struct SnapshotRest {
  std::optional<raft::Configured> configured{};  // the last configuration up to the snapshot
  DirectoryTable table{};                        // without rows unless the members have changed
  machine::Sessions sessions{};
  SavedDeadlines deadlines{};
};
/// `configured` may be null.
void append_rest(const raft::Configured* configured, const DirectoryTable& table,
                 const machine::Sessions& sessions, const SavedDeadlines& deadlines,
                 std::vector<std::byte>& out);
/// `bytes`: those after `state`. Nothing if append_rest() cannot have written them.
std::optional<SnapshotRest> decode_rest(const SnapshotState& state, Bytes bytes);

/// Gives a new machine the rules that hold before the first entry.
void prepare(machine::Machine& machine, const Options& options);
/// Appends SnapshotState::machine, in the form that all members of `version` can read.
void save_machine(const machine::Machine& machine, u16 version, std::vector<std::byte>& out);
/// Gives `machine` its part of `state`. `first_version`: as in Options.
machine::Loaded load_machine(const SnapshotState& state, u16 first_version,
                             machine::Machine& machine);
/// Why the machine of this program would refuse the encoded state of the snapshot up to `index`.
/// Damage is no reason: a start finds that.
std::optional<std::string> why_refused(Bytes encoded, LogIndex index, const Options& options,
                                       u64 secret);

/// The terms of the entries up to `upto`. REQUIRES: upto <= log.last_index().
std::vector<raft::TermRun> terms_until(const raft::Log& log, LogIndex upto);
/// The same of the terms that a snapshot holds.
std::vector<raft::TermRun> terms_until(std::vector<raft::TermRun> terms, LogIndex upto);

void encode_terms(const std::vector<raft::TermRun>& terms, std::vector<std::byte>& out);
/// Nothing if these are no terms that a log can have.
std::optional<std::vector<raft::TermRun>> decode_terms(Bytes bytes);

}  // namespace snowflk::node
