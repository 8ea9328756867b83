// How a leader finds members whose data are not what they should be. Bodies as in frame.hpp.
#pragma once

#include <string_view>
#include <tuple>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::wire {

/// Asks for a hash of the state after an entry (core/node/audit/comparison.hpp).
struct Compare {
  static constexpr std::string_view kName = "compare";
  static constexpr u8 kFrameKind = 25;
  static constexpr u16 kSince = 5;
  LogIndex index{};
  /// The keys whose values count (core/node/audit/state_hash.hpp). The upper half is a prefix of
  /// their hash, and the lowest 6 bits are its length, at most 32.
  u64 slice = 0;
  SNOWFLK_FIELDS(Compare, index, slice);
  [[nodiscard]] constexpr bool is_possible() const { return index.value > 0; }
};

struct CompareReply {
  static constexpr std::string_view kName = "compare_reply";
  static constexpr u8 kFrameKind = 26;
  static constexpr u16 kSince = 5;
  LogIndex index{};  // these two: as asked
  u64 slice = 0;
  u64 hash = 0;  // 0: the sender could not compute it
  SNOWFLK_FIELDS(CompareReply, index, slice, hash);
  [[nodiscard]] constexpr bool is_possible() const { return index.value > 0; }
};

/// All answers that the leader has got.
struct Compared {
  static constexpr std::string_view kName = "compared";
  static constexpr u8 kFrameKind = 27;
  static constexpr u16 kSince = 5;
  LogIndex index{};
  u64 slice = 0;
  Bytes hashes{};         // a u64 for each member, ascending; 0: none
  LogIndex configured{};  // the entry that lists these members; 0: they are those at index 0
  SNOWFLK_FIELDS(Compared, index, slice, hashes, configured);
  [[nodiscard]] constexpr bool is_possible() const {
    return index.value > 0 && !hashes.empty() && hashes.size() % sizeof(u64) == 0;
  }
};

/// The last entry that the receiver has acknowledged to the leader of `term`. The leader sends it
/// when a refusal suggests that the receiver has lost that entry
/// (core/node/membership/member_directories.hpp). A receiver that lacks it, and is in no later
/// term, runs on an older copy of its directory.
struct Acknowledged {
  static constexpr std::string_view kName = "acknowledged";
  static constexpr u8 kFrameKind = 28;
  static constexpr u16 kSince = 5;
  Term term{};
  LogIndex index{};
  Term entry_term{};
  SNOWFLK_FIELDS(Acknowledged, term, index, entry_term);
  [[nodiscard]] constexpr bool is_possible() const {
    return index.value > 0 && entry_term.value > 0 && entry_term <= term;
  }
};

}  // namespace snowflk::wire
