// Replicas of a user's type have equal states at equal indexes, field by field.
#pragma once

#include <string>
#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/check/clients/plain_run.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

class World;

/// Compares each node with those that had the same index before.
class TypedStates {
 public:
  Finding observe(const StepView& view);

 private:
  struct Seen {
    u64 index = 0;  // 0: none
    NodeId node;    // the first node that stopped there
    std::string saved;
  };
  static constexpr std::size_t kSeenMax = 256;  // of the newest indexes
  std::vector<Seen> seen_;
};

/// Compares each node with a replay of the log.
Finding compare_typed_states(const World& world, const PlainRun& plain);

}  // namespace snowflk::sim
