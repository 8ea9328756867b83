// The random worlds of a test with -w. They have only the network and the faults that it asks for.
#pragma once

#include "sim/systems/maelstrom/test_options.hpp"

namespace snowflk::sim::maelstrom {

/// Replaces everything but the seed and the number of nodes. Apart from kPlainSeed, worlds are
/// shorter than the test, and may have denser requests and more faults.
void draw_test_world(const TestOptions& test, WorldOptions& options);

}  // namespace snowflk::sim::maelstrom
