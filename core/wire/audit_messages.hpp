// Messages with which a leader detects diverged or rolled-back replicas. See frame.hpp for framing.
#pragma once

#include <string_view>
#include <tuple>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::wire {

/// Requests a hash of the receiver's state at log index `index` (core/node/audit/comparison.hpp).
struct CompareRequest {
  static constexpr std::string_view kName = "compare";
  static constexpr u8 kFrameKind = 25;
  LogIndex index{};
  /// The key range whose values are hashed (core/node/audit/state_hash.hpp). The upper 32 bits are
  /// a key hash prefix, and the lowest 6 bits are its length, at most 32.
  u64 slice = 0;
  SNOWFLK_FIELDS(CompareRequest, index, slice);
  [[nodiscard]] constexpr bool is_possible() const { return index.value > 0; }
};

struct CompareReply {
  static constexpr std::string_view kName = "compare_reply";
  static constexpr u8 kFrameKind = 26;
  LogIndex index{};  // echoed from the request, as is `slice`
  u64 slice = 0;
  u64 hash = 0;  // 0: the sender could not compute it
  SNOWFLK_FIELDS(CompareReply, index, slice, hash);
  [[nodiscard]] constexpr bool is_possible() const { return index.value > 0; }
};

/// The state hashes that the leader has collected from the members.
struct ComparisonResult {
  static constexpr std::string_view kName = "compared";
  static constexpr u8 kFrameKind = 27;
  LogIndex index{};
  u64 slice = 0;
  Bytes hashes{};         // one u64 per member, in id order; 0 if missing
  LogIndex configured{};  // index of the configuration with these members; 0: the initial one
  SNOWFLK_FIELDS(ComparisonResult, index, slice, hashes, configured);
  [[nodiscard]] constexpr bool is_possible() const {
    return index.value > 0 && !hashes.empty() && hashes.size() % sizeof(u64) == 0;
  }
};

/// The last entry that the receiver acknowledged to the leader of `term`. Sent when a rejected
/// AppendEntries suggests that the receiver has lost it
/// (core/node/membership/member_directories.hpp). A receiver that lacks the entry and is not in a
/// later term is running on a stale copy of its data directory.
struct LastAcknowledged {
  static constexpr std::string_view kName = "acknowledged";
  static constexpr u8 kFrameKind = 28;
  Term term{};
  LogIndex index{};
  Term entry_term{};
  SNOWFLK_FIELDS(LastAcknowledged, term, index, entry_term);
  [[nodiscard]] constexpr bool is_possible() const {
    return index.value > 0 && entry_term.value > 0 && entry_term <= term;
  }
};

/// Answers the handshake of a node from another cluster with the same id. The younger of the two
/// clusters was bootstrapped by mistake (core/node/membership/second_history.hpp).
struct OtherHistory {
  static constexpr std::string_view kName = "other_history";
  static constexpr u8 kFrameKind = 42;
  static constexpr u16 kMinProtocolVersion = 7;
  u64 directory = 0;    // the receiver's directory id, from its handshake
  WallTime created_at;  // when the sender's directory was created; 0: before release 0.5
  SNOWFLK_FIELDS(OtherHistory, directory, created_at);
  [[nodiscard]] constexpr bool is_possible() const { return directory != 0; }
};

}  // namespace snowflk::wire
