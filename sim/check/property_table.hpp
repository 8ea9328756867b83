// What each property means, for `snowflk help`. tests/tools/manual.sh compares the names with those
// that the checks report.
#pragma once

#include <span>
#include <string_view>

namespace snowflk::sim {

struct PropertyRow {
  std::string_view name;
  std::string_view kind;
  std::string_view rule;
};

struct PropertyGroup {
  std::string_view title;
  std::span<const PropertyRow> rows;
};

std::span<const PropertyGroup> property_groups();

}  // namespace snowflk::sim
