// Replays the recorded inputs of a real node (sim/journal) in a world, so that everything that
// shows a simulated run can show this one too.
#pragma once

#include <expected>
#include <memory>

#include "sim/journal/journal.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// The cluster as the journal of one member shows it: that node repeats its steps, and the others
/// are down.
std::expected<World, std::string> replay_world(std::shared_ptr<const journal::Recording> journal);

}  // namespace snowflk::sim
