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
  /// Mostly the next step of a change that makes sense. If a member leaves, it is mostly `drawn`.
  void change_members(NodeId drawn);
  /// To `member`, or to any.
  void transfer(NodeId member);

 private:
  /// Sends `words` to a member.
  void ask(Prng& prng, const std::vector<std::string>& words);

  World& world_;
};

}  // namespace snowflk::sim
