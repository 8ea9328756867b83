// Recovery: scanning the segments, and reading the entries that must be rewritten.
#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/maybe.hpp"
#include "core/bitcask/format/pending.hpp"
#include "core/bitcask/recovery/recovery.hpp"

namespace snowflk::bitcask {
namespace {

bool lists_file(const std::vector<ManifestFile>& files, FileId file) {
  return std::ranges::find(files, file.number, &ManifestFile::number) != files.end();
}

}  // namespace

void Recovery::read_next_segment(Output out) {
  for (; current_file_index_ < manifest_.segments.size(); ++current_file_index_) {
    const ManifestSegment& row = manifest_.segments[current_file_index_];
    if (row.is_obsolete_segment) continue;
    const FileId file{FileKind::segment, row.segment};
    if (!found(file)) {
      return report_corruption(file, rules::kSegmentMissing,
                               "the manifest lists it, but it is missing", out);
    }
    if (row.compacted) continue;  // Not in the log; its records are verified on access.
    scanning_ = false;
    return read(file, 0, std::min(*listed_file_size(file), kSegmentHeaderBytes), out);
  }
  step_ = RecoveryStep::unlisted;
  current_file_index_ = 0;
  read_next_unlisted_segment(out);
}

// Checks the segment's header, which has been read, and starts to scan its batches.
bool Recovery::begin_segment(Output out) {
  const ManifestSegment& row = manifest_.segments[current_file_index_];
  const FileId file{FileKind::segment, row.segment};
  const auto decoded = decode_segment_header(buffer_);
  if (!decoded && decoded.error() == HeaderError::newer) {
    fail(file_name(file) + " was written by a newer version of this program");
    return false;
  }
  if (!decoded) {
    report_corruption(file, rules::kSegmentHeaderLost, "neither copy of its header can be read",
                      out);
    return false;
  }
  const SegmentHeader& header = decoded->header;
  if (header.identity != meta_.identity || header.segment != row.segment ||
      header.incarnation != row.incarnation) {
    report_corruption(file, rules::kSegmentHeaderLost, "its header is that of another file", out);
    return false;
  }
  if (listed_file_size(file) != header.bytes) {
    report_corruption(file, rules::kSegmentSizeMismatch,
                      "it has " + std::to_string(*listed_file_size(file)) +
                          " bytes, but was made with " + std::to_string(header.bytes),
                      out);
    return false;
  }
  scans_.push_back(SegmentScan{.header = header,
                               .header_copies = decoded->copies,
                               .regions = {},
                               .entries = {},
                               .derived = {}});
  scanner_ = SegmentScanner(header);
  scanning_ = true;
  return true;
}

void Recovery::read_next_unlisted_segment(Output out) {
  for (; current_file_index_ < unlisted_segments_.size(); ++current_file_index_) {
    const FileId file{FileKind::segment, unlisted_segments_[current_file_index_]};
    const u64 size = *listed_file_size(file);
    if (size > kSegmentHeaderBytes) return read(file, kSegmentHeaderBytes, size, out);
  }
  on_segments_scanned(out);
}

// Returns the last batch known to be synced. Ignores LOG_END records whose segment is not in the
// log.
BatchId Recovery::last_known_synced() {
  for (std::optional<LogEndRecord>& record : log_end_.slots) {
    const auto contains_batch = [&](const SegmentScan& scan) {
      return record->is_in_segment(scan.header);
    };
    if (record && std::ranges::none_of(scans_, contains_batch)) record.reset();
  }
  return std::max(options_.synced, log_end_.newest().value_or(LogEndRecord{}).batch);
}

void Recovery::on_segments_scanned(Output out) {
  analysis_ = analyze_log(scans_, manifest_.start, manifest_.witnessed);
  // A batch known to be synced cannot be torn. If intact, it is still rewritten like any other
  // tail.
  const BatchId synced = last_known_synced();
  if (!analysis_.corruption && synced > analysis_.witnessed) {
    LogAnalysis strict_analysis = analyze_log(scans_, manifest_.start, synced);
    if (strict_analysis.corruption) analysis_ = std::move(strict_analysis);
  }
  if (analysis_.corruption) return report_corruption(*analysis_.corruption, out);
  if (auto corruption = build_log(scans_, analysis_, log_, manifest_.start)) {
    return report_corruption(*corruption, out);
  }
  const bool same_term = analysis_.term == meta_.term;
  const bool both_voted = !analysis_.vote.nobody() && !meta_.vote.nobody();
  if (analysis_.has_conflicting_votes ||
      (same_term && both_voted && analysis_.vote != meta_.vote)) {
    return report_corruption({FileKind::meta, 0}, rules::kConflictingVotes,
                             "votes for two candidates in term " +
                                 std::to_string(analysis_.term.value) + " are on record",
                             out);
  }
  for (const ClassifiedRegion& classified : analysis_.regions) {
    if (classified.classification.verdict != Verdict::torn) continue;
    const SegmentScan& scan = scans_[classified.segment];
    out.events.emplace_back(TornTailDropped{.segment = scan.header.segment,
                                            .offset = scan.regions[classified.region].offset});
  }
  find_obsolete_files();
  SNOWFLK_MAYBE(log_.sources.empty());  // Every retained batch is proven durable.
  SNOWFLK_MAYBE(obsolete_segments_.empty());
  SNOWFLK_MAYBE(unreferenced_files_.empty());
  step_ = RecoveryStep::tail;
  current_file_index_ = 0;
  read_tail_payloads(out);
}

void Recovery::find_obsolete_files() {
  std::vector<bool> has_retained_batch(scans_.size());
  for (const std::size_t retained : analysis_.retained) {
    has_retained_batch[analysis_.regions[retained].segment] = true;
  }
  // A recovery batch that is not proven durable may exist only in the page cache. If a power
  // failure loses it, the batches that it superseded are needed again.
  std::vector<bool> may_be_needed(scans_.size());
  for (const ClassifiedRegion& classified : analysis_.regions) {
    const BatchId batch{scans_[classified.segment].header.incarnation, classified.sequence};
    const bool dead = classified.classification.verdict == Verdict::dead;
    if (dead && batch > analysis_.witnessed) may_be_needed[classified.segment] = true;
  }
  for (std::size_t segment_index = 0; segment_index < scans_.size(); ++segment_index) {
    if (!has_retained_batch[segment_index]) {
      (may_be_needed[segment_index] ? superseded_segments_ : obsolete_segments_)
          .push_back(scans_[segment_index].header.segment);
    }
  }
  for (const u64 segment : unlisted_segments_) {
    unreferenced_files_.push_back({FileKind::segment, segment});
  }
  for (const FoundFile& found : files_) {
    const bool manifest = found.file.kind == FileKind::manifest;
    if (manifest && found.file.number != meta_.manifest) unreferenced_files_.push_back(found.file);
    if (found.file.kind == FileKind::manifest_new) unreferenced_files_.push_back(found.file);
  }
}

std::vector<FoundFile> Recovery::unlisted_snapshot_files() const {
  std::vector<FoundFile> unlisted;
  for (const FoundFile& found : files_) {
    const bool listed = found.file.kind == FileKind::merged
                            ? lists_file(manifest_.merged, found.file)
                            : lists_file(manifest_.hints, found.file);
    const bool is_snapshot_file =
        found.file.kind == FileKind::merged || found.file.kind == FileKind::hint;
    if (is_snapshot_file && !listed) unlisted.push_back(found);
  }
  return unlisted;
}

// Reads the payloads of the batch that is not proven durable into `buffer_`.
void Recovery::read_tail_payloads(Output out) {
  if (log_.sources.size() > 1) {
    // Only one batch is in flight at a time, so at most one can lack proof of durability.
    return report_corruption({FileKind::segment, log_.sources.back().segment},
                             rules::kBatchOutOfSequence,
                             "more than one batch at its end is not witnessed", out);
  }
  if (log_.sources.empty()) return verify_tail_payloads(out);
  const TailSource& source = log_.sources.front();
  read({FileKind::segment, source.segment}, source.offset, source.offset + source.bytes, out);
}

void Recovery::verify_tail_payloads(Output out) {
  tail_payloads_ = std::exchange(buffer_, {});
  for (const TailEntry& entry : log_.tail) {
    const TailSource& source = log_.sources.front();
    const u64 end = entry.tail_payload_offset + entry.row.size;
    const bool is_complete = end <= tail_payloads_.size();
    if (is_complete) {
      mask_payload(MutableBytes{tail_payloads_}.subspan(entry.tail_payload_offset, entry.row.size),
                   source.segment, source.offset + entry.tail_payload_offset);
    }
    if (!is_complete || crc32c(tail_payload(entry)) != entry.row.crc) {
      return report_corruption(
          Corruption{.file = {FileKind::segment, source.segment},
                     .offset = source.offset + entry.tail_payload_offset,
                     .rule = rules::kReadBackMismatch,
                     .what = "an entry of the last batch differs from what was read before"},
          out);
    }
  }
  read_pending_entries(out);
}

void Recovery::read_pending_entries(Output out) {
  const auto pending = newest_pending_file(files_);
  step_ = pending ? RecoveryStep::pending : RecoveryStep::done;
  if (pending) read(pending->file, 0, std::min(pending->size, kPendingBytesMax), out);
}

// The entries join the tail, so the recovery batch makes them durable.
void Recovery::append_pending_entries() {
  const u64 start = tail_payloads_.size();
  for (const auto& [row, offset] : decode_pending(buffer_, meta_.term, log_.last_index())) {
    log_.entries.push_back({.term = row.term, .size = row.size, .kind = row.kind});
    log_.tail.push_back({.row = row, .tail_payload_offset = start + offset});
  }
  tail_payloads_.insert(tail_payloads_.end(), buffer_.begin(), buffer_.end());
  step_ = RecoveryStep::done;
}

Bytes Recovery::tail_payload(const TailEntry& entry) const {
  SNOWFLK_ASSERT(entry.tail_payload_offset + entry.row.size <= tail_payloads_.size());
  return Bytes{tail_payloads_}.subspan(entry.tail_payload_offset, entry.row.size);
}

}  // namespace snowflk::bitcask
