// Store: manifest updates for snapshots, and log compaction.
#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {
namespace {

constexpr std::size_t kRecentlyMergedMax = 1024;

void add_files(std::vector<ManifestFile>& destination, const std::vector<ManifestFile>& files) {
  destination.insert(destination.end(), files.begin(), files.end());
}

/// Returns the segment at which the log would start after compacting up to `index` while retaining
/// `segments_to_keep` sealed segments, or null if there is none.
const SegmentStart* log_start_after_compaction(const std::vector<SegmentStart>& starts,
                                               LogIndex index, std::size_t segments_to_keep) {
  for (std::size_t remaining = starts.size() - std::min(starts.size(), segments_to_keep);
       remaining > 0; --remaining) {
    if (starts[remaining - 1].start.last_index <= index) return &starts[remaining - 1];
  }
  return nullptr;
}

}  // namespace

void Store::edit(const SnapshotEdit& snapshot, Output out) {
  SNOWFLK_ASSERT(can_edit_manifest());
  SNOWFLK_ASSERT(snapshot.index <= durable_index_);
  const LogIndex snapshot_index = std::min(snapshot.index, snapshot.retain_entries_after);
  const SegmentStart* const start =
      log_start_after_compaction(segment_starts_, snapshot_index, snapshot.sealed_segments_to_keep);
  rotation_.edit(
      [&](Manifest& manifest) {
        manifest.key_count = snapshot.key_count;
        manifest.snapshot = snapshot.index;
        manifest.witnessed = {.incarnation = writer_.segment().incarnation,
                              .sequence = writer_.durable_batch()};
        if (start != nullptr && start->start.last_index >= manifest.start.last_index) {
          manifest.start = start->start;
          for (ManifestSegment& listed_segment : manifest.segments) {
            listed_segment.compacted =
                listed_segment.compacted || listed_segment.segment < start->segment;
          }
        }
        if (snapshot.replaces_hints) {
          for (const ManifestFile& hint : manifest.hints) {
            rotation_.schedule_file_removal({FileKind::hint, hint.number});
          }
          manifest.hints.clear();
        } else if (snapshot.drops_last_hint) {
          rotation_.schedule_file_removal({FileKind::hint, manifest.hints.back().number});
          manifest.hints.pop_back();
        }
        add_files(manifest.hints, snapshot.hints);
        add_files(manifest.merged, snapshot.merged);
        for (const u64 number : snapshot.obsolete_inputs) {
          const FileId file = data_file(number);
          std::erase_if(manifest.merged, [&](const ManifestFile& merged) {
            return file.kind == FileKind::merged && merged.number == file.number;
          });
          for (ManifestSegment& listed_segment : manifest.segments) {
            const bool is_obsolete_input =
                file.kind == FileKind::segment && listed_segment.segment == file.number;
            SNOWFLK_ASSERT(!is_obsolete_input || listed_segment.compacted);
            listed_segment.is_obsolete_segment =
                listed_segment.is_obsolete_segment || is_obsolete_input;
          }
          if (file.kind == FileKind::merged) rotation_.schedule_file_removal(file);
          recently_merged_files_.push_back(number);
        }
      },
      out);
  pending_manifest_generation_ = rotation_.manifest().generation;
  if (recently_merged_files_.size() > 2 * kRecentlyMergedMax) {
    recently_merged_files_.erase(recently_merged_files_.begin(),
                                 recently_merged_files_.end() - kRecentlyMergedMax);
  }
}

void Store::install(const SnapshotEdit& snapshot, Output out) {
  SNOWFLK_ASSERT(is_quiescent());
  rotation_.edit(
      [&](Manifest& manifest) {
        for (const ManifestFile& hint : manifest.hints) {
          rotation_.schedule_file_removal({FileKind::hint, hint.number});
        }
        for (const ManifestFile& file : manifest.merged) {
          rotation_.schedule_file_removal({FileKind::merged, file.number});
        }
        for (ManifestSegment& listed_segment : manifest.segments) {
          listed_segment.is_obsolete_segment = true;
        }
        manifest.key_count = snapshot.key_count;
        manifest.snapshot = snapshot.index;
        manifest.start = {.last_index = snapshot.index};
        manifest.witnessed = {};
        manifest.hints = snapshot.hints;
        manifest.merged = snapshot.merged;
      },
      out);
  pending_manifest_generation_ = rotation_.manifest().generation;
  installing_ = true;
  sync_marker_due_at_.reset();
}

void Store::pin_files() {
  std::vector<FileId> files;
  for (const ManifestSegment& listed_segment : durable_manifest_.segments) {
    if (!listed_segment.is_obsolete_segment) {
      files.push_back({FileKind::segment, listed_segment.segment});
    }
  }
  for (const ManifestFile& file : durable_manifest_.merged) {
    files.push_back({FileKind::merged, file.number});
  }
  for (const ManifestFile& hint : durable_manifest_.hints) {
    files.push_back({FileKind::hint, hint.number});
  }
  std::ranges::sort(files);
  rotation_.pin(std::move(files));
}

u64 Store::sealed_segment_bytes(std::size_t count) const {
  u64 bytes = 0;
  const auto& listed_segments = manifest().segments;
  for (const SegmentStart& start : std::span{segment_starts_}.last(count + 1).first(count)) {
    const auto listed_segment =
        std::ranges::lower_bound(listed_segments, start.segment, {}, &ManifestSegment::segment);
    if (listed_segment != listed_segments.end()) bytes += listed_segment->bytes;
  }
  return bytes;
}

u64 Store::stored_bytes() const {
  u64 bytes = 0;
  for (const ManifestSegment& listed_segment : manifest().segments) {
    if (!listed_segment.is_obsolete_segment &&
        (damage_scan_result_ || listed_segment.segment < writer_.segment().segment)) {
      bytes += listed_segment.bytes;
    }
  }
  for (const ManifestFile& file : manifest().merged) bytes += file.bytes;
  for (const ManifestFile& hint : manifest().hints) bytes += hint.bytes;
  return bytes;
}

bool Store::is_quiescent() const {
  return can_edit_manifest() && !writer_.has_batch_in_flight() &&
         !writer_.batch_buffer().must_write() && meta_.is_quiescent();
}

std::size_t Store::compactable_segments(LogIndex snapshot_index,
                                        std::size_t segments_to_keep) const {
  const SegmentStart* const start =
      log_start_after_compaction(segment_starts_, snapshot_index, segments_to_keep);
  // After a truncation, a later segment may start below the last compacted index.
  if (start == nullptr || start->start.last_index < floor()) return 0;
  return static_cast<std::size_t>(start - segment_starts_.data());
}

void Store::on_manifest_edit_durable() {
  pending_manifest_generation_ = 0;
  if (installing_) return;
  durable_manifest_ = rotation_.manifest();
  completed_snapshot_count_ += 1;
  entries_.compact(durable_manifest_.start.last_index);
  // Compare segment numbers, not indexes: an empty segment has the same start as the next one.
  u64 compacted = 0;
  for (const ManifestSegment& listed_segment : durable_manifest_.segments) {
    if (listed_segment.compacted) compacted = listed_segment.segment;
  }
  std::erase_if(segment_starts_,
                [&](const SegmentStart& start) { return start.segment <= compacted; });
}

bool Store::was_merged(const RecordLocation& location) const {
  return std::ranges::find(recently_merged_files_, location.segment) !=
         recently_merged_files_.end();
}

}  // namespace snowflk::bitcask
