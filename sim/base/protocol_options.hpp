// Which options a world of protocol nodes can have.
#pragma once

#include <optional>
#include <string>

#include "sim/base/options.hpp"

namespace snowflk::sim {

/// The classes of faults that need no files, no operator and no versions.
constexpr bool hits_protocol_nodes(FaultClass kind) {
  using enum FaultClass;
  for (const FaultClass each : {process_crash, machine_crash, power_cut, pause, partition, one_way,
                                jam, client_cut, reset, clock_jump, stall, shape, swizzle,
                                drift_change, effect_crash, coup, relapse, kind_loss, aimed}) {
    if (each == kind) return true;
  }
  return false;
}

/// The same world with protocol nodes, and without all that needs whole nodes.
WorldOptions with_protocol_nodes(WorldOptions options, const AnyProtocol* raft);

/// Names an option that the protocol nodes of this world cannot follow, in a sentence.
std::optional<std::string> invalid_for_protocol(const WorldOptions& options);

/// False for a user's Raft that is not copyable: a copy of the world must repeat all its calls.
bool copies_cheaply(const WorldOptions& options);

/// Why the simulator cannot run this class, in a sentence.
std::optional<std::string> invalid(const AnyProtocol& raft);

}  // namespace snowflk::sim
