// The mapping from members to data directory ids, and its announcement to peers (see
// member_directories.hpp).
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/directory_ids.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

/// The directory id of each member, as of one committed entry.
struct DirectoryTable {
  LogIndex as_of{};   // index of the last membership change or directory replacement
  Term as_of_term{};  // that entry's term, or 0 if the membership has never changed
  std::vector<bitcask::KnownDirectory> known_directories{};  // sorted by node id

  /// Builds the table for a cluster that still has its initial members. `ids` holds one u64 per
  /// member. Returns nullopt if its size does not match.
  static std::optional<DirectoryTable> of(LogIndex as_of,
                                          const std::vector<NodeId>& initial_members, Bytes ids);
  /// Overwrites `ids` with one u64 per member.
  void encode_directory_ids(std::vector<std::byte>& ids) const;

  [[nodiscard]] bool has_membership_changed() const { return as_of_term != Term{}; }
  /// Returns null if `member` is not listed.
  [[nodiscard]] const bitcask::KnownDirectory* find(NodeId member) const;
  /// Returns the directory id of `member`, or 0 if unknown.
  [[nodiscard]] u64 id_of(NodeId member) const;
  SNOWFLK_STATE(as_of, as_of_term, known_directories);
  friend bool operator==(const DirectoryTable&, const DirectoryTable&) = default;
};

/// A peer's announcement of directory ids on the current connection, decoded from
/// `wire::Directories`.
struct PeerHandshake {
  NodeId from{};
  Term term{};
  u64 own = 0;           // the sender's directory id
  bool begun = false;    // the cluster has admitted the sender's directory
  bool early = false;    // the sender's directory was created before directories had ids
  bool damaged = false;  // the sender is out of service until repaired
  LogIndex restored{};   // last log index of the backup that the sender was restored from, or 0
  DirectoryTable table{};
  SNOWFLK_STATE(from, term, own, begun, early, damaged, restored, table);

  /// Returns nullopt if the message is malformed.
  static std::optional<PeerHandshake> of(NodeId from, const wire::Directories& peer_message);
};

}  // namespace snowflk::node
