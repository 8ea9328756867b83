// The system for an unmodified Maelstrom program (docs/test/YOUR_SYSTEM.md). It is a store whose
// nodes sim/host/maelstrom provides.
#pragma once

#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {

const System& maelstrom_system();

/// What such a node says before it describes its threads, if that applies.
inline constexpr std::string_view kNoInitReply = "has not answered init; does it flush its output?";

}  // namespace snowflk::sim
