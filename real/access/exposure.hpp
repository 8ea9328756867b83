// Decides whether a port may be reachable from other machines.
//
// The client port needs a login, and the peer port needs TLS, unless `allow_unprotected` names the
// port. The metrics port has no default address, so setting one is consent enough.
#pragma once

#include <string>
#include <vector>

#include "real/access/users.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {

/// The ports that other machines can reach.
struct ExposedPorts {
  bool clients = false;
  bool peers = false;
  bool metrics = false;
};

/// Whether the peer protocol may be spoken with other machines, in either direction.
bool allows_remote_peers(const Config& config);
/// Fails if one of `ports` would admit a stranger without the operator's consent.
Result<void> check_exposure(ExposedPorts ports, const Config& config, const Users& users);
/// Returns a warning for each of `ports` that lacks authentication or encryption.
std::vector<std::string> exposure_warnings(ExposedPorts ports, const Config& config,
                                           const Users& users);

}  // namespace snowflk::real
