// The simulated I/O driver: steps a sans-IO node and executes its effects in the world.
#pragma once

#include <functional>
#include <vector>

#include "core/base/hash.hpp"
#include "core/io/boundary.hpp"
#include "sim/base/record.hpp"
#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

class World;

/// Observes each input before the node processes it. The record has no effects yet.
using InputTap = std::function<void(const Host&, const node::Input&, const StepRecord&)>;

/// Backing storage for `StepRecord`, reused across events.
struct StepBuffers {
  node::Effects effects;
  std::vector<SendResult> notes;
  std::vector<std::byte> forged;  // a forged frame that violates the protocol
  const InputTap* tap = nullptr;
};

/// Returns true if targeted fault injection is active (sim/engine/plan/fault_targeter.hpp).
bool is_fault_targeting_active(const World& world);

/// Schedules a random fault at `node` or a peer as the next event. Ignored once faults have
/// stopped.
void schedule_targeted_fault(World& world, NodeId node, EventId cause);

/// Steps the node with `input` and executes its effects. REQUIRES: it is running and not paused.
void drive(World& world, Host& host, const node::Input& input, StepRecord& record);

/// Adds all effects of one step, with the bytes of frames, replies and writes.
void add_effects(Digest& digest, const node::Effects& effects);

}  // namespace snowflk::sim
