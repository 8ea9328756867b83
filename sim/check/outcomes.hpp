// The outcome of each property in a run: held, broken, or not judged for a named reason. Also the
// sums over many runs.
#pragma once

#include <array>
#include <map>
#include <span>
#include <string>

#include "sim/base/checked_properties.hpp"
#include "sim/base/options.hpp"

namespace snowflk::sim {

/// "held", "broken" or the name of an excuse, in the order of kCountedProperties.
using Outcomes = std::array<std::string_view, kCountedProperties.size()>;

/// `broken`: the property that has ended the run, or empty.
Outcomes outcomes_of(const CheckedProperties& judged, const WorldOptions& options,
                     std::string_view broken);

struct SkipReasonRow {
  SkipReason excuse;
  std::string_view meaning;
};
std::span<const SkipReasonRow> skip_reason_rows();

class OutcomeCounts {
 public:
  void add(const Outcomes& outcomes);

  struct Row {
    std::string_view property;
    u64 runs = 0;  // of worlds that have its feature
    u64 judged = 0;
    u64 floor_percent = 0;  // The newest generator's swarm must judge at least so many.
    std::string excuses{};  // "damaged_disk=12 no_case=3"
  };
  [[nodiscard]] Row row(std::size_t index) const;
  /// A line for each property whose feature some world had.
  [[nodiscard]] std::string table() const;
  /// One sentence, which names the properties that were never judged.
  [[nodiscard]] std::string summary() const;

 private:
  std::array<std::map<std::string_view, u64>, kCountedProperties.size()> counts_;
};

}  // namespace snowflk::sim
