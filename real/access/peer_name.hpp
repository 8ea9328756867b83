// The identity in a node's certificate: a cluster id and a node id.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::real {

struct PeerName {
  ClusterId cluster;
  NodeId node;
  friend bool operator==(const PeerName&, const PeerName&) = default;
};

/// The URI used as a subject alternative name, e.g. "urn:snowflk:cluster:7:node:2".
std::string uri_of(PeerName name);
/// Accepts only what uri_of() writes.
std::optional<PeerName> parse_peer_name(std::string_view uri);
/// Formats `name` for messages: "node 2 of cluster 7", or "no node" for nullopt.
std::string text_of(const std::optional<PeerName>& name);

}  // namespace snowflk::real
