#include "sim/systems/user/input_budget.hpp"

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

Finding InputBudget::charge(const World& world, const UserCall& input) {
  constexpr u64 kInputsPerAnswer = 100;
  constexpr Duration kTimePerInput = microseconds(400);
  const Duration time_per_input =
      std::min(kTimePerInput, world.options().scope.scaled(kTimePerInput));
  const i64 earned = (world.now() - refilled_at_).value / time_per_input.value;
  refilled_at_ = refilled_at_ + time_per_input * earned;
  const u64 answers = world.clients().answered();
  const u64 new_answers = answers - std::exchange(answers_counted_, answers);
  // A solution of a challenge may get all requests again when a partition heals.
  constexpr u64 kBacklogPerAnswer = 20;
  const u64 capacity =
      kCapacity + (world.system().traits.has_own_commands ? answers * kBacklogPerAnswer : 0);
  inputs_left_ =
      std::min(capacity, inputs_left_ + static_cast<u64>(earned) + new_answers * kInputsPerAnswer);
  if (inputs_left_ > 0) {
    inputs_left_ -= 1;
    return std::nullopt;
  }
  std::string cause = "does each write begin another?";
  if (input.kind == UserCall::Kind::timeout) {
    cause = "is a timer too short, or in the wrong unit?";
  } else if (input.kind != UserCall::Kind::written) {
    cause = "do the nodes answer each other's messages for ever?";
  }
  return violation_of(
      "spinning_node",
      fmt::format("is busy without serving clients: it has had {} inputs more than one per {}; {}",
                  capacity, snowflk::print(time_per_input), cause));
}

}  // namespace snowflk::sim
