// The members with their directories, and what a peer says of them (member_directories.hpp).
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/directory_ids.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

/// The members and their directories after one committed entry.
struct DirectoryTable {
  LogIndex as_of{};   // the last entry that has replaced or changed members
  Term as_of_term{};  // of that entry; 0: the members have never changed
  std::vector<bitcask::KnownDirectory> rows{};  // ascending

  /// The table of `founders` that have never changed. `ids`: a u64 for each. Nothing if their
  /// numbers differ.
  static std::optional<DirectoryTable> of(LogIndex as_of, const std::vector<NodeId>& founders,
                                          Bytes ids);
  /// Replaces `ids` by that form.
  void encode_ids(std::vector<std::byte>& ids) const;

  [[nodiscard]] bool has_changed() const { return as_of_term != Term{}; }
  /// Null: `member` is none.
  [[nodiscard]] const bitcask::KnownDirectory* find(NodeId member) const;
  /// 0: not known.
  [[nodiscard]] u64 id_of(NodeId member) const;
  SNOWFLK_STATE(as_of, as_of_term, rows);
  friend bool operator==(const DirectoryTable&, const DirectoryTable&) = default;
};

/// What a node has said on the present connection, in either kind of frame.
struct Introduced {
  NodeId from{};
  Term term{};
  u64 own = 0;
  bool begun = false;
  bool early = false;
  bool damaged = false;
  LogIndex restored{};
  DirectoryTable table{};
  SNOWFLK_STATE(from, term, own, begun, early, damaged, restored, table);

  /// Nothing if the frame makes no sense.
  static std::optional<Introduced> of(NodeId from, const wire::Directories& said);
  static std::optional<Introduced> of(NodeId from, const wire::Introduction& said,
                                      const std::vector<NodeId>& founders);
};

}  // namespace snowflk::node
