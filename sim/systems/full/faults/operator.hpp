// A simulated operator who issues random admin commands at random times.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Stateless; create one for each event.
class Operator {
 public:
  explicit Operator(World& world) : world_(world) {}
  /// Issues a random admin command. Its arguments are usually valid and usually name `member`.
  void issue_random_command(NodeId member);
  /// Requests a random, usually valid, membership change. If it removes nodes, `preferred_node` is
  /// usually one of them.
  void change_members(NodeId preferred_node);
  /// Requests a leadership transfer to `member`, or to any voter if `member` is the leader.
  void transfer(NodeId member);

 private:
  /// Sends a command to the leader or to a random member.
  void send_command(Prng& prng, const std::vector<std::string>& words);

  World& world_;
};

}  // namespace snowflk::sim
