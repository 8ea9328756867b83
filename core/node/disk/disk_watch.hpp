// Measures for how long a disk with work to do has finished none of it.
//
// Writes and reads have a watch each: a cache may answer reads while no write reaches the platter.
#pragma once

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

class DiskWatch {
 public:
  /// `owes`: the disk has unfinished work. `ended`: a number that changes when it finishes some.
  void look(Instant now, bool owes, u64 ended) {
    if (!owes) {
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
