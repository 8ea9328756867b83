// Which part of the tests a user asks for: --nodes, --stage and --waive.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// Each stage has all that those before it have.
enum class Stage : u8 { elections, replication, crashes, everything };
inline constexpr auto kStageWords =
    std::to_array<std::string_view>({"elections", "replication", "crashes", "everything"});

struct Scope {
  u32 nodes_min = 1;
  u32 nodes_max = 9;
  Stage stage = Stage::everything;
  std::vector<std::string> waived{};
  friend bool operator==(const Scope&, const Scope&) = default;

  [[nodiscard]] bool limits_size() const { return !has_size(1) || !has_size(Scope{}.nodes_max); }
  [[nodiscard]] bool has_size(u32 nodes) const { return nodes_min <= nodes && nodes <= nodes_max; }
  [[nodiscard]] bool waives(std::string_view property) const {
    return std::ranges::count(waived, property) != 0;
  }
};

}  // namespace snowflk::sim
