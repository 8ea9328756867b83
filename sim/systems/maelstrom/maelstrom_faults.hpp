// The fault model of a Maelstrom program, which the command line or a scenario chooses by name.
#pragma once

#include <array>
#include <string_view>

#include "snowflk/store_node.hpp"

namespace snowflk::sim {

inline constexpr auto kMaelstromFaultNames =
    std::to_array<std::string_view>({"duplicates", "pauses", "drift", "crashes", "restarts"});

/// Returns a copy of `program` with these faults, which lives as long as the process. `names` lists
/// some of kMaelstromFaultNames in their order, separated by commas; otherwise the result is null.
const AnyProtocol* with_maelstrom_faults(const AnyProtocol& program, std::string_view names);

}  // namespace snowflk::sim
