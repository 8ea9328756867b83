// Checks the replicas of a user-defined state machine.
#pragma once

#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "sim/base/step_view.hpp"
#include "sim/checkers/clients/sessionless_run.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

class World;

// Checks that replicas of a user-defined state machine have identical serialized states at the same
// index. Does not see data that is not serialized, or indexes in the middle of a step.

/// Compares each node's state with the first one seen at the same applied index.
class UserStateEqualityChecker {
 public:
  Finding observe(const StepView& view);

 private:
  struct SavedState {
    u64 index = 0;  // 0 if the slot is unused
    NodeId node;    // first node to end a step at this index
    std::string serialized_state;
  };
  static constexpr std::size_t kRecentStatesMax = 256;  // number of recent indexes remembered
  std::vector<SavedState> recent_states_;
};

/// Compares each node with a replay of the log.
Finding compare_typed_states(const World& world, const SessionlessRun& sessionless_run);

// Checks the rules for a user-defined state machine: its check() must pass after every committed
// entry, and a command that throws must change nothing.

/// Runs on a replay of the log rather than on the replicas, which apply several entries per step.
/// REQUIRES: the service runs a user-defined state machine.
Finding check_user_invariant(const SessionlessRun& sessionless_run, const kv::Service& service);
/// Compares the serialized states before and after each command that has an error as its reply.
Finding check_errors_change_nothing(const SessionlessRun& sessionless_run,
                                    const kv::Service& service);

}  // namespace snowflk::sim
