// Recovery: read handling, the metadata and the manifest. See recovery_log.cpp for the segments.
#include "core/bitcask/recovery/recovery.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"
#include "core/bitcask/io/data_drop.hpp"

namespace snowflk::bitcask {
namespace {

std::string identity_text(const Identity& identity) {
  return "node " + std::to_string(identity.node.value) + " of cluster " +
         std::to_string(identity.cluster.value);
}

std::string members_text(const std::vector<NodeId>& members) {
  std::string text = members.size() == 1 ? "member" : "members";
  for (const NodeId member : members) text += " " + std::to_string(member.value);
  return text;
}

}  // namespace

void Recovery::start(const StoreOptions& options, std::span<const FoundFile> files, Output out) {
  SNOWFLK_ASSERT(step_ == RecoveryStep::idle);
  options_ = options;
  files_.assign(files.begin(), files.end());
  std::ranges::sort(files_, {}, &FoundFile::file);
  next_segment_ = options.first_free_file_number;
  for (const FoundFile& found : files_) {
    if (!uses_shared_file_numbers(found.file.kind) || found.file.number >= kMergedBit) continue;
    next_segment_ = std::max(next_segment_, found.file.number + 1);
  }
  for (auto& file : slots_.slots) file.fill(std::unexpected(HeaderError::blank));
  step_ = RecoveryStep::meta;
  read_next_meta_file(out);
  make_progress(out);
}

std::optional<u64> Recovery::listed_file_size(FileId file) const {
  const auto listed_file = std::ranges::lower_bound(files_, file, {}, &FoundFile::file);
  if (listed_file == files_.end() || listed_file->file != file) return std::nullopt;
  return listed_file->size;
}

void Recovery::fail(std::string message, bool disk) {
  step_ = RecoveryStep::failed;
  reason_ = std::move(message);
  disk_failed_ = disk;
}

void Recovery::report_corruption(const Corruption& corruption, Output out) {
  step_ = RecoveryStep::refused;
  reason_ = corruption_message(corruption);
  detected_corruption_ = corruption;
  if (corruption.rule == rules::kDataDropped) return;
  out.events.emplace_back(
      CorruptionFound{.segment = corruption.file.number, .offset = corruption.offset});
}

void Recovery::report_corruption(FileId file, std::string_view rule, std::string what, Output out) {
  report_corruption(Corruption{.file = file, .offset = 0, .rule = rule, .what = std::move(what)},
                    out);
}

// ---- Reading ---------------------------------------------------------------------------------

void Recovery::read(FileId file, u64 offset, u64 end, Output out) {
  buffer_.clear();
  read_ = DiskRead{.id = {}, .file = file, .offset = offset, .length = 0};
  read_end_ = end;
  failed_read_attempts_ = 0;
  is_reading_slots_separately_ = false;
  unreadable_slots_ = 0;
  file_ended_ = offset == end;
  if (!file_ended_) issue_read(out);
}

// Iterates instead of recursing from file to file, because many files may be empty.
void Recovery::make_progress(Output out) {
  while (file_ended_) {
    file_ended_ = false;
    on_end_of_file(out);
  }
}

void Recovery::issue_read(Output out) {
  const u64 end = is_reading_slots_separately_ ? end_of_slot() : read_end_;
  read_.length = static_cast<u32>(std::min<u64>(kReadBytesMax, end - read_.offset));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  reading_ = true;
}

void Recovery::on_read(std::expected<Bytes, DiskError> bytes, Output out) {
  SNOWFLK_ASSERT(reading_);
  reading_ = false;
  if (!bytes || bytes->empty()) {
    // A read error, or a file that is shorter than it was listed, does not mean that the log ends
    // there. The read is tried again; if that fails, the node stops.
    failed_read_attempts_ += 1;
    if (failed_read_attempts_ < kReadTriesMax) return issue_read(out);
    if (!bytes && step_ == RecoveryStep::meta) return skip_unreadable_slot(out);
    return fail(file_name(read_.file) + " cannot be read at offset " +
                    std::to_string(read_.offset) + " (tried " +
                    std::to_string(failed_read_attempts_) + " times)",
                true);
  }
  const Bytes bytes_read = bytes->first(std::min<std::size_t>(bytes->size(), read_.length));
  failed_read_attempts_ = 0;
  read_.offset += bytes_read.size();
  consume_bytes(bytes_read, out);
  if (step_ == RecoveryStep::refused || step_ == RecoveryStep::failed) return;
  file_ended_ = bytes_read.empty() || read_.offset == read_end_;  // empty: unexpected end of file
  if (!file_ended_) return issue_read(out);
  make_progress(out);
}

// ---- Metadata --------------------------------------------------------------------------------

u64 Recovery::end_of_slot() const {
  return std::min(read_end_, (read_.offset / kMetaSlotBytes + 1) * kMetaSlotBytes);
}

// Handles a persistent metadata read error by retrying slot by slot. An unreadable slot is treated
// as corrupt, which the mirrored file can make up for.
void Recovery::skip_unreadable_slot(Output out) {
  failed_read_attempts_ = 0;
  if (!is_reading_slots_separately_) {
    is_reading_slots_separately_ = true;
    return issue_read(out);
  }
  unreadable_slots_ |= 1U << (read_.offset / kMetaSlotBytes);
  read_.offset = end_of_slot();
  buffer_.resize(read_.offset);
  file_ended_ = read_.offset == read_end_;
  if (!file_ended_) return issue_read(out);
  make_progress(out);
}

void Recovery::finish_meta_file(u64 file) {
  read_meta_file(buffer_, file, slots_, options_.meta_format);
  for (u64 slot = 0; slot < 2; ++slot) {
    if ((unreadable_slots_ >> slot & 1U) == 0) continue;
    slots_.slots[file][slot] = std::unexpected(HeaderError::damaged);
    meta_unreadable_ = true;
  }
}

void Recovery::read_next_meta_file(Output out) {
  for (; current_file_index_ < kMetaFiles; ++current_file_index_) {
    const FileId file{FileKind::meta, current_file_index_};
    const auto size = listed_file_size(file);
    if (size && *size > 0) return read(file, 0, std::min(*size, kMetaBytes), out);
  }
  on_metadata_read(out);
}

void Recovery::record_bad_meta_files(const MetaChoice& choice) {
  const bool is_new = choice.kind == MetaChoice::Kind::blank;
  for (u64 file = 0; file < kMetaFiles; ++file) {
    const auto& slots = slots_.slots[file];
    const bool has_full_size = listed_file_size({FileKind::meta, file}) == kMetaBytes;
    if (!slots[0] && !slots[1] && !(is_new && has_full_size)) missing_meta_ |= 1U << file;
    if (!is_new && !is_usable_without_mirror(slots_, file, choice.meta.generation)) {
      faulty_meta_files_mask_ |= 1U << file;
    }
  }
}

// Returns 0 if a file is missing: it will be recreated, and the other file has already proven that
// no later generation exists.
unsigned Recovery::meta_files_with_unreadable_slot() const {
  if (!meta_unreadable_ || missing_meta_ != 0) return 0;
  unsigned files = 0;
  for (u64 file = 0; file < kMetaFiles; ++file) {
    const auto& next = slots_.slots[file][(meta_.generation + 1) % 2];
    if (!next && next.error() == HeaderError::damaged) files |= 1U << file;
  }
  return files;
}

void Recovery::fail_stale_metadata() {
  fail(
      "the newest metadata may be lost in both files, and this node's last vote with it, so it "
      "must not start under its old identity",
      meta_unreadable_);
}

void Recovery::on_metadata_read(Output out) {
  const MetaChoice choice = choose_meta(slots_);
  record_bad_meta_files(choice);
  SNOWFLK_MAYBE(choice.proven);
  SNOWFLK_MAYBE(missing_meta_ != 0);
  switch (choice.kind) {
    case MetaChoice::Kind::newer:
      return fail("the directory was written by a newer version of this program");
    case MetaChoice::Kind::damaged:
      return fail(
          "neither copy of the metadata can be read: this node's votes are lost, so it must not "
          "start under its old identity",
          meta_unreadable_);
    case MetaChoice::Kind::conflict:
      return fail("meta.0 and meta.1 hold different contents for metadata generation " +
                  std::to_string(choice.meta.generation));
    case MetaChoice::Kind::blank: return start_without_metadata(out);
    case MetaChoice::Kind::found: break;
  }
  if (!choice.proven) return fail_stale_metadata();
  meta_ = choice.meta;
  const Identity own_identity{.cluster = options_.cluster, .node = options_.node};
  if (meta_.identity != own_identity) {
    return fail("the directory belongs to " + identity_text(meta_.identity) + ", but this is " +
                identity_text(own_identity));
  }
  step_ = RecoveryStep::manifest;
  read_manifest(out);
}

// There is no metadata: the directory is new, or bootstrap crashed before the node sent anything.
// All segments must then be empty, because a batch would show that the node has participated
// before.
void Recovery::start_without_metadata(Output out) {
  if (!options_.bootstrap) {
    return fail(files_.empty() ? "the directory is empty, and the node was not told to bootstrap"
                               : "the directory has no metadata, and the node was not told to "
                                 "bootstrap");
  }
  meta_ = Meta{};
  meta_.identity = {.cluster = options_.cluster, .node = options_.node};
  manifest_.members = options_.members;
  on_manifest_read(out);
}

// ---- The manifest ------------------------------------------------------------------------------

void Recovery::read_manifest(Output out) {
  const FileId file{FileKind::manifest, meta_.manifest};
  const auto size = listed_file_size(file);
  const auto is_newer_manifest = [&](const FoundFile& other) {
    return other.file.kind == file.kind && other.file.number > file.number;
  };
  // A newer manifest suggests that the only remaining metadata file is stale. Fail instead of
  // repairing, because a repair would keep the stale term and vote.
  if (!size && missing_meta_ != 0 && std::ranges::any_of(files_, is_newer_manifest)) {
    return fail_stale_metadata();
  }
  if (!size && found(kDroppedManifest)) return report_corruption(dropped_data_report(), out);
  if (!size) {
    return report_corruption(file, rules::kManifestLost, "the metadata names it, but it is missing",
                             out);
  }
  if (*size > kManifestBytesMax) {
    return report_corruption(file, rules::kManifestLost, "it is longer than a manifest can be",
                             out);
  }
  read(file, 0, *size, out);
}

void Recovery::on_manifest_read(Output out) {
  for (const FoundFile& found : files_) {
    if (found.file.kind != FileKind::segment) continue;
    const bool listed =
        std::ranges::any_of(manifest_.segments, [&](const ManifestSegment& listed_segment) {
          return listed_segment.segment == found.file.number;
        });
    if (!listed) unlisted_segments_.push_back(found.file.number);
  }
  for (ManifestSegment& listed_segment : manifest_.segments) {
    next_segment_ = std::max(next_segment_, listed_segment.segment + 1);
    listed_segment.bytes =
        listed_file_size({FileKind::segment, listed_segment.segment}).value_or(0);
  }
  if (const auto missing = find_missing_file()) {
    const auto& listed = missing->kind == FileKind::merged ? manifest_.merged : manifest_.hints;
    const u64 bytes = std::ranges::find(listed, missing->number, &ManifestFile::number)->bytes;
    const std::string what = found(*missing) ? "the manifest lists it with another size, " +
                                                   std::to_string(bytes) + " bytes"
                                             : "the manifest lists it, but it is missing";
    return report_corruption(*missing, rules::kSegmentMissing, what, out);
  }
  read_log_end(out);
}

void Recovery::read_log_end(Output out) {
  const auto size = listed_file_size(kLogEndFile);
  if (!size) return begin_segments(out);
  step_ = RecoveryStep::log_end;
  read(kLogEndFile, 0, std::min(*size, kLogEndBytes), out);
}

void Recovery::begin_segments(Output out) {
  step_ = RecoveryStep::segments;
  current_file_index_ = 0;
  read_next_segment(out);
}

/// Returns a snapshot file that is missing or has the wrong size, if there is one.
std::optional<FileId> Recovery::find_missing_file() const {
  for (const ManifestFile& file : manifest_.merged) {
    const FileId id{FileKind::merged, file.number};
    if (listed_file_size(id) != file.bytes) return id;
  }
  for (const ManifestFile& file : manifest_.hints) {
    const FileId id{FileKind::hint, file.number};
    const FileId copy{FileKind::hint_copy, file.number};
    if (listed_file_size(id) != file.bytes && listed_file_size(copy) != file.bytes) return id;
  }
  return std::nullopt;
}

// ---- Processing completed reads ----------------------------------------------------------------

void Recovery::consume_bytes(Bytes bytes, Output out) {
  const bool buffers_whole_file = step_ == RecoveryStep::meta || step_ == RecoveryStep::manifest ||
                                  step_ == RecoveryStep::log_end || step_ == RecoveryStep::tail ||
                                  step_ == RecoveryStep::pending ||
                                  (step_ == RecoveryStep::segments && !scanning_);
  if (buffers_whole_file) {
    buffer_.insert(buffer_.end(), bytes.begin(), bytes.end());
  } else if (step_ == RecoveryStep::segments) {
    scanner_.feed(bytes, scans_.back());
  } else if (!all_zero(bytes)) {
    SNOWFLK_ASSERT(step_ == RecoveryStep::unlisted);
    if (meta_.generation == 0) {
      return fail(
          "there is a log but no metadata: this node's votes are lost, so it must not start under "
          "its old identity");
    }
    report_corruption(read_.file, rules::kUnlistedSegmentHasData,
                      "no manifest lists it, but it is not empty", out);
  }
}

void Recovery::on_end_of_file(Output out) {
  const FileId file = read_.file;
  switch (step_) {
    case RecoveryStep::meta:
      finish_meta_file(file.number);
      current_file_index_ += 1;
      return read_next_meta_file(out);
    case RecoveryStep::manifest: {
      auto manifest = decode_manifest(buffer_);
      if (!manifest && manifest.error() == HeaderError::newer) {
        return fail(file_name(file) + " was written by a newer version of this program");
      }
      if (!manifest || manifest_crc(buffer_) != meta_.manifest_crc ||
          manifest->generation != meta_.manifest || manifest->identity != meta_.identity) {
        return report_corruption(file, rules::kManifestLost,
                                 "it is not the manifest that the metadata names", out);
      }
      manifest_ = std::move(*manifest);
      if (!options_.members.empty() && options_.members != manifest_.members) {
        return fail("the directory was created for a cluster with the " +
                    members_text(manifest_.members) + ", but this one has the " +
                    members_text(options_.members) +
                    ": their majorities need not overlap, and what was acknowledged could be lost");
      }
      return on_manifest_read(out);
    }
    case RecoveryStep::log_end:
      log_end_ = decode_log_end(buffer_, options_.directory);
      return begin_segments(out);
    case RecoveryStep::segments:
      if (!scanning_ && !begin_segment(out)) return;
      if (read_.offset < scans_.back().header.bytes && read_end_ < scans_.back().header.bytes) {
        return read(file, kSegmentHeaderBytes, scans_.back().header.bytes, out);
      }
      scanner_.finish(scans_.back());
      scanning_ = false;
      current_file_index_ += 1;
      return read_next_segment(out);
    case RecoveryStep::unlisted: current_file_index_ += 1; return read_next_unlisted_segment(out);
    case RecoveryStep::tail: return verify_tail_payloads(out);
    case RecoveryStep::pending: return append_pending_entries();
    case RecoveryStep::idle:
    case RecoveryStep::done:
    case RecoveryStep::refused:
    case RecoveryStep::failed: return;
  }
}

}  // namespace snowflk::bitcask
