// Prepares the next log segment ahead of time, and serialises all manifest updates.
//
// Batches may go into a segment only after these steps, each of which waits for the previous one:
// create the file, sync its header, write a manifest that lists it, and point the metadata at that
// manifest. Recovery can therefore treat a missing listed segment, or data in an unlisted one, as
// corruption.
//
// Everything but the metadata write uses the background disk queue. On a full disk the step is
// retried later, and batches continue to go into the current segment while they fit.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/bitcask/log/hard_state.hpp"

namespace snowflk::bitcask {

enum class RotationStep : u8 {
  idle,
  creating_meta,  // only if a metadata file is missing
  creating_segment,
  writing_segment,  // write the header, sync the file and the directory
  creating_manifest,
  writing_manifest,     // write and sync under a temporary name
  renaming_manifest,    // rename, then sync the directory
  committing_manifest,  // point the metadata at the new manifest
};

class SegmentRotator {
 public:
  static constexpr Duration kNoSpaceRetryDelay = milliseconds(100);

  /// Starts from the current manifest (generation 0: none). `next_segment`: the first unused id.
  void start(Manifest&& manifest, u64 next_segment);

  /// Starts creating a segment. `missing_meta_files_mask` is a bitmask of metadata files to create
  /// first. REQUIRES: can_create_segment().
  void create_segment(const SegmentHeader& header, u64 base_index, unsigned missing_meta_files_mask,
                      Output out);
  /// Sets a smaller size to fall back to if the segment being created does not fit on the disk.
  void set_fallback_size(u64 bytes) { fallback_segment_bytes_ = bytes; }
  /// Sets the bitmask of metadata files to create before the next edit().
  void set_missing_meta_files(unsigned missing) { missing_meta_ = missing; }
  /// Sets how many bytes must remain free after a segment is created.
  void set_headroom(u64 bytes) { headroom_ = bytes; }
  /// Whether no update is in progress and no spare segment exists.
  [[nodiscard]] bool can_create_segment() const { return step_ == RotationStep::idle && !ready(); }
  /// Whether a spare segment is ready for use.
  [[nodiscard]] bool ready() const { return spare_segment_.has_value(); }
  /// Returns the spare segment and gives up ownership of it. REQUIRES: ready().
  SegmentHeader take();

  /// The latest manifest, which may not be durable yet.
  [[nodiscard]] const Manifest& manifest() const { return manifest_; }

  /// Applies change(manifest) and starts writing the result. Obsolete segments and stale files are
  /// removed once it has taken effect. REQUIRES: can_edit_manifest().
  template <class Change>
  void edit(Change&& change, Output out) {
    SNOWFLK_ASSERT(can_edit_manifest());
    change(manifest_);
    is_creating_segment_ = false;
    if (missing_meta_ != 0) return begin(RotationStep::creating_meta, out);
    write_next_manifest(out);
  }
  /// An edit may free disk space, so it can preempt a segment creation that is waiting for space.
  [[nodiscard]] bool can_edit_manifest() const {
    return step_ == RotationStep::idle || (step_ == RotationStep::creating_segment && lacks_space_);
  }

  [[nodiscard]] RotationStep step() const { return step_; }
  /// Allocates a file number for a segment, merged file or hint file.
  u64 allocate_file_number() { return next_segment_++; }
  [[nodiscard]] u64 next_segment() const { return next_segment_; }

  /// Handles the completion of background disk operations through sequence number `up_to`.
  void on_done(u64 up_to, MetaWriter& meta, Output out);
  /// Called whenever a metadata generation becomes durable.
  void on_meta_durable(const MetaWriter& meta, Output out);
  /// Handles a failed disk operation. Returns true if it is recoverable (a create on a full disk,
  /// or an unlink), and false otherwise.
  bool on_disk_error(u64 sequence, DiskError error, Output out);
  /// Removes discarded files, and retries a failed create when it is due.
  void flush(Instant now, Output out);
  [[nodiscard]] Instant deadline() const;
  [[nodiscard]] bool lacks_space() const { return lacks_space_; }
  /// Makes the next flush() retry immediately, because space may have been freed.
  void retry() {
    if (lacks_space_) retry_at_ = Instant{0};
  }

