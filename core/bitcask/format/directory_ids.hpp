// The ids of the members' directories, as this directory knows them.
//
// A directory draws a random id when it is made. If a disk is lost, the new directory has another
// id, and the members notice that the node has lost its votes and its log.
// core/node/membership/member_directories.hpp says what follows from it.
//
// Each generation goes into both files, one after the other, so one of them may be lost.
//
//   ids.N = envelope "FIDS" |             4096 bytes, zeros at the end
//     16  generation u64     1, 2, 3 …
//     24  cluster u64
//     32  node u32
//     36  flags u32          1: the cluster has begun | 2: the directory was made without an id
//                            | 4: it had a log before it got its id | 8: its state must be rebuilt
//                            | 16: an extension follows
//     40  count u32          of founders, at most 9
//     44  doubt u32          0, or the keys at which its state came into doubt: the middle of a
//                            range of positions, whose length is twice the lowest bit that is set
//     48  lost_votes u64     the directory replaces one that may have voted up to this term
//     56  as_of u64          the last entry that has replaced or changed members, or was restored
//     64  id[count] u64      by founder, ascending; 0: not known yet. With `founders`: only its own
//
//   extension =              since minor 5, if one of its fields is set
//         as_of_term u64     of that entry; 0: the members have never changed
//         restored u64       the last entry of the backup; configurations up to there are void
//         promise i64        the longest promise not to vote that it may have given, in nanoseconds
//         founders bytes     a u32 each, ascending; only if the node joins or members have changed
//         members bytes      known*, ascending, at most 18; empty if they have never changed
//   known = member u32 | id u64 | is_first bool    is_first: the member has joined with it
//   id    = 63 bits, odd. That of a restored directory is even, and its bits from 32 on are a hash
//           of the end of the backup's log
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
inline constexpr std::size_t kIdsMax = 9;
inline constexpr std::size_t kKnownDirectoriesMax = 2 * kIdsMax;

struct KnownDirectory {
  static constexpr std::string_view kName = "known_directory";
  NodeId member;
  u64 id = 0;             // 0: not known yet
  bool is_first = false;  // The member has joined with it, so it replaces none.
  SNOWFLK_FIELDS(KnownDirectory, member, id, is_first);
  friend bool operator==(const KnownDirectory&, const KnownDirectory&) = default;
};

void encode_known(const std::vector<KnownDirectory>& known, std::vector<std::byte>& out);
/// Nothing unless `bytes` are whole rows, ascending, and not too many.
std::optional<std::vector<KnownDirectory>> decode_known(Bytes bytes);

struct DirectoryIds {
  u64 generation = 0;  // 1, 2, 3 …
  Identity identity;
  /// The members have agreed on these ids, so the node may take part.
  bool begun = false;
  /// The directory was made by a version that knew no ids.
  bool early = false;
  /// The directory got this id when it already had a term and a log, which may be older than those
  /// that the node has had.
  bool reused = false;
  /// The node's state differs from that of the majority, and must be rebuilt.
  bool differs = false;
  /// The keys at which the state came into doubt (core/node/audit/comparison.hpp); 0: no doubt.
  u32 doubt = 0;
  /// The directory replaces one that may have voted in terms up to this one. 0: it replaces none.
  Term lost_votes;
  LogIndex as_of;  // of the last entry that has replaced or changed members
  /// By member, ascending; 0: not known yet. With `founders`, only this directory's id.
  std::vector<u64> ids;

  // Versions before format 2 cannot read a file in which one of the rest is set.
  /// The members at index 0, if the node joins or the members have changed.
  std::vector<NodeId> founders{};
  /// The members as of that entry, ascending; empty: they have never changed.
  std::vector<KnownDirectory> members{};
  Term as_of_term{};  // only with `members`
  /// The last entry of the backup from which the cluster was restored. Configurations up to there
  /// are void.
  LogIndex restored{};
  Duration promise{};  // the longest time for which the node may have promised not to vote
  SNOWFLK_STATE(generation, identity, begun, early, reused, differs, doubt, lost_votes, as_of, ids,
                founders, members, as_of_term, restored, promise);
  friend bool operator==(const DirectoryIds&, const DirectoryIds&) = default;
};

/// REQUIRES: file.size() == kIdsFileBytes; 1 to kIdsMax ids.
void encode_ids(const DirectoryIds& ids, MutableBytes file);
/// The newest valid generation. `files`: the contents of both files, one after the other; any bytes
/// are allowed.
std::optional<DirectoryIds> decode_ids(Bytes files);

/// The id of the directory that holds `ids`; 0 if they do not fit `founders`, the members that its
/// manifest names.
u64 own_id(const DirectoryIds& ids, const std::vector<NodeId>& founders);

/// The id of a new directory. It is not 0, and an i64 holds it.
u64 directory_id(u64 entropy);
/// The same for a restored directory. The id contains bits of `backup`, a hash of the log.
u64 restored_id(u64 entropy, u64 backup);
/// Whether both are ids of restored directories, and show different hashes.
bool are_of_different_backups(u64 one, u64 other);

/// The ids of a cluster that has begun, for simulated clusters: that of a member follows from its
/// number.
DirectoryIds agreed_ids(Identity self, const std::vector<NodeId>& members);

/// Writes one generation at a time. Owns its bytes meanwhile.
class IdsWriter {
 public:
  /// `files`: those of the directory. `contents`: as for decode_ids.
  void open(std::span<const FoundFile> files, Bytes contents);
  /// Whether the ids that open() has found are durable in both files. The first call writes them
  /// again: perhaps only one file holds them, or only a cache.
  bool confirm(Output out);

  [[nodiscard]] bool busy() const { return last_operation_ != 0; }
  /// Writes `ids` into both files. REQUIRES: confirm() has returned true; !busy().
  void write(const DirectoryIds& ids, Output out);
  /// The background lane is done up to `up_to`. True if that has made the ids of write() durable.
  bool on_done(u64 up_to, Output out);
  /// Whether operation `sequence` of the background lane was issued here.
  [[nodiscard]] bool owns(u64 sequence) const {
    return busy() && first_operation_ <= sequence && sequence <= last_operation_;
  }

 private:
  void write_both(Output out);

  std::vector<std::byte> bytes_;
  bool unconfirmed_ = false;  // bytes_ were only read
  u64 source_ = 0;            // the file that they were read from; it is written last
  unsigned whole_ = 0;        // the files that exist with their size, as bits
  unsigned faulty_ = 0;       // those that open() found damaged, short or missing
  u64 first_operation_ = 0;
  u64 last_operation_ = 0;  // 0: nothing is being written
  SNOWFLK_STATE(bytes_, unconfirmed_, source_, whole_, faulty_, first_operation_, last_operation_);
};

}  // namespace snowflk::bitcask
