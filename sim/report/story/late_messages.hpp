// Recognizes a message that many later ones have overtaken. It often explains what follows, but
// looks like any other message of its kind.
#pragma once

#include <map>
#include <set>

#include "sim/base/record.hpp"

namespace snowflk::sim::story {

class LateMessages {
 public:
  /// Notes a delivery. `sent_in` is the event in which the sender sent the message.
  bool is_late(NodeId from, NodeId to, EventId sent_in) {
    std::multiset<u64>& newest = newest_delivered_[{from, to}];
    newest.insert(sent_in.value);
    if (newest.size() <= kOvertakersMin) return false;
    const u64 oldest = newest.extract(newest.begin()).value();
    return oldest == sent_in.value && !newest.contains(oldest);
  }

 private:
  static constexpr std::size_t kOvertakersMin = 4;
  std::map<std::pair<NodeId, NodeId>, std::multiset<u64>> newest_delivered_;  // by link
};

}  // namespace snowflk::sim::story
