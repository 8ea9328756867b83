// Everything in a snapshot other than its keys: its log position, and the metadata that the node
// derived from compacted entries.
//
//   state    = SnapshotState | rest    rest: only with membership changes, sessions or expiries
//   rest     = configured u64          the index of the last configuration; 0: there is none
//            | configuration bytes | as_of_term u64 | members bytes    as in entries and ids files
//            | sessions bytes          empty, or: bounds session*, ascending
//            | time i64 | count u64    only with expiries or a lead: last timestamp, expiry count
//            | clock_lead_ms i64       only if log time is ahead of Unix time
//   session  = id u64 | sequence u64 | used_in u64 | used_at_ms i64 | reply bytes
//              used_in, used_at_ms: index and timestamp of the session's last command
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
  u64 digest = 0;          // state digest at `index` (machine/replica.hpp)
  WallTime stamp;          // latest entry timestamp; may come from an entry after `index`
  LogIndex version_since;  // index of the entry that activated `version`, or 0
  u16 version = 0;
  LogIndex as_of;     // index of the last membership change or directory replacement
  Bytes directories;  // a u64 directory id per initial member; empty after a membership change
  Bytes terms;        // {last index u64, term u64} for each term up to `index`
  Bytes machine;      // the state machine's state, apart from its records
  SNOWFLK_FIELDS(SnapshotState, index, digest, stamp, version_since, version, as_of, directories,
                 terms, machine);
};

/// Trailer of the snapshot state, present if any key has an expiry or a clock lead follows.
struct SavedExpiries {
  static constexpr std::string_view kName = "saved_deadlines";
  WallTime time{};  // timestamp of the last applied entry
  u64 count = 0;
  SNOWFLK_FIELDS(SavedExpiries, time, count);
};

/// Fields added in protocol version 5. They follow the `SnapshotState` only if any is in use.
struct SnapshotExtension {
  std::optional<raft::Configured> configured{};  // the last configuration up to the snapshot
  DirectoryTable table{};                        // empty unless the membership has changed
  machine::Sessions sessions{};
  SavedExpiries expiries{};
  i64 clock_lead_ms = 0;  // see bitcask::ExpiryTable
};
/// Appends the encoding of a `SnapshotExtension`, if one is needed. `configured` may be null.
void append_extension(const raft::Configured* configured, const DirectoryTable& table,
                      const machine::Sessions& sessions, const SavedExpiries& expiries,
                      i64 clock_lead_ms, std::vector<std::byte>& out);
/// Decodes the `bytes` that follow `state`. Returns nullopt if they are malformed.
std::optional<SnapshotExtension> decode_extension(const SnapshotState& state, Bytes bytes);

/// Sets the limits and the initial protocol version of a new state machine.
void init_machine(machine::Machine& machine, const Options& options);
/// Loads `state.machine` into `machine`. For `first_version`, see `Options`.
machine::LoadResult load_machine(const SnapshotState& state, u16 first_version,
                                 machine::Machine& machine);
/// Returns the reason if this program's state machine would reject the encoded snapshot state at
/// `index`. Corruption is not reported here; recovery detects it.
std::optional<std::string> validate_snapshot_state(Bytes encoded, LogIndex index,
                                                   const Options& options, u64 secret);

/// The terms of the entries up to `upto`. REQUIRES: upto <= log.last_index().
std::vector<raft::TermRun> term_runs_up_to(const raft::Log& log, LogIndex upto);
/// Truncates a snapshot's term runs at `upto`.
std::vector<raft::TermRun> term_runs_up_to(std::vector<raft::TermRun> terms, LogIndex upto);

void encode_terms(const std::vector<raft::TermRun>& terms, std::vector<std::byte>& out);
/// Returns nullopt if `bytes` is malformed or the runs are not strictly increasing.
std::optional<std::vector<raft::TermRun>> decode_terms(Bytes bytes);

}  // namespace snowflk::node
