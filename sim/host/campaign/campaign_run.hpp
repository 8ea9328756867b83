// Runs one shard of a campaign. It resumes where its directory says it stopped, and ends with its
// last seed or when it is asked to stop.
#pragma once

#include <optional>
#include <string>

#include "sim/host/campaign/campaign_lines.hpp"
#include "sim/host/search/driver.hpp"

namespace snowflk::tools {

struct ShardOptions {
  std::string out;  // the directory of all campaigns
  SearchLimits limits;
  std::optional<u64> failures_max;  // the shard stops when it has this many
  bool json = false;
};

/// The default name of a campaign: "swarm-1-1000000-1a2b3c4d". All shards of it have the same.
std::string campaign_name(const ShardIdentity& identity);
/// The directory of the shard's results: OUT/CAMPAIGN/shard-00003-of-00100.
std::string shard_directory(const std::string& out, const ShardIdentity& identity);

/// Prints each failure when it is found, and a line at the end.
Exit run_shard(const Loaded& loaded, const ShardIdentity& identity, const ShardOptions& options);

}  // namespace snowflk::tools
