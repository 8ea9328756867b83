// Measures how long a follower has been stalled for lack of disk space.
#pragma once

#include <algorithm>
#include <utility>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

class OutOfSpaceTimer {
 public:
  /// The follower's progress.
  struct CatchUpProgress {
    LogIndex last;  // last log index
    u64 part = 0;   // next snapshot chunk
    SNOWFLK_STATE(last, part);
    friend bool operator==(const CatchUpProgress&, const CatchUpProgress&) = default;
  };

  /// Called when the leader reports that this node, which is out of space, is behind. Returns how
  /// long the node has been stuck at `position`. The timer restarts if the previous report is older
  /// than `gap`, because this one may then be stale.
  Duration stall_duration(Instant now, const CatchUpProgress& position, Duration gap) {
    if (out_of_space_since_ == kNever || position != position_ || now - last_notice_at_ > gap) {
      out_of_space_since_ = now;
    }
    position_ = position;
    last_notice_at_ = now;
    return now - out_of_space_since_;
  }
  /// Resets the timer, because the node is freeing space by other means.
  void end() { out_of_space_since_ = kNever; }
  /// Whether to restart the transfer for a snapshot of size `bytes`. Returns true only if that is
  /// smaller than every size tried before.
  bool should_restart_transfer(u64 bytes) {
    return bytes < std::exchange(smallest_size_tried_, std::min(smallest_size_tried_, bytes));
  }

 private:
  CatchUpProgress position_;
  Instant out_of_space_since_ = kNever;
  Instant last_notice_at_;
  u64 smallest_size_tried_ = UINT64_MAX;
  SNOWFLK_STATE(position_, out_of_space_since_, last_notice_at_, smallest_size_tried_);
};

}  // namespace snowflk::node
