#include "core/bitcask/log/rotation.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"

namespace snowflk::bitcask {

void SegmentRotator::start(Manifest&& manifest, u64 next_segment) {
  manifest_ = std::move(manifest);
  next_segment_ = next_segment;
}

void SegmentRotator::create_segment(const SegmentHeader& header, u64 base_index,
                                    unsigned missing_meta_files_mask, Output out) {
  SNOWFLK_ASSERT(can_create_segment());
  SNOWFLK_ASSERT(header.segment == next_segment_);
  next_segment_ += 1;
  header_ = header;
  fallback_segment_bytes_ = header.bytes;
  is_creating_segment_ = true;
  base_index_ = base_index;
  missing_meta_ = missing_meta_files_mask;
  begin(missing_meta_ != 0 ? RotationStep::creating_meta : RotationStep::creating_segment, out);
}

SegmentHeader SegmentRotator::take() {
  SNOWFLK_ASSERT(ready());
  const SegmentHeader spare_header = *spare_segment_;
  spare_segment_.reset();
  return spare_header;
}

u64 SegmentRotator::issue(const DiskAction& action, Output out) {
  awaited_disk_operation_ = out.disk.issue(Lane::background, action);
  return awaited_disk_operation_;
}

void SegmentRotator::begin(RotationStep step, Output out) {
  step_ = step;
  switch (step) {
    case RotationStep::creating_meta:
    case RotationStep::creating_segment:
    case RotationStep::creating_manifest: return issue_create(out);
    case RotationStep::writing_segment: return write_segment(out);
    case RotationStep::writing_manifest: return write_manifest(out);
    case RotationStep::renaming_manifest: return rename_manifest(out);
    case RotationStep::idle:
    case RotationStep::committing_manifest: return;
  }
}

// Issues the current step's Create. If the disk is full, flush() retries it later.
void SegmentRotator::issue_create(Output out) {
  lacks_space_ = false;
  retry_at_.reset();
  if (step_ == RotationStep::creating_meta) {
    const u64 file = (missing_meta_ & 1U) != 0 ? 0 : 1;
    issue(Create{.file = {FileKind::meta, file}, .size = kMetaBytes}, out);
  } else if (step_ == RotationStep::creating_segment) {
    created_with_headroom_ = headroom_ != 0;
    issue(Create{.file = {FileKind::segment, header_.segment}, .size = header_.bytes + headroom_},
          out);
  } else {
    SNOWFLK_ASSERT(step_ == RotationStep::creating_manifest);
    issue(Create{.file = {FileKind::manifest_new, manifest_.generation},
                 .size = manifest_bytes_.size()},
          out);
  }
}

void SegmentRotator::write_segment(Output out) {
  const FileId file{FileKind::segment, header_.segment};
  header_bytes_.resize(kSegmentHeaderBytes);
  encode_segment_header(header_, header_bytes_);
  issue(Write{.file = file, .offset = 0, .bytes = header_bytes_}, out);
  issue(Sync{.file = file}, out);
  // This also makes the names of new metadata files durable.
  issue(SyncDirectory{}, out);
}

void SegmentRotator::add_segment_to_manifest() {
  manifest_.segments.push_back(
      {.segment = header_.segment, .incarnation = header_.incarnation, .base_index = base_index_});
  manifest_.segments.back().bytes = header_.bytes;
  manifest_.identity = header_.identity;
}

void SegmentRotator::write_next_manifest(Output out) {
  for (const Removal& removal : removals_) {
    if (!removal.durable) continue;
    std::erase_if(manifest_.segments, [&](const ManifestSegment& listed_segment) {
      return listed_segment.segment == removal.segment;
    });
  }
  std::erase_if(removals_, [](const Removal& removal) { return removal.durable; });
  manifest_.generation += 1;
  encode_manifest(manifest_, manifest_bytes_);
  begin(RotationStep::creating_manifest, out);
}

void SegmentRotator::write_manifest(Output out) {
  const FileId file{FileKind::manifest_new, manifest_.generation};
  issue(Write{.file = file, .offset = 0, .bytes = manifest_bytes_}, out);
  issue(Sync{.file = file}, out);
}

void SegmentRotator::rename_manifest(Output out) {
  issue(Rename{.from = {FileKind::manifest_new, manifest_.generation},
               .to = {FileKind::manifest, manifest_.generation}},
        out);
  issue(SyncDirectory{}, out);
}

void SegmentRotator::on_done(u64 up_to, MetaWriter& meta, Output out) {
  std::erase_if(in_flight_unlinks_, [&](u64 sequence) { return sequence <= up_to; });
  for (Removal& removal : removals_) {
    if (removal.directory_sync_operation != 0 && removal.directory_sync_operation <= up_to) {
      removal.durable = true;
    }
  }
  if (up_to < awaited_disk_operation_ || lacks_space_) return;
  switch (step_) {
    case RotationStep::idle:
    case RotationStep::committing_manifest: return;
    case RotationStep::creating_meta:
      missing_meta_ &= missing_meta_ - 1;
      if (missing_meta_ == 0 && !is_creating_segment_) return write_next_manifest(out);
      return begin(missing_meta_ != 0 ? step_ : RotationStep::creating_segment, out);
    case RotationStep::creating_segment:
      if (!created_with_headroom_) return begin(RotationStep::writing_segment, out);
      created_with_headroom_ = false;
      in_flight_unlinks_.push_back(
          issue(Unlink{.file = {FileKind::segment, header_.segment}}, out));
      issue(Create{.file = {FileKind::segment, header_.segment}, .size = header_.bytes}, out);
      return;
    case RotationStep::writing_segment: add_segment_to_manifest(); return write_next_manifest(out);
    case RotationStep::creating_manifest: return begin(RotationStep::writing_manifest, out);
    case RotationStep::writing_manifest: return begin(RotationStep::renaming_manifest, out);
    case RotationStep::renaming_manifest:
      step_ = RotationStep::committing_manifest;
      meta.set_manifest(manifest_.generation, manifest_crc(manifest_bytes_));
      return;
  }
}

void SegmentRotator::on_meta_durable(const MetaWriter& meta, Output out) {
  if (step_ != RotationStep::committing_manifest) return;
  if (meta.durable().manifest != manifest_.generation) return;
  step_ = RotationStep::idle;
  if (is_creating_segment_) {
    spare_segment_ = header_;
    out.events.emplace_back(SegmentOpened{.segment = header_.segment});
  }
  if (manifest_.generation > 1) {
    const FileId previous{FileKind::manifest, manifest_.generation - 1};
    in_flight_unlinks_.push_back(out.disk.issue(Lane::background, Unlink{.file = previous}));
  }
  remove_files(out);
}

// Unlinks stale files and obsolete segments. If a crash undoes that, the next startup repeats it.
void SegmentRotator::remove_files(Output out, std::span<const u64> kept) {
  has_pending_removals_ = false;
  const auto is_pinned = [&](FileId file) {
    const bool pinned = std::ranges::binary_search(pinned_file_ids_, file);
    pin_delays_removal_ = pin_delays_removal_ || pinned;
    return pinned;
  };
  const auto unlink = [&](FileId file) {
    in_flight_unlinks_.push_back(out.disk.issue(Lane::background, Unlink{.file = file}));
  };
  SNOWFLK_MAYBE(stale_files_to_remove_.empty());
  const FileId current{FileKind::manifest, manifest_.generation};
  for (const FileId file : stale_files_to_remove_) {
    if (file != current && !is_pinned(file)) unlink(file);
  }
  std::erase_if(stale_files_to_remove_, [&](FileId file) { return !is_pinned(file); });
  for (const ManifestSegment& listed_segment : manifest_.segments) {
    const auto existing_removal =
        std::ranges::find(removals_, listed_segment.segment, &Removal::segment);
    if (!listed_segment.is_obsolete_segment || existing_removal != removals_.end() ||
        std::ranges::count(kept, listed_segment.segment) != 0 ||
        is_pinned({FileKind::segment, listed_segment.segment})) {
      continue;
    }
    unlink({FileKind::segment, listed_segment.segment});
    removals_.push_back(
        {.segment = listed_segment.segment, .unlink_operation = in_flight_unlinks_.back()});
  }
  // A segment stays in the manifest until its unlink is durable, because recovery treats an
  // unlisted segment with data as corruption. If there is no snapshot, the next startup removes
  // the segment from the manifest.
  const auto awaits_directory_sync = [](const Removal& removal) {
    return removal.directory_sync_operation == 0;
  };
  if (manifest_.snapshot == LogIndex{} || std::ranges::none_of(removals_, awaits_directory_sync)) {
    return;
  }
  const u64 directory_sync_operation = out.disk.issue(Lane::background, SyncDirectory{});
  for (Removal& removal : removals_) {
    if (removal.directory_sync_operation == 0) {
      removal.directory_sync_operation = directory_sync_operation;
    }
  }
}

bool SegmentRotator::on_disk_error(u64 sequence, DiskError error, Output out) {
  // If a segment's unlink failed, keep it in the manifest and retry later.
  std::erase_if(removals_,
                [&](const Removal& removal) { return removal.unlink_operation == sequence; });
  if (std::erase(in_flight_unlinks_, sequence) != 0) return true;
  const bool is_create_step = step_ == RotationStep::creating_meta ||
                              step_ == RotationStep::creating_segment ||
                              step_ == RotationStep::creating_manifest;
  if (!is_create_step || sequence != awaited_disk_operation_ || error != DiskError::no_space) {
    return false;
  }
  if (step_ == RotationStep::creating_segment && header_.bytes > fallback_segment_bytes_) {
    header_.bytes = fallback_segment_bytes_;
    issue_create(out);
    return true;
  }
  if (!lacks_space_) out.events.emplace_back(NoSpace{});
  lacks_space_ = true;
  return true;
}

void SegmentRotator::flush(Instant now, Output out) {
  if (has_pending_removals_ && can_edit_manifest()) remove_files(out);
  if (!lacks_space_) return;
  if (!retry_at_) retry_at_ = now + kNoSpaceRetryDelay;
  if (now >= *retry_at_) issue_create(out);
}

Instant SegmentRotator::deadline() const {
  if (!lacks_space_) return kNever;
  return retry_at_ ? *retry_at_ : Instant{0};
}

void SegmentRotator::mark_obsolete(u64 segment) {
  for (ManifestSegment& listed_segment : manifest_.segments) {
    if (listed_segment.segment == segment) listed_segment.is_obsolete_segment = true;
  }
}

void SegmentRotator::schedule_file_removal(FileId file) { stale_files_to_remove_.push_back(file); }

}  // namespace snowflk::bitcask
