#include "sim/world/plan/traps.hpp"

#include <array>
#include <utility>

namespace snowflk::sim {

std::string_view effect_name(u32 number) {
  static constexpr std::array<std::string_view, kEffectCount> kNames{
      "create",         "write",
      "sync",           "sync_directory",
      "rename",         "unlink",
      "hello",          "ping",
      "request_vote",   "request_vote_reply",
      "pre_vote",       "pre_vote_reply",
      "append_entries", "append_entries_reply",
      "read_index",     "read_index_reply",
      "read_round",     "read_round_reply",
      "forward",        "forward_reply",
      "reply"};
  return kNames[number];
}

std::optional<Trap> Traps::fire(NodeId node, std::string_view effect, bool vote_at_stake,
                                VirtualTime now) {
  std::erase_if(traps_, [&](const Trap& trap) { return trap.until < now; });
  for (std::size_t i = 0; i < traps_.size(); ++i) {
    Trap& trap = traps_[i];
    if (trap.node != node || trap.effect != effect) continue;
    if (trap.loses_vote && !vote_at_stake) continue;
    trap.nth -= 1;
    if (trap.nth > 0) continue;
    Trap fired = std::move(trap);
    traps_.erase(traps_.begin() + static_cast<std::ptrdiff_t>(i));
    return fired;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
