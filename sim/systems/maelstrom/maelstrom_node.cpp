#include "sim/systems/maelstrom/maelstrom_node.hpp"

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {

void MaelstromNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  if (std::holds_alternative<node::FrameReceived>(input)) excess_sends_ -= 1;
  StoreNode::step(now, input, effects);
}

void MaelstromNode::after_step(World& world, const node::Effects& effects) {
  StoreNode::after_step(world, effects);
  if (effects.sends.empty()) return;
  if (effects.sends.front().to != effects.sends.back().to) last_broadcast_ = world.now();
  check_send_rate(world, effects);
}

// Most wake-ups only poll, and would drown the story.
std::vector<std::string> MaelstromNode::describe_actions(const StepRecord& record,
                                                         bool include_all) const {
  const bool is_idle_wakeup = record.stepped &&
                              std::holds_alternative<DeadlineReached>(record.what) &&
                              observed().actions.size() == 1 && record.effects->sends.empty();
  return StoreNode::describe_actions(record, include_all && !is_idle_wakeup);
}

// These programs would take minutes to reach the general limit for messages in flight.
void MaelstromNode::check_send_rate(World& world, const node::Effects& effects) {
  constexpr i64 kExcessSendsMax = 5'000;
  if (world.now() - window_start_ > seconds(1)) {
    window_start_ = world.now();
    excess_sends_ = 0;
  }
  excess_sends_ += std::ssize(effects.sends);
  if (excess_sends_ <= kExcessSendsMax) return;
  Violation storm = violation_of(
      "message_storm",
      fmt::format("node {} floods the network with {}: within a second, it has sent over {} "
                  "messages more than it has received (at {})",
                  options().self.value, frame_name(effects.sends[0].frame), kExcessSendsMax,
                  text_of(Instant{world.now().value})));
  storm.details = format_stderr_tail(captured_output());
  world.report(storm);
}

}  // namespace snowflk::sim
