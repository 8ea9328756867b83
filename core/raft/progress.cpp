// State transitions of a follower's `Progress`.
#include "core/raft/progress.hpp"

#include <algorithm>

namespace snowflk::raft {

void Inflight::add(LogIndex last, u64 bytes) {
  SNOWFLK_ASSERT(count_ < kMessagesMax);
  inflight_messages_[(oldest_message_slot_ + count_) % kMessagesMax] =
      SentMessage{.last = last, .bytes = bytes};
  count_ += 1;
  bytes_ += bytes;
}

void Inflight::acknowledge(LogIndex match) {
  while (count_ > 0 && inflight_messages_[oldest_message_slot_].last <= match) {
    SNOWFLK_ASSERT(bytes_ >= inflight_messages_[oldest_message_slot_].bytes);
    bytes_ -= inflight_messages_[oldest_message_slot_].bytes;
    oldest_message_slot_ = (oldest_message_slot_ + 1) % kMessagesMax;
    count_ -= 1;
  }
}

bool Progress::advance(LogIndex match) {
  // Replies may be reordered. Ignore stale ones.
  if (match <= match_index) return false;
  match_index = match;
  next_index = std::max(next_index, match.next());
  inflight.acknowledge(match);
  probe_sent = false;
  if (state == ProgressState::probe) {
    state = ProgressState::replicate;
    next_index = match.next();
    inflight.clear();
  }
  return true;
}

void Progress::probe_from(LogIndex next) {
  SNOWFLK_ASSERT(next > match_index);
  state = ProgressState::probe;
  next_index = next;
  probe_sent = false;
  inflight.clear();
}

}  // namespace snowflk::raft
