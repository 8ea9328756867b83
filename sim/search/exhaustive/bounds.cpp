#include "sim/search/exhaustive/bounds.hpp"

#include <array>

#include <fmt/format.h>

namespace snowflk::sim::exhaustive {
namespace {

struct Range {
  std::string_view name;
  u32 value;
  u32 minimum;
  u32 maximum;
};

std::array<Range, 9> allowed_bound_ranges(const Bounds& b) {
  return {Range{"nodes", b.nodes, 2, kNodesMax},
          Range{"terms", b.terms, 1, kTermsMax},
          Range{"entries", b.entries, 0, kEntriesMax},
          Range{"crashes", b.crashes, 0, kFaultsMax},
          Range{"drops", b.drops, 0, kFaultsMax},
          Range{"duplicates", b.duplicates, 0, kFaultsMax},
          Range{"overtakes", b.overtakes, 0, kFaultsMax},
          Range{"heartbeats", b.heartbeats, 0, kFaultsMax},
          Range{"entries_per_message", b.entries_per_message, 1, kEntriesPerMessageMax}};
}

std::optional<std::string> range_error(const Range& range) {
  if (range.value >= range.minimum && range.value <= range.maximum) return std::nullopt;
  return fmt::format("{}: expected {} to {}, found {}", range.name, range.minimum, range.maximum,
                     range.value);
}

}  // namespace

std::optional<std::string> validate_bounds(const Bounds& bounds) {
  for (const Range& range : allowed_bound_ranges(bounds)) {
    if (auto error = range_error(range)) return error;
  }
  if (auto error = range_error({"changes", bounds.changes, 0, kChangesMax})) return error;
  if (bounds.changes == 0 && (bounds.joining_nodes != 0 || !bounds.joint_changes)) {
    return "changes: must be at least 1 if there are joining nodes or single-server changes";
  }
  return range_error({"newcomers", bounds.joining_nodes, 0, bounds.nodes - 1U});
}

std::string print(const Bounds& bounds) {
  std::string text;
  for (const Range& range : allowed_bound_ranges(bounds)) {
    text += fmt::format("{}={} ", range.name, range.value);
  }
  if (bounds.changes > 0) {
    text += fmt::format("changes={} newcomers={} joint={} ", bounds.changes,
                        u32{bounds.joining_nodes}, bounds.joint_changes ? "yes" : "no");
  }
  return text + fmt::format("old_messages={} symmetry={}",
                            bounds.delivers_stale_messages ? "yes" : "no",
                            bounds.symmetry ? "yes" : "no");
}

}  // namespace snowflk::sim::exhaustive
