// The patterns of KEYS and SCAN, as Redis has them: * ? [a-z] [^a], and a backslash to escape.
#pragma once

#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::kv {

/// A glob matcher that borrows its pattern. All calls of matches() share one step budget, so a
/// pathological pattern cannot stall the node.
class Glob {
 public:
  explicit Glob(std::string_view pattern) : pattern_(pattern) {}

  [[nodiscard]] bool matches(std::string_view text);
  /// Whether the step budget is exhausted, in which case matches() may have missed a match.
  [[nodiscard]] bool is_exhausted() const { return steps_ > kStepsMax; }
  [[nodiscard]] u64 steps() const { return steps_; }

 private:
  static constexpr u64 kStepsMax = 1U << 24;

  std::string_view pattern_;
  u64 steps_ = 0;
};

}  // namespace snowflk::kv
