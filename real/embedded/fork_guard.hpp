// Decides which process continues with an embedded store after a fork(): the first to change it.
// The other one holds an outdated copy of the store's memory, and would overwrite the log.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::real {

class ForkGuard {
 public:
  ForkGuard();
  ~ForkGuard();
  ForkGuard(const ForkGuard&) = delete;
  ForkGuard& operator=(const ForkGuard&) = delete;

  /// Throws if another process has claimed the store.
  void check() const;
  /// Like check(), and makes it throw in every other process.
  void claim();
  /// Whether there was no fork() since the last claim().
  [[nodiscard]] bool is_claimed() const;

 private:
  u64* shared_claim_count_ = nullptr;  // in memory that a fork() does not copy
  u64 claim_count_ = 0;
  u64 fork_count_at_claim_;
};

}  // namespace snowflk::real
