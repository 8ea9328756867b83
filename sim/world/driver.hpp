// The simulator's driver: steps a node, and carries out its effects in the world.
#pragma once

#include <functional>
#include <vector>

#include "core/node/api/boundary.hpp"
#include "sim/base/record.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

class World;

/// Sees an input before the node of the host takes it. The record has no effects yet.
using InputTap = std::function<void(const Host&, const node::Input&, const StepRecord&)>;

/// What the record of an event borrows. It is reused from event to event.
struct StepBuffers {
  node::Effects effects;
  std::vector<SendNote> notes;
  std::vector<std::byte> forged;  // an impossible frame
  const InputTap* tap = nullptr;
};

/// Whether rare events of nodes trigger faults now (sim/world/plan/aim.hpp).
bool targets_faults(const World& world);

/// The next event is a random fault of `node` or of its peer, unless the faults have stopped.
void order_aimed_fault(World& world, NodeId node, EventId cause);

/// Gives `input` to the node. REQUIRES: it is running, and is not paused.
void drive(World& world, Host& at, const node::Input& input, StepRecord& record);

}  // namespace snowflk::sim
