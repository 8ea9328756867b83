// The work that one step may still do. The rest waits for the next step, which follows at once.
#pragma once

#include <algorithm>

#include "core/base/types.hpp"

namespace snowflk::node {

class StepBudget {
 public:
  StepBudget(u64 entries, u64 reply_bytes) : entries_(entries), reply_bytes_(reply_bytes) {}
  [[nodiscard]] bool spent() const {
    return entries_ == 0 || reply_bytes_ == 0 || work_ >= kWorkMax;
  }
  void spend_entry() { entries_ -= std::min<u64>(entries_, 1); }
  /// The last reply may exceed the budget: a reply is never split.
  void spend_reply(u64 bytes) { reply_bytes_ -= std::min(reply_bytes_, bytes); }
  /// In the unit of machine::Query::spend(). A command is never split either.
  void spend_work(u64 work) { work_ += work; }

 private:
  static constexpr u64 kWorkMax = 4 << 20;  // a few milliseconds

  u64 entries_;
  u64 reply_bytes_;
  u64 work_ = 0;
};

}  // namespace snowflk::node
