// Cluster discovery at startup, for a node whose `peers` setting does not list the initial members.
#pragma once

#include <string>

#include "real/client/access.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {

/// Completes `config` from the data directory, or from the node at `config.join` if the directory
/// has no member list. Writes nothing to disk. Sets `warning` if the query failed but the node can
/// start anyway; the server then retries with `config.join_query`.
Result<void> discover_cluster(Config& config, std::string& warning);

/// The local part of joining: checks this node's address, takes its id from its certificate, and
/// loads the credentials for `config.join`.
Result<ClientAccess> prepare_to_join(Config& config);

}  // namespace snowflk::real
