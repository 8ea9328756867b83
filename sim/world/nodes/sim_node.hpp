// A node of the system under test, as the engine drives it. System::make_node() creates it, and one
// object serves all incarnations. A `host` argument is the host that holds this node.
#pragma once

#include <memory>
#include <typeinfo>

#include "core/base/hash.hpp"
#include "core/node/node.hpp"
#include "sim/base/raft_view.hpp"
#include "sim/base/step_view.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/world/nodes/described_node.hpp"

namespace snowflk::sim {

class CrashTriggers;
class World;
struct Host;
struct LifecycleContext;
struct UserCall;
struct WorldOptions;
namespace state {
class Visitor;
}

/// Backing storage for `node::Booted`.
struct BootBuffers {
  std::vector<bitcask::FoundFile> files;
  std::vector<std::byte> ids;
};

class SimNode : public DescribedNode {
 public:
  // ---- Copying -------------------------------------------------------------------------------

  [[nodiscard]] virtual std::unique_ptr<SimNode> clone() const = 0;
  /// Shows the visitor all state, so that worlds can be hashed and compared.
  virtual void walk(state::Visitor& visitor) const = 0;
  /// See World::fork().
  virtual void fork(u64 /*number*/) {}

  // ---- Starting and crashing -----------------------------------------------------------------

  /// Writes the files that the node has when the world begins.
  virtual void prepare_disk(Disk& /*disk*/, const WorldOptions& /*options*/) const {}
  /// Prepares a new process and collects the data for its first input, node::Booted.
  virtual void boot(Host& /*host*/, const LifecycleContext& /*world*/, BootBuffers& /*buffers*/) {}
  /// Called after the disk has crashed.
  virtual void crash(const Host& /*host*/, Unsynced /*unsynced*/, CrashTriggers& /*triggers*/) {}
  [[nodiscard]] virtual bool may_restart() const { return true; }

  // ---- Stepping ------------------------------------------------------------------------------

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
  /// Appends the calls that the last step made into user code.
  virtual void append_calls(std::vector<UserCall>& /*calls*/) const {}
  /// Fills in the system-specific fields of the checkers' view.
  virtual void complete_view(StepView& /*view*/) const {}

  // ---- Faults --------------------------------------------------------------------------------

  /// By default, the wall clock jumps.
  virtual void jump_clock(Host& host, Duration by, Schedule& schedule) const;
  /// May reorder the inputs that have waited during a pause.
  virtual void reorder_backlog(std::vector<ScheduledEvent>& /*backlog*/,
                               VirtualTime /*now*/) const {}
  /// Forges a protocol-violating replacement for `sent`. Returns false if none is possible.
  virtual bool forge(ForgedMessage kind, NodeId from, Bytes sent,
                     std::vector<std::byte>& frame) const {
    return forge_message(kind, raft(), options().version, from, sent, frame);
  }
  /// Where the payload of an entry begins on the disk. REQUIRES: it is durable and not empty.
  [[nodiscard]] virtual std::optional<bitcask::RecordLocation> locate(LogIndex /*index*/) const {
    return std::nullopt;
  }

  // ---- State, which remains readable after the node stops ------------------------------------

  [[nodiscard]] virtual const node::Options& options() const = 0;
  [[nodiscard]] virtual node::Phase phase() const = 0;
  /// Null unless the node is currently running the built-in Raft.
  [[nodiscard]] virtual const raft::Raft* raft() const { return nullptr; }
  /// Returns nullopt unless the node is currently running a Raft, built-in or user-supplied.
  [[nodiscard]] virtual std::optional<RaftView> view() const { return view_of(raft()); }
  [[nodiscard]] virtual LogIndex applied_index() const { return {}; }
  [[nodiscard]] virtual LogIndex durable_index() const { return {}; }
  [[nodiscard]] virtual u64 state_digest() const { return 0; }
  /// The node's user-defined state machine, or null if it has none.
  [[nodiscard]] virtual const AnyMachine* user_state_machine() const { return nullptr; }
  /// Returns false if the node would discard this valid frame without processing it.
  [[nodiscard]] virtual bool accepts_frame(NodeId /*from*/) const { return true; }
  /// Whether a deadline of zero means that work is ready, and not that a timer has expired.
  [[nodiscard]] virtual bool yields_between_tasks() const { return false; }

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
