// What several tests of campaigns share.
#pragma once

#include <regex>
#include <string>
#include <vector>

#include "sim/host/campaign/campaign_merge.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::testing {

/// A scenario that passes only for the seeds in which node 1 is elected.
inline const std::string kSometimes = R"({"story": "Node 1 leads.", "nodes": 3,
  "script": [{"until": "leader", "as": "a"}], "expect": {"leader": 1}})";
/// A scenario that passes for every seed.
inline const std::string kAlways = R"({"format": 3,
    "story": "Somebody leads.", "nodes": 3,
  "script": [{"until": "leader", "as": "a"}]})";

/// `text` with all times replaced by 0.
inline std::string timeless(const std::string& text) {
  static const std::regex kTimes{R"x("(wall_ns|begun_s)":[0-9]+)x"};
  return std::regex_replace(text, kTimes, R"x("$1":0)x");
}

/// One of four shards of a campaign with 400 seeds.
inline host::ShardIdentity identity_of(u64 shard, const std::string& build = "1") {
  return host::ShardIdentity{.campaign = "c",
                             .build = build,
                             .scenario = "swarm",
                             .mode = "lite",
                             .scenario_hash = 7,
                             .seeds = {.first = 1, .last = 400},
                             .shard = {.index = shard, .count = 4},
                             .rerun_ppm = 0};
}

/// Merges the results files at `paths`.
inline host::MergedResults merged_of(const std::vector<std::string>& paths) {
  host::MergedResults merged;
  for (const std::string& path : paths) {
    const auto problem = host::merge_results_from(path, merged);
    INFO((problem ? problem->message : ""));
    REQUIRE(!problem);
  }
  return merged;
}

}  // namespace snowflk::testing
