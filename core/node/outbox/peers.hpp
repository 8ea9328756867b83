// The streams to peers, each with its epoch; and whose disks are full.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

class Peers {
 public:
  explicit Peers(const std::vector<NodeId>& voters) {
    for (const NodeId voter : voters) streams_.push_back(Stream{.peer = voter});
  }

  /// Ignores an epoch that is older than the present one: the news came late.
  void up(NodeId peer, u64 epoch) {
    Stream* stream = find(peer);
    if (stream == nullptr || epoch <= stream->newest) return;
    stream->newest = epoch;
    stream->stands = true;
  }
  void down(NodeId peer, u64 epoch) {
    Stream* stream = find(peer);
    if (stream == nullptr || epoch < stream->newest) return;
    stream->newest = epoch;
    stream->stands = false;
  }
  /// The epoch of the stream to `peer`; zero if there is none.
  [[nodiscard]] u64 epoch(NodeId peer) const {
    const auto found = std::ranges::find(streams_, peer, &Stream::peer);
    if (found == streams_.end() || !found->stands) return 0;
    return found->newest;
  }

  /// The disk of `peer` counts as full until then.
  void set_full_until(NodeId peer, Instant until) {
    if (Stream* stream = find(peer)) stream->full_until = until;
  }
  [[nodiscard]] bool is_full(NodeId peer, Instant now) const {
    const auto found = std::ranges::find(streams_, peer, &Stream::peer);
    return found != streams_.end() && now < found->full_until;
  }
  [[nodiscard]] bool any_is_full(Instant now) const {
    return std::ranges::any_of(streams_, [&](const Stream& one) { return now < one.full_until; });
  }
  /// `peer` waits to be rebuilt, and takes no entries until then.
  void set_out_until(NodeId peer, Instant until) {
    if (Stream* stream = find(peer)) stream->out_until = until;
  }
  /// How many peers are connected, and neither full nor out.
  [[nodiscard]] std::size_t with_room(Instant now) const {
    return static_cast<std::size_t>(std::ranges::count_if(streams_, [&](const Stream& one) {
      return one.stands && now >= std::max(one.full_until, one.out_until);
    }));
  }

 private:
  struct Stream {
    NodeId peer;
    u64 newest = 0;
    bool stands = false;
    Instant full_until{};
    Instant out_until{};
    SNOWFLK_STATE(peer, newest, stands, full_until, out_until);
  };

  Stream* find(NodeId peer) {
    const auto found = std::ranges::find(streams_, peer, &Stream::peer);
    return found == streams_.end() ? nullptr : &*found;
  }

  std::vector<Stream> streams_;
  SNOWFLK_STATE(streams_);
};

}  // namespace snowflk::node
