// Where a request came from: a client of this node, or a peer that forwards for its own client.
#pragma once

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/io/boundary.hpp"

namespace snowflk::node {

/// Identifies a forwarded request. Unique on the forwarding node until it restarts.
struct ForwardId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(ForwardId, ForwardId) = default;
};

struct Origin {
  enum class Kind : u8 { nobody, client, peer };

  Kind kind = Kind::nobody;  // `nobody` if no client waits for the reply
  ClientId client;
  RequestId request;
  NodeId peer;
  u64 epoch = 0;  // epoch of the stream on which the peer's request arrived
  ForwardId forward;
  SNOWFLK_STATE(kind, client, request, peer, epoch, forward);

  static Origin of_client(ClientId client, RequestId request) {
    Origin origin;
    origin.kind = Kind::client;
    origin.client = client;
    origin.request = request;
    return origin;
  }
  static Origin of_peer(NodeId peer, u64 epoch, ForwardId forward) {
    Origin origin;
    origin.kind = Kind::peer;
    origin.peer = peer;
    origin.epoch = epoch;
    origin.forward = forward;
    return origin;
  }
  [[nodiscard]] bool is_client(ClientId id) const { return kind == Kind::client && client == id; }
};

}  // namespace snowflk::node
