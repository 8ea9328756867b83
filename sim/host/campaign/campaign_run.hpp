// Runs one shard of a campaign, resuming from the checkpoint in its directory, until all of its
// seeds have run or a stop is requested.
#pragma once

#include <optional>
#include <string>

#include "sim/host/campaign/campaign_lines.hpp"
#include "sim/host/search/driver.hpp"

namespace snowflk::host {

/// The default name of a campaign: "swarm-1-1000000-1a2b3c4d". It is the same for all shards.
std::string campaign_name(const ShardIdentity& identity);

/// Prints each failure when it is found, and a summary. `out` is the directory of all campaigns.
Exit run_shard(const LoadedScenario& loaded, const ShardIdentity& identity, const std::string& out,
               SearchOptions options);

}  // namespace snowflk::host
