#include "real/admin/directory_copy.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "core/base/hash.hpp"
#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/format/merged_file.hpp"
#include "core/kv/service.hpp"
#include "real/admin/backup_marker.hpp"
#include "real/admin/log_replay.hpp"
#include "real/admin/restore_epoch.hpp"
#include "real/admin/snapshot_report.hpp"
#include "real/disk/file_table.hpp"
#include "real/disk/small_file.hpp"
#include "real/disk/type_file.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

u64 next_file_number(const bitcask::Manifest& manifest, const DataDirectory& directory) {
  u64 number = 0;
  for (const bitcask::FileId file : listed_files(manifest, directory)) {
    number = std::max(number, file.number + 1);
  }
  return number;
}

/// Distinguishes logs of equal length. Hashes the last entry, whose timestamp is unique to its
/// cluster, or the snapshot that includes that entry.
u64 log_fingerprint(bitcask::Recovery& recovery, DataDirectory& directory) {
  const bitcask::ReconstructedLog& log = recovery.log();
  if (!log.entries.empty()) {
    const WallTime time =
        log.tail.empty() ? log.entry_locations.back().time : log.tail.back().row.time;
    const u32 crc = log.tail.empty() ? log.entry_locations.back().crc : log.tail.back().row.crc;
    return mix64(mix64(log.entries.back().term.value ^ u64{crc} << 32) ^
                 static_cast<u64>(time.value));
  }
  if (recovery.manifest().hints.empty()) return 0;
  const bitcask::ManifestFile& last = recovery.manifest().hints.back();
  u64 hash = 0;
  for (const auto kind : {bitcask::FileKind::hint, bitcask::FileKind::hint_copy}) {
    directory.read_range({kind, last.number}, 0, last.bytes, [&](u64, Bytes bytes) {
      hash = hash64(bytes, hash);
      return true;
    });
  }
  return hash;
}

/// Builds a LOG_END record for the last batch that is not a sync marker. The directory id is left
/// 0.
std::optional<bitcask::LogEndRecord> last_batch_of(const bitcask::Recovery& recovery) {
  const bitcask::LogAnalysis& log_analysis = recovery.analysis();
  for (auto retained = log_analysis.retained.rbegin(); retained != log_analysis.retained.rend();
       ++retained) {
    const bitcask::ClassifiedRegion& classified = log_analysis.regions[*retained];
    const bitcask::SegmentScan& scan = recovery.scans()[classified.segment];
    const bitcask::SegmentRegion& region = scan.regions[classified.region];
    if ((region.header.flags & bitcask::kSyncMarkerFlag) != 0) continue;
    return bitcask::LogEndRecord{.batch = {scan.header.incarnation, classified.sequence},
                                 .segment = scan.header.segment,
                                 .offset = region.offset,
                                 .seed = bitcask::segment_seed(scan.header)};
  }
  return std::nullopt;
}

class Copier {
 public:
  Copier(CopySource& source, const Directory& destination,
         const std::optional<RestoreTarget>& restore)
      : source_(source), destination_(destination), files_(destination), restore_(restore) {}

  /// The backup marker is written first and removed last, so that no node starts on a partial copy.
  AdminResult<CopyStats> run() {
    const Fd marker{
        ::openat(destination_.fd(), kBackupMarkerFile, O_WRONLY | O_CREAT | O_CLOEXEC, 0600)};
    if (!marker.open()) fail(system_failure(std::string{"make "} + kBackupMarkerFile).text);
    const std::string type = read_type(source_.directory.path());
    const auto type_written = type.empty() ? Result<void>{} : write_type(destination_, type);
    if (!type_written) fail(type_written.error().text);
    copy_protection();
    perform(bitcask::SyncDirectory{});
    find_log_end();
    for (const bitcask::FileId file : listed_files(source_.manifest, source_.directory)) copy(file);
    if (!source_.pending.empty()) write_file({bitcask::FileKind::pending, 0}, source_.pending);
    write_source_metadata();
    write_log_end(source_.log_end, 0);  // verify() fails if the source has lost the end of its log.
    verify(may_mark_corrupt());
    write_log_end({{last_batch_}}, 0);
    if (stats_.last_index < source_.required_index) {
      record_source_error(AdminError::io,
                          "the log lacks entries that its node has confirmed; retry");
    }
    if (!error_) carry_backup_end();
    if (restore_ && !error_) finish_restore();
    // A restore reads its default member list, and any divergence, from the ids files.
    if (!restore_ && source_.ids &&
        (!source_.ids->members.empty() || source_.may_have_diverged())) {
      write_ids(*source_.ids, source_.manifest.members);
    }
    if (error_) return std::unexpected{*error_};
    return stats_;
  }