  /// Marks `segment` obsolete in the next manifest. Its file is removed once that takes effect.
  void mark_obsolete(u64 segment);
  /// Schedules an unreferenced file for removal once the next manifest takes effect.
  void schedule_file_removal(FileId file);
  /// Schedules a file that no manifest ever listed for removal as soon as no update is in progress.
  void discard(FileId file) {
    schedule_file_removal(file);
    has_pending_removals_ = true;
  }
  /// Removes stale files and obsolete segments now, except the segments in `kept`. REQUIRES: no
  /// manifest that a later startup could read needs the removed files.
  void remove_files(Output out, std::span<const u64> kept = {});
  /// Pins `files` against removal, replacing the previous set. REQUIRES: `files` is sorted.
  void pin(std::vector<FileId> files) {
    has_pending_removals_ = has_pending_removals_ || pin_delays_removal_;
    pin_delays_removal_ = false;
    pinned_file_ids_ = std::move(files);
  }
  /// Whether a pin is delaying the removal of an obsolete file.
  [[nodiscard]] bool pins_obsolete_files() const { return pin_delays_removal_; }
  /// Drops from the manifest the obsolete segments for which is_deleted(segment) is true.
  template <class IsDeleted>
  void forget_deleted_segments(IsDeleted&& is_deleted) {
    std::erase_if(manifest_.segments, [&](const ManifestSegment& listed_segment) {
      return listed_segment.is_obsolete_segment && is_deleted(listed_segment.segment);
    });
  }

 private:
  struct Removal {
    u64 segment = 0;
    u64 unlink_operation = 0;
    u64 directory_sync_operation = 0;  // the directory sync after the unlink; 0 if not issued yet
    bool durable = false;
    SNOWFLK_STATE(segment, unlink_operation, directory_sync_operation, durable);
  };

  void begin(RotationStep step, Output out);
  void issue_create(Output out);
  void write_segment(Output out);
  void add_segment_to_manifest();
  void write_next_manifest(Output out);
  void write_manifest(Output out);
  void rename_manifest(Output out);
  u64 issue(const DiskAction& action, Output out);

  RotationStep step_ = RotationStep::idle;
  unsigned missing_meta_ = 0;
  Manifest manifest_;  // the latest manifest; may not be durable yet
  u64 next_segment_ = 1;
  SegmentHeader header_;  // header of the segment being created
  std::optional<SegmentHeader> spare_segment_;
  u64 fallback_segment_bytes_ = 0;  // fallback segment size for a nearly full disk
  u64 base_index_ = 0;
  u64 awaited_disk_operation_ = 0;    // last disk operation of the current step
  bool lacks_space_ = false;          // the step's Create failed on a full disk
  bool is_creating_segment_ = false;  // creating a segment, not just editing the manifest
  std::optional<Instant> retry_at_;
  std::vector<std::byte> header_bytes_;
  std::vector<std::byte> manifest_bytes_;
  std::vector<FileId> stale_files_to_remove_;
  u64 headroom_ = 0;
  std::vector<FileId> pinned_file_ids_;  // pinned files, sorted
  bool pin_delays_removal_ = false;
  bool has_pending_removals_ = false;
  bool created_with_headroom_ = false;  // oversized to test for free space; must be recreated
  std::vector<Removal> removals_;       // unlinked segments that are still in the manifest
  std::vector<u64> in_flight_unlinks_;  // in-flight unlinks, whose failure is harmless
  SNOWFLK_STATE(step_, manifest_, next_segment_, header_, is_creating_segment_, spare_segment_,
                fallback_segment_bytes_, base_index_, missing_meta_, awaited_disk_operation_,
                lacks_space_, retry_at_, header_bytes_, manifest_bytes_, stale_files_to_remove_,
                headroom_, created_with_headroom_, pinned_file_ids_, pin_delays_removal_,
                has_pending_removals_, removals_, in_flight_unlinks_);
};

}  // namespace snowflk::bitcask
