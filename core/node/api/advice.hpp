// Suffixes of `Halt::reason` that drivers recognise and act on.
#pragma once

#include <string_view>

namespace snowflk::node {

/// The data directory belongs to a second cluster with the same id and must never be used again.
inline constexpr std::string_view kRejoinAdvice =
    "Start the node with --join and its --node-id on an empty directory, and run member replace";

}  // namespace snowflk::node