 private:
  void fail(const std::string& what) {
    if (!error_) error_ = {AdminError::io, destination_.path() + ": " + what};
  }
  void record_source_error(AdminError::Kind kind, const std::string& what) {
    if (!error_) error_ = source_.directory.failure();
    if (!error_) error_ = {kind, source_.directory.path() + ": " + what};
  }
  bool perform(const bitcask::DiskAction& action) {
    if (error_) return false;
    if (const auto failure = files_.perform(action)) error_ = {AdminError::io, failure->text};
    return !error_;
  }
  void write_file(bitcask::FileId file, Bytes bytes) {
    perform(bitcask::Create{.file = file, .size = bytes.size()});
    perform(bitcask::Write{.file = file, .offset = 0, .bytes = bytes});
    perform(bitcask::Sync{.file = file});
  }

  void carry_backup_end() {
    if (const auto whole = check_backup_end(source_.directory.path(), stats_.last_index); !whole) {
      error_ = whole.error();
    } else if (!source_.pending.empty()) {
      const auto recorded = record_backup_end(destination_, stats_.last_index);
      if (!recorded) fail(recorded.error().text);
    }
  }

  /// The restored cluster then refuses to start with less protection than its source had.
  void copy_protection() {
    const auto text = read_small_file_if_exists(source_.directory.path() + "/" + kProtectionFile);
    if (!text) return fail(text.error().text);
    if (text->empty()) return;
    if (auto copied = replace_small_file(destination_, kProtectionFile, *text); !copied) {
      fail(copied.error().text);
    }
  }

  std::optional<bitcask::SegmentHeader> header_of(bitcask::FileId file) {
    const auto bytes = source_.directory.read(file, 0, bitcask::kSegmentHeaderBytes);
    const auto decoded = bitcask::decode_segment_header(bytes.value_or(Bytes{}));
    return decoded ? std::optional{decoded->header} : std::nullopt;
  }

  /// Finds the last complete batch of a log that may still be growing. The bytes up to its end are
  /// immutable. A backup does not grow, so a restore copies and verifies all of it.
  void find_log_end() {
    if (restore_) return;
    const auto& rows = source_.manifest.segments;
    for (auto row = rows.rbegin();
         row != rows.rend() && row->incarnation == rows.back().incarnation; ++row) {
      const bitcask::FileId file{bitcask::FileKind::segment, row->segment};
      const auto header = header_of(file);
      if (!header) return;
      bitcask::SegmentScanner scanner{*header};
      bitcask::SegmentScan scan;
      const bool read = source_.directory.read_range(file, bitcask::kSegmentHeaderBytes,
                                                     header->bytes, [&](u64, Bytes bytes) {
                                                       scanner.feed(bytes, scan);
                                                       return true;
                                                     });
      if (!read) return;
      u64& end = segment_ends_[file] = bitcask::kSegmentHeaderBytes;
      for (const bitcask::SegmentRegion& region : scan.regions) {
        if (region.head == bitcask::BatchHeaderState::both) end = region.offset + region.bytes;
      }
      if (end != bitcask::kSegmentHeaderBytes) return;
    }
  }

