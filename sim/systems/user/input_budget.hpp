// Stops a run in which a user's node is busy without serving anyone, as with a timer of a
// microsecond or two nodes that answer each other for ever. Inputs cost no virtual time, so such a
// run would take many minutes and gigabytes.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/base/user/user_call.hpp"

namespace snowflk::sim {

class World;

/// A token bucket, which virtual time and the answers to clients refill.
class InputBudget {
 public:
  /// The caller prefixes a violation with "node N".
  Finding charge(const World& world, const UserCall& input);

 private:
  static constexpr u64 kCapacity = 20'000;

  u64 inputs_left_ = kCapacity;
  VirtualTime refilled_at_;
  u64 answers_counted_ = 0;
};

}  // namespace snowflk::sim
