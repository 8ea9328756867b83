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
  void begin() { move_to_peer(current_peer_, 0); }
  /// Makes the next request go to the peer at `peer_index` first.
  void prefer_peer(std::size_t peer_index) { current_peer_ = peer_index; }
  /// Moves on to the next peer, because the current one cannot help.
  void skip_peer() { move_to_peer((current_peer_ + 1) % size(), peers_tried_ + 1); }
  /// Returns the peer to send to now, or NodeId{} while waiting or after all peers have been tried.
  NodeId next_recipient(Instant now, const Peers& connections) {
    if (now >= peer_reply_deadline_) timed_out_peers_ |= 1U << current_peer_;
    while (!all_peers_tried() && (timed_out_peers_ >> current_peer_ & 1U) != 0) skip_peer();
    if (all_peers_tried() || request_sent_) return {};
    request_sent_ = connections.epoch(peers_[current_peer_]) != 0;
    if (request_sent_ || peer_reply_deadline_ == kNever) peer_reply_deadline_ = now + timeout_;
    return request_sent_ ? peers_[current_peer_] : NodeId{};
  }

  [[nodiscard]] bool awaits_reply_from(NodeId peer) const {
    return request_sent_ && peers_[current_peer_] == peer;
  }
  [[nodiscard]] bool all_peers_tried() const { return peers_tried_ == size(); }
  [[nodiscard]] bool all_answered() const { return timed_out_peers_ == 0; }
  [[nodiscard]] Instant deadline() const { return peer_reply_deadline_; }

 private:
  void move_to_peer(std::size_t at, std::size_t peers_tried) {
    current_peer_ = at;
    peers_tried_ = peers_tried;
    request_sent_ = false;
    peer_reply_deadline_ = kNever;
  }

  std::vector<NodeId> peers_;
  Duration timeout_;
  std::size_t current_peer_ = 0;
  std::size_t peers_tried_ = 0;
  u32 timed_out_peers_ = 0;  // bit mask of peers that timed out
  bool request_sent_ = false;
  Instant peer_reply_deadline_ = kNever;
  SNOWFLK_STATE(peers_, timeout_, current_peer_, peers_tried_, timed_out_peers_, request_sent_,
                peer_reply_deadline_);
};

}  // namespace snowflk::node
