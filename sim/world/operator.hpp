// An operator who gives any command that the table of commands has for operators, at any moment.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Lives for one event of the world.
class Operator {
 public:
  explicit Operator(World& world) : world_(world) {}
  /// The command is mostly about `member`, and mostly has the right arguments.
  void give_command(NodeId member);

 private:
  World& world_;
};

}  // namespace snowflk::sim
