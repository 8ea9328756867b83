// Recovery: scanning the segments, and reading the entries that must be rewritten.
#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/maybe.hpp"
#include "core/bitcask/recovery/recovery.hpp"

namespace snowflk::bitcask {
namespace {

bool is_in(const std::vector<ManifestFile>& files, FileId file) {
  return std::ranges::find(files, file.number, &ManifestFile::number) != files.end();
}

}  // namespace

void Recovery::next_segment_file(Output out) {
  for (; current_ < manifest_.segments.size(); ++current_) {
    const ManifestSegment& row = manifest_.segments[current_];
    if (row.doomed) continue;
    const FileId file{FileKind::segment, row.segment};
    if (!found(file)) {
      return refuse(file, rules::kSegmentMissing, "the manifest lists it, but it is missing", out);
    }
    if (row.compacted) continue;  // Not in the log; its records are verified on access.
    scanning_ = false;
    return read(file, 0, std::min(*size_of(file), kSegmentHeaderBytes), out);
  }
  step_ = RecoveryStep::unlisted;
  current_ = 0;
  next_unlisted(out);
}

// Checks the segment's header, which has been read, and starts to scan its batches.
bool Recovery::begin_segment(Output out) {
  const ManifestSegment& row = manifest_.segments[current_];
  const FileId file{FileKind::segment, row.segment};
  const auto decoded = decode_segment_header(buffer_);
  if (!decoded && decoded.error() == HeaderError::newer) {
    fail(file_name(file) + " was written by a newer version of this program");
    return false;
  }
  if (!decoded) {
    refuse(file, rules::kSegmentHeader, "neither copy of its header can be read", out);
    return false;
  }
  const SegmentHeader& header = decoded->header;
  if (header.identity != meta_.identity || header.segment != row.segment ||
      header.incarnation != row.incarnation) {
    refuse(file, rules::kSegmentHeader, "its header is that of another file", out);
    return false;
  }
  if (size_of(file) != header.bytes) {
    refuse(file, rules::kSegmentSize,
           "it has " + std::to_string(*size_of(file)) + " bytes, but was made with " +
               std::to_string(header.bytes),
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

void Recovery::next_unlisted(Output out) {
  for (; current_ < unlisted_.size(); ++current_) {
    const FileId file{FileKind::segment, unlisted_[current_]};
    const u64 size = *size_of(file);
    if (size > kSegmentHeaderBytes) return read(file, kSegmentHeaderBytes, size, out);
  }
  after_segments(out);
}

// Returns the last batch known to be synced. Ignores LOG_END records whose segment is not in the
// log.
BatchId Recovery::last_known_synced() {
  for (std::optional<LogEndRecord>& record : log_end_.slots) {
    const auto holds_it = [&](const SegmentScan& scan) { return record->is_in(scan.header); };
    if (record && std::ranges::none_of(scans_, holds_it)) record.reset();
  }
  return std::max(options_.synced, log_end_.newest().value_or(LogEndRecord{}).batch);
}

void Recovery::after_segments(Output out) {
  analysis_ = analyze_log(scans_, manifest_.start, manifest_.witnessed);
  // A batch known to be synced cannot be torn. If intact, it is still rewritten like any other
  // tail.
  const BatchId synced = last_known_synced();
  if (!analysis_.rot && synced > analysis_.witnessed) {
    LogAnalysis stricter = analyze_log(scans_, manifest_.start, synced);
    if (stricter.rot) analysis_ = std::move(stricter);
  }
  if (analysis_.rot) return refuse(*analysis_.rot, out);
  if (auto rot = build_log(scans_, analysis_, log_, manifest_.start)) return refuse(*rot, out);
  const bool same_term = analysis_.term == meta_.term;
  const bool both_voted = !analysis_.vote.nobody() && !meta_.vote.nobody();
  if (analysis_.two_votes || (same_term && both_voted && analysis_.vote != meta_.vote)) {
    return refuse({FileKind::meta, 0}, rules::kTwoVotes,
                  "votes for two candidates in term " + std::to_string(analysis_.term.value) +
                      " are on record",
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
  SNOWFLK_MAYBE(useless_.empty());
  SNOWFLK_MAYBE(stale_.empty());
  step_ = RecoveryStep::tail;
  current_ = 0;
  next_tail(out);
}

void Recovery::find_obsolete_files() {
  std::vector<bool> used(scans_.size());
  for (const std::size_t kept : analysis_.kept) used[analysis_.regions[kept].segment] = true;
  // A recovery batch that is not proven durable may exist only in the page cache. If a power
  // failure loses it, the batches that it superseded are needed again.
  std::vector<bool> may_be_needed(scans_.size());
  for (const ClassifiedRegion& classified : analysis_.regions) {
    const BatchId batch{scans_[classified.segment].header.incarnation, classified.sequence};
    const bool dead = classified.classification.verdict == Verdict::dead;
    if (dead && batch > analysis_.witnessed) may_be_needed[classified.segment] = true;
  }
  for (std::size_t s = 0; s < scans_.size(); ++s) {
    if (!used[s]) (may_be_needed[s] ? replaced_ : useless_).push_back(scans_[s].header.segment);
  }
  for (const u64 segment : unlisted_) stale_.push_back({FileKind::segment, segment});
  for (const FoundFile& found : files_) {
    const bool manifest = found.file.kind == FileKind::manifest;
    if (manifest && found.file.number != meta_.manifest) stale_.push_back(found.file);
    if (found.file.kind == FileKind::manifest_new) stale_.push_back(found.file);
  }
}

std::vector<FoundFile> Recovery::unlisted_snapshot_files() const {
  std::vector<FoundFile> unlisted;
  for (const FoundFile& found : files_) {
    const bool listed = found.file.kind == FileKind::merged ? is_in(manifest_.merged, found.file)
                                                            : is_in(manifest_.hints, found.file);
    const bool is_snapshot_file =
        found.file.kind == FileKind::merged || found.file.kind == FileKind::hint;
    if (is_snapshot_file && !listed) unlisted.push_back(found);
  }
  return unlisted;
}

// Reads the payloads of the batch that is not proven durable into `buffer_`.
void Recovery::next_tail(Output out) {
  if (log_.sources.size() > 1) {
    // Only one batch is in flight at a time, so at most one can lack proof of durability.
    return refuse({FileKind::segment, log_.sources.back().segment}, rules::kSequence,
                  "more than one batch at its end is not witnessed", out);
  }
  if (log_.sources.empty()) return after_tail(out);
  const TailSource& source = log_.sources.front();
  read({FileKind::segment, source.segment}, source.offset, source.offset + source.bytes, out);
}

void Recovery::after_tail(Output out) {
  for (const TailEntry& entry : log_.tail) {
    const TailSource& source = log_.sources.front();
    const u64 end = entry.payload_at + entry.row.size;
    const bool whole = end <= buffer_.size();
    if (whole) {
      mask_payload(MutableBytes{buffer_}.subspan(entry.payload_at, entry.row.size), source.segment,
                   source.offset + entry.payload_at);
    }
    if (!whole || crc32c(tail_payload(entry)) != entry.row.crc) {
      return refuse(
          Corruption{.file = {FileKind::segment, source.segment},
                     .offset = source.offset + entry.payload_at,
                     .rule = rules::kReadBack,
                     .what = "an entry of the last batch differs from what was read before"},
          out);
    }
  }
  step_ = RecoveryStep::done;
}

Bytes Recovery::tail_payload(const TailEntry& entry) const {
  SNOWFLK_ASSERT(entry.payload_at + entry.row.size <= buffer_.size());
  return Bytes{buffer_}.subspan(entry.payload_at, entry.row.size);
}

}  // namespace snowflk::bitcask
