#include "sim/engine/plan/crash_triggers.hpp"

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

std::optional<CrashTrigger> CrashTriggers::fire(NodeId node, std::string_view effect,
                                                bool has_stored_vote, VirtualTime now,
                                                std::optional<bool> is_before) {
  std::erase_if(crash_triggers_, [&](const CrashTrigger& trigger) { return trigger.until < now; });
  for (std::size_t i = 0; i < crash_triggers_.size(); ++i) {
    CrashTrigger& trigger = crash_triggers_[i];
    if (trigger.node != node || trigger.effect != effect) continue;
    if (is_before.value_or(trigger.before) != trigger.before) continue;
    if (trigger.loses_vote && !has_stored_vote) continue;
    trigger.nth -= 1;
    if (trigger.nth > 0) continue;
    CrashTrigger fired = std::move(trigger);
    crash_triggers_.erase(crash_triggers_.begin() + static_cast<std::ptrdiff_t>(i));
    return fired;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
