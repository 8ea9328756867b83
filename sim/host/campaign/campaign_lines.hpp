// The lines of a campaign's files: which shard it is, how far it has come, what failed. Each line
// is a JSON object; docs/test/CAMPAIGNS.md describes them.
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

/// The version of the lines: "snowflk.campaign/2". Format 1 has no excused and undecided seeds and
/// no fault coverage. Its files can be read and merged, but not resumed.
inline constexpr u32 kCampaignFormat = 2;
std::string campaign_schema(u32 format);

/// Which shard of which campaign it is. Shards with equal identities have equal lines, except for
/// the times in them.
struct ShardIdentity {
  std::string campaign;  // its directory's name
  std::string build;
  u32 generator = 0;
  std::string scenario;  // the file as it was named, or "swarm"
  std::string mode;      // of a swarm; else "scenario"
  u64 scenario_hash = 0;
  sim::SeedRange seeds;  // of all shards together
  Shard shard;
  u32 twice_ppm = 0;
  u32 ledger = 0;  // the number of fault coverage counters; 0: no --ledger
  u32 format = kCampaignFormat;
  friend bool operator==(const ShardIdentity&, const ShardIdentity&) = default;
};
/// The seeds of this shard. REQUIRES: the campaign has no fewer seeds than shards.
sim::SeedRange seeds_of(const ShardIdentity& identity);

/// How far a shard has come: its first `ran` seeds have been run.
struct ShardTotals {
  u64 ran = 0;
  u64 passed = 0;
  u64 failed = 0;
  u64 twice = 0;  // how many of them were run twice and compared
  u64 events = 0;
  u64 wall_ns = 0;  // of all processes that worked on it, one after the other
  Digest digests;   // the chain of all runs' digests, in the order of seeds
  // Among those that passed:
  u64 excused = 0;
  u64 undecided = 0;
  std::vector<u64> ledger = {};  // their counts; empty: no --ledger, or no runs yet
  Evidence evidence = {};        // empty in the files of releases before 0.4
  static constexpr std::string_view kName = "so_far";
  /// The counts that every format has.
  SNOWFLK_FIELDS(ShardTotals, ran, passed, failed, twice, events, wall_ns);
  friend bool operator==(const ShardTotals&, const ShardTotals&) = default;
};

/// Adds the counts of another seed or shard.
void add_row(std::vector<u64>& ledger, const std::vector<u64>& row);
/// How many counters are zero.
u64 zeros_of(const std::vector<u64>& ledger);

/// A seed that failed.
struct CampaignFailure {
  u64 seed = 0;
  std::string signature;  // equal for failures of the same kind
  std::string verdict;
  std::string property;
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

/// The seeds whose pass proves less than others, in ascending order (docs/test/CAMPAIGNS.md).
struct WeakPasses {
  std::vector<u64> excused = {};
  std::vector<u64> undecided = {};
  void append(const WeakPasses& more);
  /// Keeps the first `count` of each.
  void cut(std::size_t count);
  friend bool operator==(const WeakPasses&, const WeakPasses&) = default;
};

struct BeginLine {
  ShardIdentity identity;
  u64 begun_s = 0;  // Unix time
};
/// The totals so far, and the failure that the line reports, if it reports one.
struct ProgressLine {
  std::optional<CampaignFailure> failure = {};
  ShardTotals so_far = {};
  WeakPasses weak = {};  // since the line before
};

// Each returns one line, without its end. Progress is written in the newest format.
std::string begin_line(const ShardIdentity& identity, u64 begun_s);
/// Equal for all shards of a campaign: the first line of its shard 0, without the time.
std::string campaign_key(ShardIdentity identity);
std::string counters_line(const std::vector<std::string>& counters);
std::string progress_line(const ProgressLine& progress);

// These return nothing if `line` is no such line.
std::optional<BeginLine> parse_begin(std::string_view line);
std::optional<std::vector<std::string>> parse_counters(std::string_view line);
/// The file of the line began with `identity`.
std::optional<ProgressLine> parse_progress(std::string_view line, const ShardIdentity& identity);

}  // namespace snowflk::host
