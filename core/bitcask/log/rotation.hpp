// Makes the next segment before it is needed. The file is created, its header is synced, a durable
// manifest lists it, and the metadata names that manifest; only then may a batch go into it. Also
// makes other changes of the manifest, one at a time.
//
// Each step waits until the one before it is done. All steps use the background lane, except for
// the metadata. When the disk is full, it tries again later. Until then, batches go into the
// current segment as long as they fit.
#pragma once

#include <optional>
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
  writing_segment,  // header, sync, directory
  creating_manifest,
  writing_manifest,   // bytes, sync
  renaming_manifest,  // rename, directory
  naming_manifest,    // the metadata's generation
};

class Rotation {
 public:
  static constexpr Duration kRetry = milliseconds(100);

  /// Starts from the current manifest (generation 0: none). `next_segment`: the first unused id.
  void start(Manifest&& manifest, u64 next_segment);

  /// Begins to make a segment. `missing_meta`: metadata files to make first, as bits.
  /// REQUIRES: can_make().
  void make(const SegmentHeader& header, u64 base_index, unsigned missing_meta, Output out);
  /// Falls back to a segment of `bytes` if the disk has no room for the one that make() has begun.
  void settle_for(u64 bytes) { least_bytes_ = bytes; }
  /// Metadata files to make before the next edit, as bits.
  void set_missing_meta(unsigned missing) { missing_meta_ = missing; }
  /// A segment is made only if the disk has so many bytes more.
  void set_headroom(u64 bytes) { headroom_ = bytes; }
  /// Whether nothing is under way, and no segment is ready.
  [[nodiscard]] bool can_make() const { return step_ == RotationStep::idle && !ready(); }
  /// Whether a segment may be used.
  [[nodiscard]] bool ready() const { return spare_.has_value(); }
  /// Hands over the segment that is ready. REQUIRES: ready().
  SegmentHeader take();

  /// The current manifest, or the next one while it is made.
  [[nodiscard]] const Manifest& manifest() const { return manifest_; }

  /// Begins to write the manifest that change(manifest) makes of the current one. Doomed
  /// segments and stale files are removed when it has taken effect. REQUIRES: can_edit().
  template <class Change>
  void edit(Change&& change, Output out) {
    SNOWFLK_ASSERT(can_edit());
    change(manifest_);
    making_ = false;
    if (missing_meta_ != 0) return begin(RotationStep::creating_meta, out);
    write_next_manifest(out);
  }
  /// An edit may make room. So a segment that waits for room gives way to it, and is made later.
  [[nodiscard]] bool can_edit() const {
    return step_ == RotationStep::idle || (step_ == RotationStep::creating_segment && lacks_space_);
  }

  [[nodiscard]] RotationStep step() const { return step_; }
  /// A number for a new segment, merged file or hint. It is used up.
  u64 take_number() { return next_segment_++; }
  [[nodiscard]] u64 next_segment() const { return next_segment_; }

  /// The background lane is done up to `up_to`.
  void on_done(u64 up_to, MetaWriter& meta, Output out);
  /// A generation of metadata has become durable.
  void on_meta_durable(const MetaWriter& meta, Output out);
  /// True if the error is handled here: a full disk, or a removal that does not matter. False: the
  /// store fails.
  bool on_refused(u64 sequence, DiskError error, Output out);
  /// Tries again when it is time.
  void flush(Instant now, Output out);
  [[nodiscard]] Instant deadline() const;
  [[nodiscard]] bool lacks_space() const { return lacks_space_; }
  /// There may be room: the next flush() tries again.
  void retry() {
    if (lacks_space_) retry_at_ = Instant{0};
  }

  /// `segment` holds nothing that counts: the next manifest marks it as doomed, and then it is
  /// removed.
  void doom(u64 segment);
  /// `file` is not listed anywhere: it is removed once the next manifest takes effect.
  void add_stale(FileId file);
  /// `file` was never listed: it is removed as soon as nothing else is under way.
  void discard(FileId file) {
    add_stale(file);
    removes_later_ = true;
  }
  /// None of `files` is removed before the next call. They are ascending.
  void hold(std::vector<FileId> files) {
    removes_later_ = removes_later_ || withholds_;
    withholds_ = false;
    held_ = std::move(files);
  }
  /// Whether a file is there only because it is held.
  [[nodiscard]] bool withholds() const { return withholds_; }
  /// Drops rows of doomed segments whose file is gone, as `gone(segment)` says.
  template <class Gone>
  void forget_doomed(Gone&& gone) {
    std::erase_if(manifest_.segments,
                  [&](const ManifestSegment& row) { return row.doomed && gone(row.segment); });
  }

 private:
  struct Removal {
    u64 segment = 0;
    u64 unlinked_by = 0;
    u64 synced_by = 0;  // the operation that makes it durable; 0: none was issued
    bool durable = false;
    SNOWFLK_STATE(segment, unlinked_by, synced_by, durable);
  };

  void begin(RotationStep step, Output out);
  void create_next(Output out);
  void write_segment(Output out);
  void list_segment();
  void write_next_manifest(Output out);
  void write_manifest(Output out);
  void rename_manifest(Output out);
  void remove_files(Output out);
  u64 issue(const DiskAction& action, Output out);

  RotationStep step_ = RotationStep::idle;
  unsigned missing_meta_ = 0;
  Manifest manifest_;  // the current one, or the next one while it is made
  u64 next_segment_ = 1;
  SegmentHeader header_;  // of the segment that is made
  std::optional<SegmentHeader> spare_;
  u64 least_bytes_ = 0;
  u64 base_index_ = 0;
  u64 waits_for_ = 0;         // the last operation of this step
  bool lacks_space_ = false;  // the step's Create was refused
  bool making_ = false;       // a segment is made; else the manifest alone changes
  std::optional<Instant> retry_at_;
  std::vector<std::byte> header_bytes_;
  std::vector<std::byte> manifest_bytes_;
  std::vector<FileId> stale_;
  u64 headroom_ = 0;
  std::vector<FileId> held_;
  bool withholds_ = false;
  bool removes_later_ = false;     // files wait for their removal
  bool oversized_ = false;         // the new segment was created with the headroom
  std::vector<Removal> removals_;  // of doomed segments that are still listed
  std::vector<u64> ignorable_;     // removals: it does not matter whether they succeed
  SNOWFLK_STATE(step_, manifest_, next_segment_, header_, making_, spare_, least_bytes_,
                base_index_, missing_meta_, waits_for_, lacks_space_, retry_at_, header_bytes_,
                manifest_bytes_, stale_, headroom_, oversized_, held_, withholds_, removes_later_,
                removals_, ignorable_);
};

}  // namespace snowflk::bitcask
