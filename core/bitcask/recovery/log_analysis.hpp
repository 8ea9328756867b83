// Analyses the scanned segments as a whole: decides which batches belong to the log, and rebuilds
// the log from them.
//
// Each incarnation (one run of the node) starts with a recovery batch, which points to the last
// batch retained from earlier incarnations. Following these pointers back from the newest
// incarnation yields the log. The final batch may be intact but not proven durable; this "tail" is
// rewritten at startup.
//
// These functions are pure. Recovery acts on their results, and `snowflk inspect` prints them.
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
#include "core/bitcask/recovery/classify.hpp"
#include "core/bitcask/recovery/scan.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

/// A corruption report: the location, and the rule (classify.hpp) that detected it.
struct Corruption {
  FileId file;
  u64 offset = 0;
  std::string_view rule;
  /// For example "batch 7 of incarnation 2 is damaged". Error replies include this text, so
  /// rewording it changes the digests of simulation runs.
  std::string what;
  u32 bytes = 0;  // read length if a single record is corrupt; otherwise 0
  SNOWFLK_STATE(file, offset, rule, what, bytes);
};
/// The report for a directory whose data was deliberately dropped (data_discarder.hpp).
Corruption dropped_data_report();
/// Formats a corruption report as an error message.
std::string corruption_message(const Corruption& corruption);

struct ClassifiedRegion {
  std::size_t segment = 0;  // index into the scanned segments
  std::size_t region = 0;   // index into that segment's `regions`
  u64 sequence = 0;         // sequence number of the batch found or expected here
  DurabilityProof durability = DurabilityProof::dead;
  Classification classification;
};

struct LogAnalysis {
  std::vector<ClassifiedRegion> regions;  // the regions of all segments, in order
  std::vector<std::size_t> retained;      // indexes of the retained batches, in log order
  std::size_t proven_durable_count = 0;   // length of the prefix of `retained` proven durable
  BatchId witnessed;                      // last batch proven durable
  std::optional<Corruption> corruption;   // the first corrupt or out-of-sequence batch
  Term term;                              // highest term in any batch header
  NodeId vote;                            // the vote recorded for `term`
  bool has_conflicting_votes = false;     // batches carry different votes for `term`
  u64 commit = 0;                         // highest commit index in any batch header
};

/// Classifies every region of `segments`, which must be in ascending order. `start` is the log
/// state before the first segment. All batches up to `witnessed` are known to have been durable,
/// from the manifest or from LOG_END.
LogAnalysis analyze_log(std::span<const SegmentScan> segments, const LogStart& start = {},
                        const BatchId& witnessed = {});

/// An entry that is not proven durable, and that the recovery batch will rewrite.
struct TailEntry {
  EntryRow row;
  u64 tail_payload_offset = 0;  // offset in the concatenated payloads of the tail
};
/// The file range that holds the payloads of a batch that is not proven durable.
struct TailSource {
  u64 segment = 0;
  u64 offset = 0;
  u64 bytes = 0;
};

/// A segment, and the state of the log just before its first batch.
struct SegmentStart {
  u64 segment = 0;
  LogStart start;
  SNOWFLK_STATE(segment, start);
};

struct ReconstructedLog {
  LogIndex floor;                              // last compacted index
  std::vector<RecoveredEntry> entries;         // all entries after `floor`, including the tail
  std::vector<EntryLocation> entry_locations;  // locations of the entries before the tail
  std::vector<DurableDerivedRecord> derived;   // derived records of the batches proven durable
  std::vector<TailEntry> tail;                 // the entries not proven durable, to be rewritten
  std::vector<TailSource> sources;
  u64 trunc_from = 0;                // the tail truncates durable entries from here; 0: none
  std::vector<SegmentStart> starts;  // one per segment with retained batches

  [[nodiscard]] LogIndex last_index() const { return floor + entries.size(); }
  /// The last log index before the tail.
  [[nodiscard]] LogIndex last_index_before_tail() const { return floor + entry_locations.size(); }
};
/// Replays the retained batches into `out`. Returns a corruption report if the log has a gap or
/// lacks a committed entry. REQUIRES: `analysis` was computed from `segments` and `start`, and
/// reports no corruption.
std::optional<Corruption> build_log(std::span<const SegmentScan> segments,
                                    const LogAnalysis& analysis, ReconstructedLog& out,
                                    const LogStart& start = {});

}  // namespace snowflk::bitcask
