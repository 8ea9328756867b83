// A node of the system under test, as the engine drives it. A NodeFactory creates it, and one
// object serves all incarnations. A `host` argument is the host that holds this node.
#pragma once

#include <memory>
#include <typeinfo>

#include "core/base/hash.hpp"
#include "core/io/phase.hpp"
#include "sim/base/replica_state.hpp"
#include "sim/base/step_view.hpp"
#include "sim/engine/nodes/node_description.hpp"

namespace snowflk::sim {

class CrashTriggers;
class World;
struct Host;
struct LifecycleContext;
namespace state {
class Visitor;
}

/// Backing storage for `node::Booted`.
struct BootBuffers {
  std::vector<bitcask::FoundFile> files;
  std::vector<std::byte> ids;
};

struct NodeTraits {
  bool may_restart = true;
  /// The node has no wall clock, so a jump moves its monotonic clock, which stands still instead of
  /// jumping back.
  bool has_only_monotonic_clock = false;
  /// After a pause, the node may handle its ready timers and sockets in any order.
  bool reorders_inputs_after_pause = false;
  /// A deadline of zero means that work is ready, and not that a timer has expired.
  bool yields_between_tasks = false;
  /// After a crash, its cosimulation closes them, once the replies in flight have arrived.
  bool closes_client_connections = false;
};

class SimNode : public Polymorphic {
 public:
  // ---- Copying -------------------------------------------------------------------------------

  [[nodiscard]] virtual std::unique_ptr<SimNode> clone() const = 0;
  /// Shows the visitor all state, so that worlds can be hashed and compared.
  virtual void walk(state::Visitor& visitor) const = 0;
  /// See World::fork().
  virtual void fork(u64 /*number*/) {}

  // ---- Starting and crashing -----------------------------------------------------------------

  /// Prepares a new process and collects the data for its first input, node::Booted.
  virtual void boot(Host& /*host*/, const LifecycleContext& /*world*/, BootBuffers& /*buffers*/) {}
  /// Called before crash() if the whole machine fails.
  virtual void lose_power(Unsynced /*unsynced*/) {}
  /// Called after the disk has crashed.
  virtual void crash(const Host& /*host*/, Unsynced /*unsynced*/, CrashTriggers& /*triggers*/) {}

  // ---- Stepping ------------------------------------------------------------------------------

  virtual void before_step(World& /*world*/) {}
  virtual void step(const node::Now& now, const node::Input& input, node::Effects& effects) = 0;
  /// Called with the events of a step, if it has any, before its other effects are executed.
  virtual void on_events(World& /*world*/, Host& /*host*/,
                         std::span<const node::Event> /*events*/) {}
  /// Called after all effects of a step have been executed.
  virtual void after_step(World& /*world*/, const node::Effects& /*effects*/) {}
  /// Called when a disk operation completes, even if the node crashes before it gets that input.
  virtual void on_disk_done() {}
  /// Hashes any results of the last step that are not part of its `node::Effects`.
  virtual void add_to_digest(Digest& /*digest*/) const {}

  // ---- State, which remains readable after the node stops ------------------------------------

  [[nodiscard]] virtual node::Phase phase() const = 0;
  [[nodiscard]] virtual NodeTraits traits() const { return {}; }
  [[nodiscard]] virtual const ReplicaState& replica() const { return *instance_of<ReplicaState>(); }
  [[nodiscard]] virtual const NodeDescription& description() const {
    return *instance_of<NodeDescription>();
  }

  /// Downcast for system-specific code. REQUIRES: the dynamic type is exactly `T`.
  template <class T>
  [[nodiscard]] const T& as() const {
#ifdef __cpp_rtti  // Mutants are compiled without RTTI, like the core.
    SNOWFLK_ASSERT(typeid(*this) == typeid(T) || dynamic_cast<const T*>(this) != nullptr);
#endif
    return static_cast<const T&>(*this);
  }
};

}  // namespace snowflk::sim
