// Judges a whole log: finds which pieces of which segments count, from what the batches prove about
// each other, and builds the log from them.
//
// These are pure functions of scans. Recovery acts on their results, and `snowflk inspect` prints
// them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/entry_table.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/recovered.hpp"
#include "core/bitcask/io/disk.hpp"
#include "core/bitcask/recovery/classify.hpp"
#include "core/bitcask/recovery/scan.hpp"

namespace snowflk::bitcask {

/// Where, and by which rule, the log is damaged.
struct Rot {
  FileId file;
  u64 offset = 0;
  std::string_view rule;
  std::string what;  // "batch 7 of incarnation 2 is witnessed, but lost"
  u32 bytes = 0;     // of a record that was read back; else 0
  SNOWFLK_STATE(file, offset, rule, what, bytes);
};
/// The Rot that is reported for a directory whose data were dropped (data_drop.hpp).
Rot dropped_data();
/// Describes `rot` in one sentence.
std::string sentence(const Rot& rot);

struct JudgedPiece {
  std::size_t segment = 0;  // in the scans
  std::size_t piece = 0;    // in the segment's pieces
  u64 sequence = 0;         // of the batch that is, or should be, there
  Standing standing = Standing::dead;
  Classification classification;
};

struct LogJudgement {
  std::vector<JudgedPiece> pieces;  // of all segments, in their order
  std::vector<std::size_t> kept;    // those that count, in the order of the log
  std::size_t witnessed_count = 0;  // of `kept`, from the front; the rest is the tail
  BatchId witnessed;                // the last witnessed batch: what the next REHOME names
  std::optional<Rot> rot;           // the first piece that is rotten, or out of sequence
  Term term;                        // the highest that any batch carries
  NodeId vote;                      // the vote in that term
  bool two_votes = false;           // batches carry different votes in that term
  u64 commit = 0;                   // the highest that any batch carries
};

/// `segments`: those of the log, in ascending order, grouped by incarnation. `start`: what came
/// before the first of them. `witnessed`: a snapshot needs this batch and all before it, so they
/// were durable.
LogJudgement judge_log(std::span<const SegmentScan> segments, const LogStart& start = {},
                       const BatchId& witnessed = {});

/// An entry of the unwitnessed tail, which will be written again.
struct TailEntry {
  EntryRow row;
  u64 payload_at = 0;  // in the joined payloads of the tail's batches
};
/// A range of a segment that holds the payloads of one batch of the tail.
struct TailSource {
  u64 segment = 0;
  u64 offset = 0;
  u64 bytes = 0;
};

/// The first segment that has a batch after `start`.
struct SegmentStart {
  u64 segment = 0;
  LogStart start;
  SNOWFLK_STATE(segment, start);
};

struct BuiltLog {
  LogIndex floor;                       // the entries up to here were compacted
  std::vector<RecoveredEntry> entries;  // those after it; the tail's included
  std::vector<EntryPlace> places;       // of the entries that are not written again
  std::vector<DerivedDurable> derived;  // of witnessed batches
  std::vector<TailEntry> tail;          // entries.size() - places.size() of them
  std::vector<TailSource> sources;
  u64 trunc_from = 0;                // the tail truncates witnessed entries from here on; 0: none
  std::vector<SegmentStart> starts;  // of each segment with batches that count

  [[nodiscard]] LogIndex last_index() const { return floor + entries.size(); }
  /// The index of the last entry that is not written again.
  [[nodiscard]] LogIndex last_placed() const { return floor + places.size(); }
};
/// Builds the log from the batches that count. Returns the damage if there is a gap, or if a
/// committed entry is missing. `start`: as for judge_log. REQUIRES: `judgement` is that of
/// `segments`, and has no rot.
std::optional<Rot> build_log(std::span<const SegmentScan> segments, const LogJudgement& judgement,
                             BuiltLog& out, const LogStart& start = {});

}  // namespace snowflk::bitcask
