// Limits the work done in one step. Remaining work is deferred to an immediate wake-up.
//
// A driver delivers many inputs per event loop iteration but only one wake-up, so only a wake-up
// resets the work budget. Applies and reads have separate budgets, so neither starves the other.
#pragma once

#include <algorithm>

#include "core/base/bounds.hpp"
#include "core/base/state.hpp"

namespace snowflk::node {

class StepBudget {
 public:
  void begin_step(const NodeBounds& bounds) {
    work_max_ = bounds.work_per_wake_max;
    entries_left_ = bounds.applies_per_step_max;
    reply_bytes_left_ = bounds.reply_bytes_per_step_max;
  }
  void reset_work_budget() { entry_work_ = read_work_ = 0; }

  [[nodiscard]] bool has_budget_to_answer() const {
    return entries_left_ != 0 && reply_bytes_left_ != 0;
  }
  [[nodiscard]] bool has_budget_to_apply() const {
    return has_budget_to_answer() && entry_work_ < work_max_;
  }
  [[nodiscard]] bool has_budget_to_read() const {
    return has_budget_to_answer() && read_work_ < work_max_;
  }
  [[nodiscard]] bool is_exhausted() const {
    return !has_budget_to_apply() || !has_budget_to_read();
  }

  /// Charges one applied entry. `work` is in the units of machine::Query::charge_work(), and may
  /// exceed the budget because a command is never split across steps.
  void charge_applied_entry(u64 work) {
    entries_left_ -= std::min<u64>(entries_left_, 1);
    entry_work_ += work;
  }
  void charge_read_work(u64 work) { read_work_ += work; }
  /// Charges a reply of `bytes` bytes. The last reply of a step may exceed the budget.
  void charge_reply_bytes(u64 bytes) { reply_bytes_left_ -= std::min(reply_bytes_left_, bytes); }

 private:
  u64 work_max_ = 0;
  u64 entries_left_ = 0;
  u64 reply_bytes_left_ = 0;
  u64 entry_work_ = 0;
  u64 read_work_ = 0;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(work_max_, entries_left_, reply_bytes_left_), entry_work_,
                read_work_);
};

}  // namespace snowflk::node