  void copy(bitcask::FileId file) {
    const u64 size = source_.directory.size_of(file).value_or(0);
    const u64 end = segment_ends_.contains(file) ? segment_ends_[file] : size;
    if (!perform(bitcask::Create{.file = file, .size = size})) return;
    const bool read = source_.directory.read_range(file, 0, end, [&](u64 offset, Bytes bytes) {
      return all_zero(bytes) ||
             perform(bitcask::Write{.file = file, .offset = offset, .bytes = bytes});
    });
    if (!read) record_source_error(AdminError::io, "cannot read " + file_name(file));
    if (restore_) rewrite_header(file);
    perform(bitcask::Sync{.file = file});
    files_.forget(bitcask::Unlink{.file = file});  // only closes the descriptor
    stats_.files += 1;
    stats_.bytes += size;
  }

  void rewrite_header(bitcask::FileId file) {
    std::vector<std::byte> bytes;
    if (file.kind == bitcask::FileKind::merged) {
      bitcask::encode_merged_header({.identity = restore_->identity, .number = file.number}, bytes);
    } else if (const auto header =
                   file.kind == bitcask::FileKind::segment ? header_of(file) : std::nullopt) {
      bytes.resize(bitcask::kSegmentHeaderBytes);
      bitcask::encode_segment_header(with_owner(*header, restore_->identity), bytes);
    }
    perform(bitcask::Write{.file = file, .offset = 0, .bytes = bytes});
  }

  /// A restored directory is a cluster of one until its log has been applied.
  void write_source_metadata() {
    bitcask::Manifest manifest = source_.manifest;
    bitcask::Meta meta = source_.meta;
    if (restore_) {
      manifest.identity = meta.identity = restore_->identity;
      manifest.members = {restore_->identity.node};
      meta.has_ids = true;
    }
    write_metadata(manifest, meta);
  }

  void write_metadata(const bitcask::Manifest& manifest, bitcask::Meta meta) {
    std::vector<std::byte> bytes;
    bitcask::encode_manifest(manifest, bytes);
    write_file({bitcask::FileKind::manifest, manifest.generation}, bytes);
    perform(bitcask::SyncDirectory{});
    meta.manifest_crc = bitcask::manifest_crc(bytes);
    meta.generation = 1;  // Metadata generation 1 is valid without an older slot.
    bytes.assign(bitcask::kMetaBytes, std::byte{0});
    bitcask::encode_meta(meta, MutableBytes{bytes}.subspan(bitcask::meta_slot_offset(1)));
    for (u64 number = 0; number < bitcask::kMetaFiles; ++number) {
      write_file({bitcask::FileKind::meta, number}, bytes);
    }
    perform(bitcask::SyncDirectory{});
  }

  /// `directory` is the copy's directory id, or 0 if it has none yet.
  void write_log_end(const bitcask::LogEndSlots& records, u64 directory) {
    std::vector<std::byte> bytes(bitcask::kLogEndBytes);
    MutableBytes remaining_bytes = bytes;
    for (std::optional<bitcask::LogEndRecord> record : records.slots) {
      if (!record) continue;
      record->directory = directory;
      bitcask::encode_log_end(*record, remaining_bytes.first(bitcask::kLogEndSlotBytes));
      remaining_bytes = remaining_bytes.subspan(bitcask::kLogEndSlotBytes);
    }
    write_file(bitcask::kLogEndFile, bytes);
    perform(bitcask::SyncDirectory{});
  }

  /// Whether corrupt values may be marked as lost: only in a cluster of one. Otherwise another
  /// member may have the value, and members that are restored one by one could end up different.
  [[nodiscard]] bool may_mark_corrupt() const {
    const std::vector<NodeId> members = restore_ ? restore_->members : source_.members();
    return members.size() == 1 && source_.meta.format >= bitcask::kSmallLengthsFormat;
  }

  /// Adds a hint file that marks the keys whose values are corrupt in the source.
  void mark_corrupt_values() {
    bitcask::Manifest& manifest = source_.manifest;
    const SnapshotReport found = check_snapshot(manifest, source_.directory, RecordFilter::corrupt);
    if (found.corrupt_keys.empty()) return;
    const u64 number = next_file_number(manifest, source_.directory);
    bitcask::HintEncoder encoder{number};
    std::vector<std::byte> bytes;
    for (const std::string& key : found.corrupt_keys) {
      encoder.row(as_bytes(key), bitcask::kCorruptValueLocation.pack(), bytes);
    }
    encoder.finish(bytes);
    append_hint(number, bytes, manifest);
    write_source_metadata();
  }

