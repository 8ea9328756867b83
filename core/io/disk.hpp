// The sans-IO disk interface. The core emits operations and reads as values. The driver (simulator
// or server) executes them and reports their completion.
//
// The core identifies a file by kind and number. Only file_name() and parse_file_name() convert
// between that and the name on disk.
//
//   directory = meta.0 meta.1                    metadata, mirrored
//             | MANIFEST.<generation>            the metadata points to the current one
//             | seg-<id, 16 hex digits>.log      the log
//             | hint-<id>.idx                    snapshots: the location of each key's value
//             | keys-<id>.dat                    a copy of that hint
//             | merged-<id>.dat                  records that were copied out of old segments
//             | MANIFEST.new.<generation>        not renamed yet; removed at startup
//             | MANIFEST.0                       marks that the data was dropped to free space
//             | ids.0 ids.1                      the ids of the members' directories
//             | LOG_END                          a batch that is known to be durable
//             | PENDING.<incarnation>            an embedded store's writes that are in no batch
//             yet | RESERVE.<bytes>                  reserved space; empty while the disk is full
//             | RESERVE.0                        created and removed to probe for free space
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::bitcask {

enum class FileKind : u8 {
  meta = 0,
  manifest = 1,
  segment = 2,
  manifest_new = 3,
  ids = 4,
  merged = 5,     // output of a merge
  hint = 6,       // maps keys to value locations
  reserve = 7,    // ballast, emptied when the disk is full
  hint_copy = 8,  // mirror of the hint file with the same number
  log_end = 9,    // records how far the log is durable
  pending = 10,   // entries that are in no batch yet
};
SNOWFLK_NAMES(FileKind, meta, manifest, segment, manifest_new, ids, merged, hint, reserve,
              hint_copy, log_end, pending);

/// meta.0 and meta.1; MANIFEST.<generation>; seg-<id:016x>.log; ids.0 and ids.1;
/// merged-<id:016x>.dat; hint-<id:016x>.idx; keys-<id:016x>.dat; RESERVE.<bytes>; LOG_END;
/// PENDING.<incarnation>.
struct FileId {
  static constexpr std::string_view kName = "file";
  FileKind kind = FileKind::meta;
  u64 number = 0;
  SNOWFLK_FIELDS(FileId, kind, number);
  friend constexpr auto operator<=>(FileId, FileId) = default;
};

/// Whether files of this kind take their numbers from the shared, never reused sequence.
constexpr bool uses_shared_file_numbers(FileKind kind) {
  return kind == FileKind::segment || kind == FileKind::merged || kind == FileKind::hint ||
         kind == FileKind::hint_copy;
}

/// The name of `file` in its directory.
std::string file_name(FileId file);
/// The inverse of file_name(). Returns nullopt for a name that the store does not use.
std::optional<FileId> parse_file_name(std::string_view name);

/// A file that the driver found at start, and its length in bytes.
struct FoundFile {
  FileId file;
  u64 size = 0;
  SNOWFLK_STATE(file, size);
};

/// Whether `file` is among `files`, with this size.
bool has_file(std::span<const FoundFile> files, FileId file, u64 size);

/// A lane is a FIFO queue of disk operations. Lanes are not ordered relative to each other, so the
/// core enforces a dependency across lanes by waiting for the completion.
enum class Lane : u8 { log = 0, background = 1 };
inline constexpr unsigned kLaneCount = 2;
SNOWFLK_NAMES(Lane, log, background);

/// Creates a file of `size` zero bytes, with its space reserved. It replaces a file of the same
/// name.
struct Create {
  static constexpr std::string_view kName = "create";
  FileId file;
  u64 size = 0;
  SNOWFLK_FIELDS(Create, file, size);
};
/// `bytes` stays valid until the operation completes.
struct Write {
  static constexpr std::string_view kName = "write";
  FileId file;
  u64 offset = 0;
  Bytes bytes;
  SNOWFLK_FIELDS(Write, file, offset, bytes);
};
/// Makes the data of `file` durable (fdatasync). Its name becomes durable with SyncDirectory.
struct Sync {
  static constexpr std::string_view kName = "sync";
  FileId file;
  /// A write that states that the file is durable. It is executed before the completion is
  /// reported, unless the sync or a write to the file has failed. It is not synced, and it may fail
  /// or find no file without a report.
  std::optional<Write> receipt{};
  SNOWFLK_FIELDS(Sync, file);
};
/// Makes all earlier creations, renames and removals durable.
struct SyncDirectory {
  static constexpr std::string_view kName = "sync_directory";
  static constexpr auto fields() { return field_list(); }
};
struct Rename {
  static constexpr std::string_view kName = "rename";
  FileId from;
  FileId to;
  SNOWFLK_FIELDS(Rename, from, to);
};
struct Unlink {
  static constexpr std::string_view kName = "unlink";
  FileId file;
  SNOWFLK_FIELDS(Unlink, file);
};

using DiskAction = std::variant<Create, Write, Sync, SyncDirectory, Rename, Unlink>;

/// A queued disk operation. `sequence` numbers the operations of each lane from 1 after each start.
struct DiskOp {
  Lane lane = Lane::log;
  u64 sequence = 0;
  DiskAction action;
};

/// Identifies a read. Unique until the node restarts.
struct DiskReadId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(DiskReadId, DiskReadId) = default;
};

/// Reads bypass the write queues. A read sees all writes that had completed when it was issued.
struct DiskRead {
  static constexpr std::string_view kName = "disk_read";
  DiskReadId id;
  FileId file;
  u64 offset = 0;
  u32 length = 0;
  SNOWFLK_FIELDS(DiskRead, id, file, offset, length);
};

enum class DiskError : u8 { no_space = 1, io = 2 };
SNOWFLK_NAMES(DiskError, no_space, io);

/// Collects the disk operations and reads of one step, and assigns their sequence numbers and ids.
/// The node clears and reuses it.
class DiskRequests {
 public:
  /// Queues `action` and returns its sequence number within `lane`.
  u64 issue(Lane lane, const DiskAction& action) {
    u64& last_sequence = issued_[static_cast<unsigned>(lane)];
    last_sequence += 1;
    operations_.push_back(DiskOp{.lane = lane, .sequence = last_sequence, .action = action});
    return last_sequence;
  }
  DiskReadId read(FileId file, u64 offset, u32 length) {
    last_read_.value += 1;
    reads_.push_back(DiskRead{.id = last_read_, .file = file, .offset = offset, .length = length});
    return last_read_;
  }
  [[nodiscard]] u64 issued(Lane lane) const { return issued_[static_cast<unsigned>(lane)]; }
  [[nodiscard]] const std::vector<DiskOp>& operations() const { return operations_; }
  [[nodiscard]] const std::vector<DiskRead>& reads() const { return reads_; }
  void clear() {
    operations_.clear();
    reads_.clear();
  }

 private:
  std::vector<DiskOp> operations_;
  std::vector<DiskRead> reads_;
  u64 issued_[kLaneCount] = {};
  DiskReadId last_read_;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(operations_, reads_), issued_, last_read_);
};

}  // namespace snowflk::bitcask
