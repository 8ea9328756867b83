// The files ids.0 and ids.1, which record the id of each member's data directory.
//
// A data directory gets a random id when it is created. A node that loses its disk comes back with
// a different id, so its peers can tell that it has forgotten its votes and its log. See
// core/node/membership/member_directories.hpp for how they react.
//
// Each generation is written to both files in turn, so losing one file is tolerated. Below,
// "founders" are the initial members of the cluster.
//
//   ids.N = envelope "FIDS" |             4096 bytes, zeros at the end
//     16  generation u64     1, 2, 3 …
//     24  cluster u64
//     32  node u32
//     36  flags u32          1: bootstrap is complete | 2: the directory was created without an id
//                            | 4: it had a log before it got its id | 8: its state must be rebuilt
//                            | 16: an extension follows
//     40  count u32          of founders, at most 9
//     44  doubt u32          0, or the midpoint of the key hash range in which replicas are
//                            suspected to differ; its length is twice the lowest set bit
//     48  lost_votes_up_to_term u64
//                            the directory replaces one that may have voted up to this term
//     56  as_of u64          index of the last membership change, replacement or restore
//     64  id[count] u64      in founder order; 0: unknown. Only this node's if `founders` is set
//
//   extension =              since protocol version 5, if one of its fields is set
//         as_of_term u64     term of entry `as_of`; 0: the membership has never changed
//         restored u64       last index of the backup; configurations up to it are ignored
//         promise i64        the longest leader lease that the node may have granted, in ns
//         founders bytes     a u32 each, ascending; only if the node joins or members have changed
//         members bytes      known*, ascending, at most 18; empty if they have never changed
//   known = member u32 | id u64 | is_first bool    is_first: not a replacement directory
//   id    = 63 bits. Odd, unless the directory was restored from a backup: then it is even, and
//           bits 32 to 62 are a hash of the end of the backup's log
//
// The second sector may hold another structure, which releases before 0.5 ignore and erase:
//
//   age = envelope "FAGE" |
//     16  created_ms i64     the wall clock time at which the directory was created
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kIdsFiles = 2;
inline constexpr u64 kIdsFileBytes = kBlockBytes;
inline constexpr std::size_t kDirectoryIdsMax = 9;
inline constexpr std::size_t kKnownDirectoriesMax = 2 * kDirectoryIdsMax;

struct KnownDirectory {
  static constexpr std::string_view kName = "known_directory";
  NodeId member;
  u64 id = 0;             // the member's data directory id; 0 if not known yet
  bool is_first = false;  // The member joined with this directory; it is not a replacement.
  SNOWFLK_FIELDS(KnownDirectory, member, id, is_first);
  friend bool operator==(const KnownDirectory&, const KnownDirectory&) = default;
};

void encode_known_directories(const std::vector<KnownDirectory>& directories,
                              std::vector<std::byte>& out);
/// Returns nullopt if a row is incomplete, the rows are not ascending, or there are too many.
std::optional<std::vector<KnownDirectory>> decode_known_directories(Bytes bytes);

struct DirectoryIds {
  u64 generation = 0;  // incremented by each update, from 1
  Identity identity;
  /// Bootstrap is complete: the members have agreed on these ids, so the node may participate.
  bool begun = false;
  /// The directory was created by a release that predates directory ids.
  bool early = false;
  /// The directory already held a term and a log when it got this id. They may be stale, as in an
  /// old copy of the directory.
  bool had_log_before_id = false;
  /// The node's state has diverged from the majority's, and must be rebuilt.
  bool state_has_diverged = false;
  /// The key range of a suspected divergence (core/node/audit/comparison.hpp); 0 if none.
  u32 suspect_slice_midpoint = 0;
  /// This directory replaces a lost one that may have voted up to this term; 0 if not a
  /// replacement.
  Term lost_votes_up_to_term;
  LogIndex as_of;  // index of the last membership change or directory replacement
  /// Directory ids in member order; 0 if unknown. Only this node's id if `founders` is set.
  std::vector<u64> ids;