  void append_hint(u64 number, std::vector<std::byte>& bytes, bitcask::Manifest& manifest) {
    bytes.resize(align_up(bytes.size(), bitcask::kBlockBytes));
    write_file({bitcask::FileKind::hint, number}, bytes);
    manifest.hints.push_back({.number = number, .bytes = bytes.size()});
    stats_.files += 1;
    stats_.bytes += bytes.size();
  }

  /// Verifies the copy by running recovery on it and reading all live records. With `mark_corrupt`,
  /// marks corrupt values as lost and then verifies again.
  void verify(bool mark_corrupt) {
    if (error_) return;
    auto copied_directory = DataDirectory::open(destination_.path());
    if (!copied_directory) {
      error_ = copied_directory.error();
      return;
    }
    bitcask::Recovery recovery = copied_directory->recover();
    const SnapshotReport snapshot =
        check_snapshot(recovery.manifest(), *copied_directory, RecordFilter::corrupt);
    error_ = copied_directory->failure();
    if (mark_corrupt && !error_ && recovery.reason().empty() && !snapshot.corrupt_keys.empty()) {
      mark_corrupt_values();
      return verify(false);
    }
    for (const std::string& message :
         {recovery.reason(), snapshot.hint_error, snapshot.record_error}) {
      if (!message.empty()) record_source_error(AdminError::corruption, message);
    }
    stats_.last_index = recovery.log().last_index();
    last_batch_ = last_batch_of(recovery);
    if (restore_) fingerprint_ = log_fingerprint(recovery, *copied_directory);
    stats_.corrupt_values = snapshot.known_lost_keys.size();
  }

  bool write_ids(const bitcask::DirectoryIds& ids, const std::vector<NodeId>& initial_members) {
    std::vector<std::byte> bytes(bitcask::kIdsFileBytes);
    bitcask::encode_directory_ids(ids, bytes);
    for (u64 number = 0; number < bitcask::kIdsFiles; ++number) {
      write_file({bitcask::FileKind::ids, number}, bytes);
    }
    write_log_end({{last_batch_}}, bitcask::own_directory_id(ids, initial_members));
    return perform(bitcask::SyncDirectory{});
  }

  /// Gives the directory a new id. The node will ignore what the log up to `last` says about the
  /// old cluster's members and directories.
  bool write_restored_ids(const std::vector<NodeId>& members, LogIndex last) {
    bitcask::DirectoryIds ids;
    ids.generation = 1;
    ids.identity = restore_->identity;
    ids.begun = members.size() == 1;
    ids.as_of = ids.restored = last;
    for (const NodeId member : members) {
      const bool is_self = member == ids.identity.node;
      ids.ids.push_back(is_self ? bitcask::make_restored_directory_id(entropy(), fingerprint_) : 0);
    }
    return write_ids(ids, members);
  }

  void remove_unlisted_files(const bitcask::Manifest& manifest, const DataDirectory& directory) {
    std::vector<bitcask::FileId> kept = listed_files(manifest, directory);
    kept.push_back({bitcask::FileKind::manifest, manifest.generation});
    const auto found = destination_.files();
    if (!found) return fail(found.error().text);
    for (const bitcask::FoundFile& it : *found) {
      if (std::ranges::find(kept, it.file) == kept.end()) perform(bitcask::Unlink{.file = it.file});
    }
  }

