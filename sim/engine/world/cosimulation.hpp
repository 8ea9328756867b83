// A second simulator that runs in step with a world, for nodes that the engine cannot drive input
// by input. It takes the faults from the world, and adds events of its own.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/base/cloned.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim {

class World;

/// What a user can take from a node.
enum class Inspection : u8 { threads, files, core_dumps };

class Cosimulation : public Polymorphic {
 public:
  [[nodiscard]] virtual std::unique_ptr<Cosimulation> clone() const = 0;

  /// Runs from the world's time until `limit`, or until it has scheduled `EventKind::cosimulated`.
  virtual void advance(World& world, VirtualTime limit) = 0;
  /// Handles that event. Returns false if there is nothing to record.
  virtual bool handle_event(World& world, StepRecord& record) = 0;
  /// Called after each recorded event. Returns a hash of its own activity so far.
  virtual u64 observe(World& world, const StepRecord& record) = 0;
  virtual void reset_connections(NodeId first, NodeId second) = 0;
  /// See World::fork().
  virtual void fork(u64 number) = 0;

  /// Returns lines for the user. Files go into `directory`. After core dumps, the world must not
  /// be stepped.
  virtual std::string inspect(World& world, NodeId node, Inspection what,
                              const std::string& directory) = 0;
  /// The real files and directories on which the run depends.
  [[nodiscard]] virtual const std::vector<std::string>& outside_files() const = 0;
};

}  // namespace snowflk::sim
