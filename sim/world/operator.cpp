#include "sim/world/operator.hpp"

#include <algorithm>

#include "sim/clients/random_call.hpp"
#include "sim/world/replacement.hpp"

namespace snowflk::sim {

void Operator::give_command(NodeId member) {
  constexpr Duration kTimeout = seconds(3);
  Prng& prng = world_.faults_.place_stream(FaultClass::command);
  world_.faults_.count(FaultClass::command);
  // BGREWRITEAOF is the only one that reaches the core as an input of its own.
  if (prng.chance({1, 3})) return ScriptControls{world_}.give(member, ScriptedInput::compact);

  std::vector<std::string> words;
  const auto word_for = [&](std::string_view name) {
    const bool is_right = words.size() == 1;  // Further members are any.
    const bool mistyped = prng.chance({1, 4});
    if (name == "directory") {
      return std::to_string(directory_of(world_, member) + (mistyped ? 1 : 0));
    }
    return std::to_string(is_right && !mistyped ? member.value : prng.below(world_.size() + 2));
  };
  draw_call(prng, 3, word_for, words, Caller::admin);
  if (words.front() == "raft.giveup") {
    // The healing restarts such members in the newer version, whatever they do then. Before ids,
    // a version did not mark its directory until its first start was complete.
    const auto lacks_ids = [](const Host& at) { return !knows_ids(at.node.options()); };
    if (std::ranges::any_of(world_.hosts_, lacks_ids)) return;
    world_.gave_up_ = true;
  }
  const NodeId asked{static_cast<u32>(1 + prng.below(world_.size()))};
  const std::vector<std::string_view> call{words.begin(), words.end()};
  ScriptControls{world_}.propose(asked, call, kTimeout);
}

}  // namespace snowflk::sim
