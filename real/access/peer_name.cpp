#include "real/access/peer_name.hpp"

#include <charconv>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

constexpr std::string_view kPeerUriPrefix = "urn:snowflk:cluster:";

}  // namespace

std::string uri_of(PeerName name) {
  return fmt::format("{}{}:node:{}", kPeerUriPrefix, name.cluster.value, name.node.value);
}

std::optional<PeerName> parse_peer_name(std::string_view uri) {
  if (!uri.starts_with(kPeerUriPrefix)) return std::nullopt;
  PeerName name;
  const char* const end = uri.data() + uri.size();
  std::from_chars(uri.data() + kPeerUriPrefix.size(), end, name.cluster.value);
  std::from_chars(uri.data() + uri.rfind(':') + 1, end, name.node.value);
  if (uri != uri_of(name)) return std::nullopt;
  return name;
}

std::string text_of(const std::optional<PeerName>& name) {
  if (!name) return "no node";
  return fmt::format("node {} of cluster {}", name->node.value, name->cluster.value);
}

}  // namespace snowflk::real
