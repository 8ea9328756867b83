// The ends of reasons for a halt on which a driver acts.
#pragma once

#include <string_view>

namespace snowflk::node {

/// The node's directory belongs to a second cluster with the same id, and must not serve again.
inline constexpr std::string_view kJoinAnewAdvice =
    "Start the node with --join and its --node-id on an empty directory, and run member replace";

}  // namespace snowflk::node
