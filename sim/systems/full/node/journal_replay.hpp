// Replays a real node's recorded inputs (sim/systems/full/journal) inside a simulated world, so
// that all tools for inspecting simulated runs work on it.
#pragma once

#include <expected>
#include <memory>

#include "sim/engine/world/world.hpp"
#include "sim/systems/full/journal/journal.hpp"

namespace snowflk::sim {

/// Builds a world in which the journal's node replays its steps and all other nodes are down.
/// Returns an error message if the journal's options or state are invalid.
std::expected<World, std::string> replay_world(
    std::shared_ptr<const journal::ParsedJournal> journal);

}  // namespace snowflk::sim
