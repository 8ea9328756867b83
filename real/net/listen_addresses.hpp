// Resolves a node's listen addresses before it opens anything.
//
// A node listens only where its addresses point. It never falls back to a wider address.
#pragma once

#include <string>

#include "real/access/exposure.hpp"
#include "real/net/socket.hpp"

namespace snowflk::real {

/// Blocks until every listen address resolves, or until `deadline`.
void await_listen_addresses(const Config& config, Instant deadline = kNever);

struct ResolvedListenAddresses {
  ExposedPorts exposed;
  /// A name of the client or peer port, other than `localhost`, that resolves only to loopback.
  /// Debian and Ubuntu map a machine's own name so, and other machines then cannot connect.
  std::string loopback_name;
};

/// Fails if an address does not resolve, or if there is a `loopback_name` although a member is on
/// another machine.
Result<ResolvedListenAddresses> resolve_listen_addresses(const Config& config);

/// Why a node with a `loopback_name` cannot work with `member`, which is at `endpoint`.
std::string loopback_name_error(const std::string& name, NodeId member, const Endpoint& endpoint);

}  // namespace snowflk::real
