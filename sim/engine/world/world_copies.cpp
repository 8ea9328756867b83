#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

World::World(const World& other) = default;
World::World(World&& other) noexcept = default;
World& World::operator=(const World& other) = default;
World& World::operator=(World&& other) noexcept = default;
World::~World() = default;

}  // namespace snowflk::sim
