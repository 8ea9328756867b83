// Detects a stalled disk by measuring how long pending work has made no progress.
//
// Reads and writes are tracked separately, because a cache may serve reads while writes hang.
#pragma once

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

class StallDetector {
 public:
  /// `has_pending` is true if the disk has pending work. `ended` is a counter that changes on
  /// progress.
  void observe(Instant now, bool has_pending, u64 ended) {
    if (!has_pending) {
      since_ = kNever;
    } else if (since_ == kNever || ended != ended_) {
      since_ = now;
    }
    ended_ = ended;
  }
  [[nodiscard]] bool has_waited(Instant now, Duration span) const {
    return since_ != kNever && now - since_ >= span;
  }

 private:
  Instant since_ = kNever;
  u64 ended_ = 0;
  SNOWFLK_STATE(since_, ended_);
};

}  // namespace snowflk::node
