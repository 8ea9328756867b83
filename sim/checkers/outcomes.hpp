// The outcome of each property in a run (held, violated, or skipped for a stated reason), and
// totals over many runs. The totals reveal properties that pass only because they are never
// checked.
#pragma once

#include <array>
#include <map>
#include <span>
#include <string>

#include "sim/base/checked_properties.hpp"
#include "sim/base/options.hpp"

namespace snowflk::sim {

/// "held", "broken" or the name of a skip reason, in the order of kCoverageTrackedProperties.
using Outcomes = std::array<std::string_view, kCoverageTrackedProperties.size()>;

/// `violated_property` is the property whose violation stopped the run, or empty.
Outcomes outcomes_of(const CheckedProperties& checked, const WorldOptions& options,
                     std::string_view violated_property);

struct SkipReasonInfo {
  SkipReason skip_reason;
  std::string_view meaning;
};
std::span<const SkipReasonInfo> skip_reason_infos();

class OutcomeCounts {
 public:
  void add(const Outcomes& outcomes);

  struct Row {
    std::string_view property;
    u64 runs = 0;                  // runs in which the property was applicable
    u64 checked_runs = 0;          // runs in which the property was checked
    u64 min_checked_percent = 0;   // minimum share that a swarm must check
    std::string other_outcomes{};  // e.g. "damaged_disk=12 no_case=3"
  };
  [[nodiscard]] Row row(std::size_t index) const;
  /// Formats one line per property that was applicable in at least one run.
  [[nodiscard]] std::string table() const;
  /// A one-line summary that mentions the properties that were never checked.
  [[nodiscard]] std::string summary() const;

 private:
  std::array<std::map<std::string_view, u64>, kCoverageTrackedProperties.size()> counts_;
};

}  // namespace snowflk::sim