  // Releases before format version 2 cannot read a file in which any field below is set.
  /// The initial members. Set only if this node joined later or the membership has changed.
  std::vector<NodeId> founders{};
  /// The members at index `as_of`, ascending. Empty if the membership has never changed.
  std::vector<KnownDirectory> members{};
  Term as_of_term{};  // term of entry `as_of`; set only with `members`
  /// The last index of the backup that the cluster was restored from. Configuration entries up to
  /// this index are ignored.
  LogIndex restored{};
  Duration promise{};  // longest leader lease (promise not to vote) this node may have granted

  /// When the directory was created; 0 if by a restore, or by a release before 0.5.
  WallTime created_at{};
  SNOWFLK_STATE(generation, identity, begun, early, had_log_before_id, state_has_diverged,
                suspect_slice_midpoint, lost_votes_up_to_term, as_of, ids, founders, members,
                as_of_term, restored, promise, created_at);
  friend bool operator==(const DirectoryIds&, const DirectoryIds&) = default;
};

/// REQUIRES: file.size() == kIdsFileBytes; 1 to kDirectoryIdsMax ids.
void encode_directory_ids(const DirectoryIds& ids, MutableBytes file);
/// Returns the newest valid generation. `files` is the untrusted contents of both files,
/// concatenated.
std::optional<DirectoryIds> decode_directory_ids(Bytes files);

/// Returns this directory's own id, or 0 if `ids` does not match `founders`, the initial members
/// listed in the manifest.
u64 own_directory_id(const DirectoryIds& ids, const std::vector<NodeId>& founders);

/// Generates the id of a new directory. It is nonzero and fits in an i64.
u64 directory_id(u64 entropy);
/// Generates the id of a restored directory. It embeds bits of `backup`, a hash of the log.
u64 make_restored_directory_id(u64 entropy, u64 backup);
/// Whether the two ids belong to directories that were restored from different backups.
bool from_different_backups(u64 first_id, u64 second_id);

/// For the simulator: returns the ids of an already bootstrapped cluster, derived from the node
/// ids.
DirectoryIds bootstrapped_ids(Identity self, const std::vector<NodeId>& members);

/// Writes the ids files, one generation at a time. Owns the buffer of the write in flight.
class DirectoryIdsWriter {
 public:
  /// `files` is the directory listing; `contents` is as for decode_directory_ids().
  void open(std::span<const FoundFile> files, Bytes contents);
  /// Returns true once the ids found by open() are durable in both files. The first call rewrites
  /// them, because they may be in only one file or only in the page cache.
  bool confirm(Output out);

  [[nodiscard]] bool busy() const { return last_operation_ != 0; }
  /// Writes `ids` into both files. REQUIRES: confirm() has returned true; !busy().
  void write(const DirectoryIds& ids, Output out);
  /// Handles background disk completions through `up_to`. Returns true if write() is now durable.
  bool on_done(u64 up_to, Output out);
  /// Whether this object issued the background disk operation `sequence`.
  [[nodiscard]] bool owns(u64 sequence) const {
    return busy() && first_operation_ <= sequence && sequence <= last_operation_;
  }

 private:
  void write_both_files(Output out);

  std::vector<std::byte> bytes_;
  bool durability_unconfirmed_ = false;  // `bytes_` was read at startup and may not be durable
  u64 source_file_number_ = 0;           // the file that `bytes_` came from; it is overwritten last
  unsigned full_size_files_mask_ = 0;    // bitmask of the files that exist with the right size
  unsigned faulty_files_mask_ = 0;       // bitmask of the files found corrupt, short or missing
  u64 first_operation_ = 0;
  u64 last_operation_ = 0;  // last disk operation of the write in flight; 0 if none
  SNOWFLK_STATE(bytes_, durability_unconfirmed_, source_file_number_, full_size_files_mask_,
                faulty_files_mask_, first_operation_, last_operation_);
};

}  // namespace snowflk::bitcask
