#include "sim/engine/network/holds.hpp"

#include <algorithm>
#include <utility>

#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {

void MessageHolds::release(const MessageFilter& filter) {
  std::erase_if(filters_, [&](const MessageFilter& active_filter) {
    return active_filter.from == filter.from && active_filter.to == filter.to &&
           active_filter.kind == filter.kind;
  });
}

bool MessageHolds::matches(NodeId from, NodeId to, Bytes frame) const {
  const std::string_view name = frame_name(frame);
  return std::ranges::any_of(
      filters_, [&](const MessageFilter& filter) { return filter.matches(from, to, name); });
}

void MessageHolds::add_held_message(HeldMessage message) {
  const auto same_link_and_type = [&](const MessageCount& count) {
    return count.from == message.from && count.to == message.to && count.kind == message.kind;
  };
  auto count = std::ranges::find_if(counts_, same_link_and_type);
  if (count == counts_.end()) {
    counts_.push_back({.from = message.from, .to = message.to, .kind = message.kind});
    count = counts_.end() - 1;
  }
  count->sent += 1;
  message.ordinal = count->sent;
  hold_again(std::move(message));
}

void MessageHolds::hold_again(HeldMessage message) {
  last_held_number_ += 1;
  message.number = last_held_number_;
  held_.push_back(std::move(message));
}

HeldMessage MessageHolds::take(u64 number) {
  const auto found = std::ranges::find(held_, number, &HeldMessage::number);
  SNOWFLK_ASSERT(found != held_.end());
  HeldMessage message = std::move(*found);
  held_.erase(found);
  return message;
}

}  // namespace snowflk::sim