  /// Replaces the log with a snapshot in a later epoch, as if the node had installed one.
  AdminResult<void> move_to_later_epoch() {
    const auto term = replay_log(destination_, files_, restore_->identity, *restore_->type);
    if (!term) return std::unexpected{term.error()};
    auto replayed = CopySource::open(destination_.path(), kv::service_of(restore_->type).type());
    if (!replayed) return std::unexpected{replayed.error()};
    bitcask::Manifest& manifest = replayed->manifest;
    const auto start = restored_start_index(manifest.snapshot, source_.meta.identity.cluster,
                                            restore_->identity.cluster);
    if (!start) return std::unexpected{start.error()};
    const auto state = renumbered_snapshot_state(replayed->directory, manifest, *start);
    if (!state) return std::unexpected{state.error()};
    // Programs of different versions append different numbers of entries.
    fingerprint_ = mix64(fingerprint_) ^ manifest.snapshot.value;

    remove_unlisted_files(manifest, replayed->directory);
    const u64 number = next_file_number(manifest, replayed->directory);
    std::vector<std::byte> bytes;
    bitcask::HintEncoder{number}.state(*state, bytes);
    append_hint(number, bytes, manifest);
    for (bitcask::ManifestSegment& row : manifest.segments) row.compacted = true;
    manifest.members = restore_->members;
    manifest.snapshot = *start;
    manifest.start = {.last_index = *start};
    manifest.witnessed = {};
    replayed->meta.term = *term;
    write_metadata(manifest, replayed->meta);
    last_batch_.reset();
    write_restored_ids(restore_->members, *start);
    return {};
  }

  /// Turns the copy into a data directory of the new cluster, and removes the backup marker.
  void finish_restore() {
    if (!write_restored_ids({restore_->identity.node}, stats_.last_index)) return;
    if (const auto moved = move_to_later_epoch(); !moved) error_ = moved.error();
    if (error_) return;
    if (::unlinkat(destination_.fd(), kBackupMarkerFile, 0) != 0) {
      fail(system_failure(std::string{"remove "} + kBackupMarkerFile).text);
    }
    perform(bitcask::SyncDirectory{});
  }

  CopySource& source_;
  const Directory& destination_;
  FileTable files_;
  const std::optional<RestoreTarget>& restore_;
  std::map<bitcask::FileId, u64> segment_ends_;  // end offsets of segments that may still grow
  CopyStats stats_;
  std::optional<bitcask::LogEndRecord> last_batch_;
  u64 fingerprint_ = 0;
  std::optional<AdminError> error_;  // the first error
};

/// The files are private in any case, so it does no harm if only the owner of `destination` could
/// change its mode.
void restrict_permissions(const Directory& destination, const std::string& source) {
  struct stat from{};
  struct stat to{};
  if (::stat(source.c_str(), &from) != 0 || ::fstat(destination.fd(), &to) != 0) return;
  const mode_t excess = ~from.st_mode & (S_IRWXG | S_IRWXO);
  ::fchmod(destination.fd(), to.st_mode & ~excess);
}

/// The entries of `path`, except lost+found and the empty files that a node leaves behind.
std::vector<std::filesystem::path> contents_of(const std::string& path) {
  std::vector<std::filesystem::path> contents;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator{path, error}) {
    const auto name = entry.path().filename();
    if (name == "LOCK" || name == kBackupSocketFile || name == "lost+found") continue;
    contents.push_back(entry.path());
  }
  return contents;
}

}  // namespace

AdminResult<CopyStats> copy_directory(CopySource& source, const std::string& destination,
                                      const std::optional<RestoreTarget>& restore) {
  const AdminError not_empty_error{
      AdminError::bad_argument,
      destination + ": the destination is not empty; name a new directory"};
  if (destination.empty()) {
    return admin_error(AdminError::bad_argument, "no destination given; name a new directory");
  }
  if (!contents_of(destination).empty()) return std::unexpected{not_empty_error};
  const auto directory = Directory::open(destination, true);
  if (!directory) return admin_error(AdminError::io, directory.error().text);
  if (!contents_of(destination).empty()) {
    return std::unexpected{not_empty_error};  // It was filled before we took the lock.
  }
  restrict_permissions(*directory, source.directory.path());
  auto stats = Copier{source, *directory, restore}.run();
  if (stats) return stats;
  std::error_code error;
  for (const auto& file : contents_of(destination)) std::filesystem::remove(file, error);
  return stats;
}

}  // namespace snowflk::real
