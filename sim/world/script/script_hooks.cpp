#include "sim/world/script/script_hooks.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace snowflk::sim {

void Holds::release(const MessageFilter& filter) {
  std::erase_if(filters_, [&](const MessageFilter& armed) {
    return armed.from == filter.from && armed.to == filter.to && armed.kind == filter.kind;
  });
}

bool Holds::matches(NodeId from, NodeId to, Bytes frame) const {
  const std::string_view name = frame_name(frame);
  return std::ranges::any_of(
      filters_, [&](const MessageFilter& filter) { return filter.matches(from, to, name); });
}

void Holds::keep(HeldMessage message) {
  const auto like = [&](const Count& count) {
    return count.from == message.from && count.to == message.to && count.kind == message.kind;
  };
  auto count = std::ranges::find_if(counts_, like);
  if (count == counts_.end()) {
    counts_.push_back({.from = message.from, .to = message.to, .kind = message.kind});
    count = counts_.end() - 1;
  }
  count->sent += 1;
  message.ordinal = count->sent;
  keep_again(std::move(message));
}

void Holds::keep_again(HeldMessage message) {
  last_ += 1;
  message.number = last_;
  held_.push_back(std::move(message));
}

HeldMessage Holds::take(u64 number) {
  const auto found = std::ranges::find(held_, number, &HeldMessage::number);
  SNOWFLK_ASSERT(found != held_.end());
  HeldMessage message = std::move(*found);
  held_.erase(found);
  return message;
}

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
