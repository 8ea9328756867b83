// The name by which a certificate says which node of which cluster holds it.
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

/// "urn:snowflk:cluster:7:node:2". It stands among the certificate's alternative names.
std::string uri_of(PeerName name);
/// Accepts only what uri_of() writes.
std::optional<PeerName> parse_peer_name(std::string_view uri);
/// "node 2 of cluster 7", or "no node".
std::string text_of(const std::optional<PeerName>& name);

}  // namespace snowflk::real
