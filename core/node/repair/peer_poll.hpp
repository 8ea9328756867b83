// Sends a request to one peer at a time, so that only one of them returns a large reply.
//
// The peer that answered last is tried first. A peer that timed out is not tried again.
#pragma once

#include <utility>
#include <vector>

#include "core/node/outbox/peers.hpp"

namespace snowflk::node {

class PeerPoll {
 public:
  PeerPoll() = default;
  PeerPoll(std::vector<NodeId> peers, Duration timeout)
      : peers_(std::move(peers)), timeout_(timeout) {}

  [[nodiscard]] std::size_t size() const { return peers_.size(); }
  /// Starts a new request.
  void begin() { follow_redirect(at_, 0); }
  /// Tries the `nth` peer first for the next request.
  void prefer(std::size_t nth) { at_ = nth; }
  /// Moves on to the next peer, because the current one cannot help.
  void pass() { follow_redirect((at_ + 1) % size(), passed_ + 1); }
  /// Returns the peer to send to now, or NodeId{} while waiting or after all peers have been tried.
  NodeId due(Instant now, const Peers& streams) {
    if (now >= until_) silent_ |= 1U << at_;
    while (!is_over() && (silent_ >> at_ & 1U) != 0) pass();
    if (is_over() || sent_) return {};
    sent_ = streams.epoch(peers_[at_]) != 0;
    if (sent_ || until_ == kNever) until_ = now + timeout_;
    return sent_ ? peers_[at_] : NodeId{};
  }

  [[nodiscard]] bool awaits(NodeId peer) const { return sent_ && peers_[at_] == peer; }
  [[nodiscard]] bool is_over() const { return passed_ == size(); }
  [[nodiscard]] bool all_answered() const { return silent_ == 0; }
  [[nodiscard]] Instant deadline() const { return until_; }

 private:
  void follow_redirect(std::size_t at, std::size_t passed) {
    at_ = at;
    passed_ = passed;
    sent_ = false;
    until_ = kNever;
  }

  std::vector<NodeId> peers_;
  Duration timeout_;
  std::size_t at_ = 0;
  std::size_t passed_ = 0;
  u32 silent_ = 0;  // bit mask of peers that timed out
  bool sent_ = false;
  Instant until_ = kNever;
  SNOWFLK_STATE(peers_, timeout_, at_, passed_, silent_, sent_, until_);
};

}  // namespace snowflk::node
