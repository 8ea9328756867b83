// The figures that Maelstrom reports for a test, and in which some challenges set their goals.
#pragma once

#include <string>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim::maelstrom {

/// One line, for a finished run. REQUIRES: current_test() is set.
std::string statistics_of(const World& world);

}  // namespace snowflk::sim::maelstrom
