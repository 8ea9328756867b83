// The patterns of KEYS and SCAN, as Redis has them: * ? [a-z] [^a], and a backslash to escape.
#pragma once

#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::kv {

/// Borrows the pattern. All its matches share a budget, so no pattern can stall a node.
class Glob {
 public:
  explicit Glob(std::string_view pattern) : pattern_(pattern) {}

  [[nodiscard]] bool matches(std::string_view text);
  /// If so, matches() may have missed a match.
  [[nodiscard]] bool is_spent() const { return steps_ > kStepsMax; }
  [[nodiscard]] u64 steps() const { return steps_; }

 private:
  static constexpr u64 kStepsMax = 1U << 24;

  std::string_view pattern_;
  u64 steps_ = 0;
};

}  // namespace snowflk::kv
