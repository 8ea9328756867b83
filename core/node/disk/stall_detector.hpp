// Detects a stalled disk by measuring how long pending work has made no progress.
//
// Reads and writes are tracked separately, because a cache may serve reads while writes hang.
#pragma once

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

class StallDetector {
 public:
  /// `has_pending` is true if the disk has pending work. `completed_count` is a counter that
  /// changes on progress.
  void observe(Instant now, bool has_pending, u64 completed_count) {
    if (!has_pending) {
      since_ = kNever;
    } else if (since_ == kNever || completed_count != ended_) {
      since_ = now;
    }
    ended_ = completed_count;
  }
  [[nodiscard]] bool is_stalled_for(Instant now, Duration timeout) const {
    return since_ != kNever && now - since_ >= timeout;
  }

 private:
  Instant since_ = kNever;
  u64 ended_ = 0;
  SNOWFLK_STATE(since_, ended_);
};

}  // namespace snowflk::node
