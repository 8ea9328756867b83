// Quorum arithmetic and vote counting.
#pragma once

#include <algorithm>
#include <array>
#include <span>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::raft {

/// The most voters a cluster may have. Votes fit in a bit mask, match indexes on the stack.
inline constexpr std::size_t kVotersMax = 9;
/// Limit on all members, including learners and outgoing voters. Allows replacing all voters at
/// once.
inline constexpr std::size_t kMembersMax = 2 * kVotersMax;

/// The smallest size at which any two sets of voters share a member.
constexpr std::size_t majority(std::size_t voters) { return voters / 2 + 1; }

/// The highest value that a majority of `values` is at or above. REQUIRES: 1 to kVotersMax values.
template <class T>
constexpr T reached_by_majority(std::span<const T> values) {
  SNOWFLK_ASSERT(!values.empty());
  SNOWFLK_ASSERT(values.size() <= kVotersMax);
  // Insertion sort, because std::sort triggers a g++ 14 warning in its code for longer ranges.
  std::array<T, kVotersMax> sorted{};
  for (std::size_t count = 0; count < values.size(); ++count) {
    std::size_t at = count;
    for (; at > 0 && values[count] < sorted[at - 1]; --at) sorted[at] = sorted[at - 1];
    sorted[at] = values[count];
  }
  // The smallest value within the top majority.
  return sorted[values.size() - majority(values.size())];
}

static_assert(majority(1) == 1);
static_assert(majority(2) == 2);
static_assert(majority(3) == 2);
static_assert(majority(4) == 3);
static_assert(reached_by_majority<LogIndex>(std::array{LogIndex{4}, LogIndex{9}, LogIndex{2}}) ==
              LogIndex{4});
static_assert(reached_by_majority<LogIndex>(std::array{LogIndex{4}, LogIndex{9}, LogIndex{2},
                                                       LogIndex{7}}) == LogIndex{4});

/// The voters that granted their vote. A voter that grants it twice counts once.
class VoteSet {
 public:
  /// `position` is the voter's index in the configuration.
  constexpr void add(std::size_t position) {
    SNOWFLK_ASSERT(position < kMembersMax);
    granted_ |= 1U << position;
  }
  [[nodiscard]] constexpr std::size_t count() const {
    return static_cast<std::size_t>(__builtin_popcount(granted_));
  }
  [[nodiscard]] constexpr bool contains(std::size_t position) const {
    return (granted_ >> position & 1U) != 0;
  }
  constexpr void clear() { granted_ = 0; }

 private:
  u32 granted_ = 0;
  SNOWFLK_STATE(granted_);
};

}  // namespace snowflk::raft
