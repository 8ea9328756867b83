// For how long a follower has been without room for what its leader sends.
#pragma once

#include <algorithm>
#include <utility>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

/// A copyable value.
class Shortage {
 public:
  /// How far the follower has come.
  struct Position {
    LogIndex last;  // of its log
    u64 part = 0;   // of a snapshot
    SNOWFLK_STATE(last, part);
    friend bool operator==(const Position&, const Position&) = default;
  };

  /// Called when a message of the leader finds the node without room. Returns how long it has been
  /// stuck at `position`. A silence longer than `gap` restarts the clock: the message may be stale.
  Duration lasts(Instant now, const Position& position, Duration gap) {
    if (since_ == kNever || position != position_ || now - seen_at_ > gap) since_ = now;
    position_ = position;
    seen_at_ = now;
    return now - since_;
  }
  /// The node is making room by other means.
  void end() { since_ = kNever; }
  /// Whether to restart the install for a snapshot of `bytes`: only if it is the smallest so far.
  bool tries(u64 bytes) { return bytes < std::exchange(tried_, std::min(tried_, bytes)); }

 private:
  Position position_;
  Instant since_ = kNever;
  Instant seen_at_;
  u64 tried_ = UINT64_MAX;
  SNOWFLK_STATE(position_, since_, seen_at_, tried_);
};

}  // namespace snowflk::node
