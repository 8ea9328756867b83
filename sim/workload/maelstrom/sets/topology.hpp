// The neighbours that the broadcast workload suggests to each node.
#pragma once

#include <array>
#include <span>
#include <string>

#include <nlohmann/json.hpp>

namespace snowflk::sim::maelstrom {

inline constexpr std::array kTopologyNames{"grid",  "line",  "tree", "tree2",
                                           "tree3", "tree4", "total"};

/// A map from each of `nodes` to a list of others. REQUIRES: `name` is one of kTopologyNames.
nlohmann::json topology_of(std::string_view name, std::span<const std::string> nodes);

}  // namespace snowflk::sim::maelstrom
