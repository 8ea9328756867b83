// Records which properties a run checked, and why it skipped the others.
//
// A checker calls `note()` when it evaluates a property and `skip()` when it cannot. One evaluation
// is enough to count as checked. sim/checkers/outcomes.hpp reports the result.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "sim/base/properties.hpp"

namespace snowflk::sim {

/// Identifies a property in `kCoverageTrackedProperties` by name. An unknown name does not compile.
struct Property {
  consteval Property(const char* name)  // NOLINT(google-explicit-constructor)
      : index(static_cast<std::size_t>(std::ranges::find(kCoverageTrackedProperties,
                                                         std::string_view{name},
                                                         &PropertySpec::name) -
                                       kCoverageTrackedProperties.begin())) {
    SNOWFLK_ASSERT(index < kCoverageTrackedProperties.size());
  }
  std::size_t index;
};

class CheckedProperties {
 public:
  void note(Property property) { outcomes_[property.index] = kChecked; }
  /// Keeps only the first skip reason. Returns nullopt so that a checker can `return skip(...)`.
  std::nullopt_t skip(Property property, SkipReason reason) {
    const u32 allowed_reasons = kCoverageTrackedProperties[property.index]->counted.skip_reasons;
    SNOWFLK_ASSERT(
        (skip_reason_mask(reason) &
         (allowed_reasons | skip_reason_mask(SkipReason::no_case, SkipReason::no_feature))) != 0);
    if (outcomes_[property.index] == 0) outcomes_[property.index] = static_cast<u8>(reason);
    return std::nullopt;
  }
  /// Returns nullopt if the property was checked.
  [[nodiscard]] std::optional<SkipReason> skip_reason_at(std::size_t index) const {
    return outcomes_[index] == kChecked ? std::nullopt
                                        : std::optional{SkipReason{outcomes_[index]}};
  }

  /// Accounts for the cost of probes that run on copies, in the unit of `estimate_step_cost()`.
  void add_work(u64 work) { work_ += work; }
  [[nodiscard]] u64 work() const { return work_; }

 private:
  static constexpr u8 kChecked = 255;
  std::array<u8, kCoverageTrackedProperties.size()> outcomes_{};
  u64 work_ = 0;
  SNOWFLK_STATE(outcomes_, work_);
};

}  // namespace snowflk::sim
