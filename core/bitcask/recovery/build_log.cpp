// Rebuilds the Raft log by replaying the retained batches. Each batch truncates, then appends.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/bitcask/recovery/log_analysis.hpp"

namespace snowflk::bitcask {
namespace {

class LogBuilder {
 public:
  LogBuilder(std::span<const SegmentScan> segments, const LogAnalysis& analysis,
             const LogStart& start, ReconstructedLog& out)
      : segments_(segments), analysis_(analysis), compacted_index_(start.last_index), out_(out) {
    out_.floor = start.last_index;
  }

  std::optional<Corruption> run() {
    for (std::size_t batch_index = 0; batch_index < analysis_.retained.size(); ++batch_index) {
      const ClassifiedRegion& classified = analysis_.regions[analysis_.retained[batch_index]];
      const SegmentScan& segment = segments_[classified.segment];
      const SegmentRegion& region = segment.regions[classified.region];
      const bool tail = batch_index >= analysis_.proven_durable_count;
      if (out_.starts.empty() || out_.starts.back().segment != segment.header.segment) {
        record_segment_start(segment, region);
      }
      if (auto corruption = replay_batch(segment, region, tail)) return corruption;
    }
    if (out_.last_index().value < analysis_.commit || out_.last_index() < compacted_index_) {
      return missing_commit_error();
    }
    drop_compacted_entries();
    sort_derived_records();
    SNOWFLK_ASSERT(out_.entry_locations.size() + out_.tail.size() == out_.entries.size());
    return std::nullopt;
  }

 private:
  void record_segment_start(const SegmentScan& segment, const SegmentRegion& region) {
    out_.starts.push_back({.segment = segment.header.segment,
                           .start = {.incarnation = segment.header.incarnation,
                                     .sequence = region.header.sequence - 1,
                                     .chain = region.header.chain,
                                     .last_index = out_.last_index()}});
  }

  std::optional<Corruption> replay_batch(const SegmentScan& segment, const SegmentRegion& region,
                                         bool tail) {
    const BatchHeader& header = region.header;
    if (header.trunc_from != 0) truncate(header.trunc_from, tail);
    if (header.count != 0 && header.first_index != out_.last_index().next().value) {
      return log_gap_error(segment, region);
    }
    const u64 tail_offset = tail_payload_bytes_;
    if (tail) add_tail_source(segment, region);
    u64 offset = 0;
    for (u32 i = 0; i < header.count; ++i) {
      const EntryRow& row = segment.entries[region.first_entry_row + i];
      out_.entries.push_back({.term = row.term, .size = row.size, .kind = row.kind});
      if (tail) {
        out_.tail.push_back({.row = row, .tail_payload_offset = tail_offset + offset});
      } else {
        const u64 file_offset = region.offset + payload_offset(header) + offset;
        out_.entry_locations.push_back(
            {.packed = EntryLocation::pack(segment.header.segment, file_offset),
             .size = row.size,
             .crc = row.crc,
             .time = row.time});
      }
      offset += align_up(row.size, kPayloadAlign);
    }
    if (!tail) collect_derived_records(segment, region);
    return std::nullopt;
  }

  void truncate(u64 from, bool tail) {
    if (from > out_.last_index().value) return;
    // The truncation may reach back into entries of batches that have been compacted.
    out_.floor = std::min(out_.floor, LogIndex{from - 1});
    const u64 remaining_entries = from - 1 - out_.floor.value;
    if (remaining_entries < out_.entries.size()) out_.entries.resize(remaining_entries);
    const u64 durable_entries = out_.entry_locations.size();
    if (remaining_entries >= durable_entries) {
      out_.tail.resize(out_.entries.size() - durable_entries);
      return;
    }
    out_.entry_locations.resize(remaining_entries);
    out_.tail.clear();
    if (tail) out_.trunc_from = from;
  }

  /// Drops replayed entries at or below the compaction point. A truncation can cause them to recur.
  void drop_compacted_entries() {
    const u64 count = compacted_index_ - out_.floor;
    if (count == 0) return;
    SNOWFLK_ASSERT(count <= out_.entry_locations.size());  // Committed entries are proven durable.
    const auto drop_prefix = [&](auto& from) {
      from.erase(from.begin(), from.begin() + static_cast<std::ptrdiff_t>(count));
    };
    drop_prefix(out_.entries);
    drop_prefix(out_.entry_locations);
    out_.floor = compacted_index_;
  }

  void add_tail_source(const SegmentScan& segment, const SegmentRegion& region) {
    out_.sources.push_back({.segment = segment.header.segment,
                            .offset = region.offset + payload_offset(region.header),
                            .bytes = region.header.payload_bytes});
    tail_payload_bytes_ += region.header.payload_bytes;
  }

  void collect_derived_records(const SegmentScan& segment, const SegmentRegion& region) {
    u64 offset = region.offset + records_offset(region.header);
    for (u32 i = 0; i < region.header.derived_count; ++i) {
      const DerivedRow& row = segment.derived[region.first_derived_row + i];
      out_.derived.push_back(
          {.index = {row.index},
           .value_number = row.value_number,
           .location = RecordLocation::of(segment.header.segment, offset, row.bytes)});
      offset += row.bytes;
    }
  }

  void sort_derived_records() {
    const auto record_less = [](const DurableDerivedRecord& a, const DurableDerivedRecord& b) {
      if (a.index != b.index) return a.index < b.index;
      if (a.value_number != b.value_number) return a.value_number < b.value_number;
      return a.location < b.location;
    };
    const auto is_duplicate = [](const DurableDerivedRecord& a, const DurableDerivedRecord& b) {
      return a.index == b.index && a.value_number == b.value_number;
    };
    std::ranges::sort(out_.derived, record_less);
    const auto duplicates = std::ranges::unique(out_.derived, is_duplicate);
    out_.derived.erase(duplicates.begin(), duplicates.end());
  }

  [[nodiscard]] Corruption log_gap_error(const SegmentScan& segment,
                                         const SegmentRegion& region) const {
    return Corruption{
        .file = {FileKind::segment, segment.header.segment},
        .offset = region.offset,
        .rule = rules::kLogGap,
        .what = "the batch begins at index " + std::to_string(region.header.first_index) +
                ", but the log before it ends at " + std::to_string(out_.last_index().value)};
  }

  [[nodiscard]] Corruption missing_commit_error() const {
    const u64 last = segments_.empty() ? 0 : segments_.back().header.segment;
    return Corruption{.file = {FileKind::segment, last},
                      .offset = 0,
                      .rule = rules::kCommittedEntryMissing,
                      .what = "entries up to " +
                              std::to_string(std::max(analysis_.commit, compacted_index_.value)) +
                              " were committed here, but the log ends at " +
                              std::to_string(out_.last_index().value)};
  }

  std::span<const SegmentScan> segments_;
  const LogAnalysis& analysis_;
  const LogIndex compacted_index_;
  ReconstructedLog& out_;
  u64 tail_payload_bytes_ = 0;
};

}  // namespace

std::optional<Corruption> build_log(std::span<const SegmentScan> segments,
                                    const LogAnalysis& analysis, ReconstructedLog& out,
                                    const LogStart& start) {
  SNOWFLK_ASSERT(!analysis.corruption);
  return LogBuilder(segments, analysis, start, out).run();
}

}  // namespace snowflk::bitcask
