// Determines which shard of a campaign or hunt this process runs, from the command line or a job
// scheduler's environment variables. Shards count from 0: 0/4 is the first of four.
#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <string>

#include "core/base/types.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host {

struct Shard {
  u64 index = 0;
  u64 count = 1;  // index < count
  friend bool operator==(const Shard&, const Shard&) = default;
};
/// Formats a shard as "index/count".
std::string print(const Shard& shard);
std::expected<Shard, std::string> parse_shard(std::string_view text);

/// The sharding options on the command line.
struct ShardRequest {
  std::string shard;          // --shard i/n; empty: not given
  std::optional<u64> shards;  // --shards n, for schedulers that set the index only
  bool has_seeds = false;     // --seeds or --count was given
};

/// Returns the value of an environment variable, or null.
using Environment = std::function<const char*(const char* name)>;

/// Looks at --shard first, then at SNOWFLK_SHARD, then at the variables of Slurm arrays, Kubernetes
/// Indexed Jobs, Bazel's test sharding and GNU parallel. Without any of them there is one shard. If
/// two of them contradict each other, or something is missing, the error says so.
std::expected<Shard, std::string> find_shard(const ShardRequest& request,
                                             const Environment& environment);

/// Looks up a variable in the real process environment.
const char* environment(const char* name);
/// find_shard() for this process and its options --shard and --shards. Prints the problem.
OrExit<Shard> resolve_shard(const std::string& shard, const std::string& shards, bool has_seeds);

/// The GNU parallel job number, from 1. Returns nullopt outside GNU parallel, or if --shard,
/// --shards or SNOWFLK_SHARD is given.
std::optional<u64> gnu_parallel_job_number(const std::string& shard, const std::string& shards);

/// The seeds of `shard`. The ranges of the shards follow each other, and their lengths differ by at
/// most one. Returns nothing if there are fewer seeds than shards.
std::optional<sim::SeedRange> seeds_of(const sim::SeedRange& all_seeds, const Shard& shard);

}  // namespace snowflk::host
