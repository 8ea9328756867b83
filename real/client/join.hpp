// What a node needs to know of its cluster before it starts, if `peers` does not say it.
#pragma once

#include <string>

#include "real/client/access.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {

/// Completes `config` from the data directory, and from the node at `config.join` if the directory
/// does not know the members. It changes nothing on the disk. Sets `warning` if the node starts
/// although it could not ask. The server then retries with `config.join_query`.
Result<void> learn_of_cluster(Config& config, std::string& warning);

/// The part of that which needs no other node: checks the node's address, takes its number from its
/// certificate, and reads what it shows at `config.join`.
Result<Access> prepare_to_join(Config& config);

}  // namespace snowflk::real
