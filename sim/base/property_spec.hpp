// What the table in properties.hpp says about each property.
#pragma once

#include <array>
#include <string_view>

#include "sim/base/features.hpp"

namespace snowflk::sim {

/// Why a property was not checked. sim/checkers/outcomes.cpp describes each reason.
SNOWFLK_ENUM(SkipReason, no_case, no_feature, ended_early, damaged_disk, disk_errors, little_room,
             tampered, lost_value, older_release, beyond_bounds, no_majority, members_missing,
             not_at_rest, other_faults, busy_node, too_few_members, no_answer, waived,
             search_limit);

/// Builds a bitmask from `SkipReason` values.
constexpr u32 skip_reason_mask(auto... each) { return ((1U << static_cast<u32>(each)) | ...); }

/// The reasons for skipping checks that need a healthy, idle cluster.
inline constexpr u32 kNotQuiescentReasons = skip_reason_mask(
    SkipReason::beyond_bounds, SkipReason::members_missing, SkipReason::not_at_rest,
    SkipReason::tampered, SkipReason::no_majority, SkipReason::damaged_disk);

/// Which systems are checked for a property (SystemTraits::property_families).
enum class PropertyFamily : u8 {
  any,
  raft,
  core_raft,
  in_memory_raft,
  full,
  user_code,
  user_raft,
  user_store,
  server
};

/// The section of the reference manual that lists a property.
enum class PropertyGroup : u8 {
  raft,
  in_memory_nodes,
  storage,
  clients,
  maelstrom,
  after_faults,
  simulator
};
inline constexpr auto kPropertyGroupTitles = std::to_array<std::string_view>(
    {"Raft", "In-memory nodes", "Storage and state", "Clients", "Maelstrom's workloads",
     "After the faults", "Scenarios and the simulator"});

struct PropertySpec {
  /// Set for properties that each run reports as checked or skipped.
  struct CoverageRequirement {
    PropertyFamily family;
    u32 min_checked_percent;  // Minimum share of applicable default swarm runs that must check it.
    bool (*has_feature)(const WorldOptions&) = with::any;
    u32 skip_reasons = 0;  // allowed reasons, besides no_case and no_feature
  };

  /// Set for properties whose violations the user may ignore with --waive.
  struct WaiverSpec {
    u32 rank = 0;  // sort key in the list of waivable properties; 0 if not waivable
    std::string_view paper_rule{};  // the rule of the Raft paper to cite in a violation
  };

  std::string_view name;
  PropertyGroup group;
  std::string_view kind;  // empty for a sub-check of the property named in `rule`
  std::string_view rule;  // Its first sentence states the whole rule, for failure reports.
  CoverageRequirement counted{PropertyFamily::any, 0};
  WaiverSpec waivable{};
  std::string_view documented_before_property{};  // overrides the position in the reference manual

  [[nodiscard]] constexpr bool is_coverage_tracked() const {
    return counted.min_checked_percent != 0;
  }
};

}  // namespace snowflk::sim
