// Messages intercepted by a script for manual delivery. Costs one comparison per message if unused.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim {

/// Selects messages. An unset field is a wildcard.
struct MessageFilter {
  NodeId from;
  NodeId to;
  std::string kind;  // "append_entries"
  SNOWFLK_STATE(from, to, kind);
  [[nodiscard]] bool matches(NodeId sender, NodeId receiver, std::string_view name) const {
    if (!from.nobody() && from != sender) return false;
    if (!to.nobody() && to != receiver) return false;
    return kind.empty() || kind == name;
  }
};

struct HeldMessage {
  u64 number = 0;   // 1-based sequence number among all held messages
  u64 ordinal = 0;  // 1-based, among messages of this type on this link
  NodeId from;
  NodeId to;
  node::Channel channel = node::Channel::datagram;
  u64 epoch = 0;
  std::string kind;
  std::vector<std::byte> bytes;
  EventId cause;
  SNOWFLK_STATE(number, ordinal, from, to, channel, epoch, kind, bytes, cause);
};

class MessageHolds {
 public:
  void hold(const MessageFilter& filter) { filters_.push_back(filter); }
  /// Removes all filters that equal `filter`. Messages that are held stay held.
  void release(const MessageFilter& filter);
  void release_all() { filters_.clear(); }
  [[nodiscard]] bool empty() const { return filters_.empty(); }
  [[nodiscard]] std::size_t filters() const { return filters_.size(); }
  [[nodiscard]] bool matches(NodeId from, NodeId to, Bytes frame) const;

  void add_held_message(HeldMessage message);
  /// Holds a message again, under a new number, after a copy of it was delivered.
  void hold_again(HeldMessage message);
  [[nodiscard]] std::span<const HeldMessage> messages() const { return held_; }
  /// Removes and returns a held message. REQUIRES: a message with this number is held.
  HeldMessage take(u64 number);

 private:
  std::vector<MessageFilter> filters_;
  std::vector<HeldMessage> held_;  // in the order of their numbers
  struct MessageCount {
    NodeId from;
    NodeId to;
    std::string kind;
    u64 sent = 0;
    SNOWFLK_STATE(from, to, kind, sent);
  };
  std::vector<MessageCount> counts_;
  u64 last_held_number_ = 0;
  SNOWFLK_STATE(filters_, held_, counts_, last_held_number_);
};

}  // namespace snowflk::sim
