// The records in a campaign's files: shard identity, progress and failures. Each is one line of
// JSON; see docs/test/SEARCH.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"
#include "sim/host/run/verdict.hpp"
#include "sim/host/search/shard.hpp"

namespace snowflk::host {

/// The format version: "snowflk.campaign/2". Version 1 lacks the `convergence_exempt` and
/// `undecided` counts and fault coverage. Its files can be read and merged, but not resumed.
inline constexpr u32 kCampaignFormat = 2;
std::string campaign_schema(u32 format);

/// Identifies a shard and its campaign. Equal identities produce equal results, apart from timings.
struct ShardIdentity {
  std::string campaign;  // also the directory name
  std::string build;
  std::string scenario;  // the scenario path as given, or "swarm"
  std::string mode;      // the swarm mode, or "scenario"
  u64 scenario_hash = 0;
  sim::SeedRange seeds;  // of all shards together
  Shard shard;
  u32 rerun_ppm = 0;
  u32 fault_coverage = 0;  // the number of fault coverage counters; 0: no --ledger
  u32 format = kCampaignFormat;
  friend bool operator==(const ShardIdentity&, const ShardIdentity&) = default;
};
/// The seeds of this shard. REQUIRES: the campaign has no fewer seeds than shards.
sim::SeedRange seeds_of(const ShardIdentity& identity);

/// A shard's progress: the totals over its first `ran` seeds.
struct ShardTotals {
  u64 ran = 0;
  u64 passed = 0;
  u64 failed = 0;
  u64 twice = 0;  // seeds run twice to check determinism
  u64 events = 0;
  u64 wall_ns = 0;  // summed over all resumptions
  Digest digests;   // hash chain of the runs' digests, in seed order
  // Passing runs that were exempt from the convergence check, and those in which the
  // linearizability search hit its limit.
  u64 convergence_exempt = 0;
  u64 undecided = 0;
  std::vector<u64> fault_coverage = {};  // fault coverage counts; empty without --ledger or runs
  Evidence evidence = {};                // empty in the files of releases before 0.4
  static constexpr std::string_view kName = "so_far";
  /// The fields common to all format versions.
  SNOWFLK_FIELDS(ShardTotals, ran, passed, failed, twice, events, wall_ns);
  friend bool operator==(const ShardTotals&, const ShardTotals&) = default;
};

/// Adds the coverage counts of another seed or shard to `fault_coverage`, element by element.
void add_coverage_counts(std::vector<u64>& fault_coverage, const std::vector<u64>& added_counts);
/// How many counters are zero.
u64 count_zero_counters(const std::vector<u64>& fault_coverage);

/// A seed that failed.
struct CampaignFailure {
  u64 seed = 0;
  std::string signature;  // equal for failures of the same kind
  std::string verdict;
  std::string property;
  /// The error message.
  std::string sentence;
  u64 events = 0;
  u64 virtual_ns = 0;
  std::string digest;
  std::string repro;  // the command that repeats it
  std::string file;   // its trace, in the shard's directory; empty: none was kept
  static constexpr std::string_view kName = "failure";
  SNOWFLK_FIELDS(CampaignFailure, seed, signature, verdict, property, sentence, events, virtual_ns,
                 digest, repro, file);
  friend bool operator==(const CampaignFailure&, const CampaignFailure&) = default;
};

/// Seeds that passed without a convergence check (`convergence_exempt`) or with an incomplete
/// linearizability search (`undecided`), in ascending order.
struct PartlyCheckedSeeds {
  std::vector<u64> convergence_exempt = {};
  std::vector<u64> undecided = {};
  void append(const PartlyCheckedSeeds& more);
  /// Truncates both lists to `count` seeds.
  void truncate_to(std::size_t count);
  friend bool operator==(const PartlyCheckedSeeds&, const PartlyCheckedSeeds&) = default;
};

struct ShardHeader {
  ShardIdentity identity;
  u64 started_unix_s = 0;  // Unix time
};
/// A checkpoint of the running totals, optionally with a new failure.
struct ProgressLine {
  std::optional<CampaignFailure> failure = {};
  ShardTotals cumulative = {};
  PartlyCheckedSeeds partly_checked = {};  // only those since the previous line
};

// Each returns one line without a newline. Progress is written in the newest format.
std::string shard_header_line(const ShardIdentity& identity, u64 started_unix_s);
/// A key shared by all shards of a campaign: the header line of shard 0 with a zero timestamp.
std::string campaign_key(ShardIdentity identity);
std::string counters_line(const std::vector<std::string>& counters);
std::string progress_line(const ProgressLine& progress);

// The parsers return nullopt for a malformed line.
std::optional<ShardHeader> parse_shard_header(std::string_view line);
std::optional<std::vector<std::string>> parse_counters(std::string_view line);
/// `identity` comes from the file's header line.
std::optional<ProgressLine> parse_progress(std::string_view line, const ShardIdentity& identity);

}  // namespace snowflk::host
