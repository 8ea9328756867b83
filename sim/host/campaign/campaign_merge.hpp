// Merges shard results into a count and a few sample seeds per kind of failure.
//
// Merging is commutative, associative and idempotent, so files can be combined in any order and in
// stages. Of two checkpoints of the same shard, the later wins.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "sim/host/base/exit_codes.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/campaign/campaign_lines.hpp"

namespace snowflk::host {

/// How many seeds are kept of each kind of failure.
inline constexpr std::size_t kSeedsPerKind = 4;
/// A merged file keeps the results of at most this many builds.
inline constexpr std::size_t kBuildsMax = 32;
/// The length limit of each seed list in `PartlyCheckedSeeds`, per shard.
inline constexpr std::size_t kPartlyCheckedPerShard = 16;

/// Failures of one kind in one shard.
struct FailureKindCount {
  u64 count = 0;
  u64 first = 0;  // the lowest failing seed
  u64 last = 0;

  static constexpr std::string_view kName = "kind";
  SNOWFLK_FIELDS(FailureKindCount, count, first, last);
};

struct ShardSummary {
  ShardHeader begin;
  ShardTotals cumulative;
  PartlyCheckedSeeds partly_checked;              // truncated to `kPartlyCheckedPerShard`
  std::map<std::string, FailureKindCount> kinds;  // by signature
};

/// The key by which failures are grouped.
struct FailureKind {
  std::string build;
  std::string scenario;
  std::string mode;
  u64 scenario_hash = 0;
  std::string signature;
  friend auto operator<=>(const FailureKind&, const FailureKind&) = default;
};
FailureKind kind_of(const ShardIdentity& identity, const std::string& signature);

struct SampleFailure {
  ShardHeader header;       // the shard that found it
  CampaignFailure failure;  // its `file` is relative to the working directory of the merge
};

/// A shard that has run only some of its seeds.
struct IncompleteShard {
  u64 index = 0;
  u64 ran = 0;
  u64 seeds = 0;
};

/// Totals over those shards of one campaign that have results.
struct CampaignTotals {
  ShardIdentity identity;  // of its first shard
  u64 shards = 0;          // number of shards with results
  u64 shards_done = 0;
  std::vector<u64> missing;                 // the first few shards without results
  std::vector<IncompleteShard> incomplete;  // the first few incomplete shards
  u64 not_run = 0;                          // seeds, including those of missing shards
  ShardTotals totals;  // `digests` is unused, and `passed` is 0 if it is inconclusive
  bool is_inconclusive = false;
  PartlyCheckedSeeds partly_checked;        // truncated to `kPartlyCheckedPerShard`
  std::vector<std::string> unhit_counters;  // names of the coverage counters that are zero
};

/// The totals, the shard counts and `not_run` of all `campaigns` together.
CampaignTotals sum_campaign_totals(const std::vector<CampaignTotals>& campaigns);

class MergedResults {
 public:
  void add(const ShardSummary& shard);
  void add(const SampleFailure& failure);
  /// Adds the coverage counter names of this shard's campaign. Returns false if another shard of
  /// the campaign has different names.
  [[nodiscard]] bool add_counters(const ShardHeader& header,
                                  const std::vector<std::string>& counters);
  /// Keeps kBuildsMax builds: drops those without failures first, then the oldest. Returns how many
  /// builds were dropped.
  u64 drop_old_builds();

  [[nodiscard]] const std::map<std::string, ShardSummary>& shards() const { return shards_; }
  /// For each kind of failure, the seeds that fail after the fewest events come first.
  [[nodiscard]] const std::map<FailureKind, std::vector<SampleFailure>>& samples() const {
    return samples_;
  }
  /// A campaign's fault coverage counters, with the first line of one of its shards.
  struct Counters {
    ShardHeader header;
    std::vector<std::string> names;
  };
  [[nodiscard]] const std::map<std::string, Counters>& counters() const { return counters_; }
  [[nodiscard]] bool has_counter_names(const ShardIdentity& identity) const;
  /// Whether every shard in `other` is also here, with at least as many seeds run.
  [[nodiscard]] bool includes(const MergedResults& other) const;
  [[nodiscard]] FailureKindCount count(const FailureKind& kind) const;
  [[nodiscard]] std::vector<CampaignTotals> campaigns() const;

 private:
  std::map<std::string, ShardSummary> shards_;  // by header line without timestamp
  std::map<FailureKind, std::vector<SampleFailure>> samples_;
  std::map<std::string, Counters> counters_;  // by campaign_key()
};

/// Adds what `path` holds to `merged`: a results file, a merged file, or a directory with results
/// files somewhere below it.
std::optional<FileError> merge_results_from(const std::string& path, MergedResults& merged);
/// Writes a merged file. An earlier one needs no backup if `merged` includes it.
std::optional<FileError> write_merged(const std::string& path, const MergedResults& merged);
/// The lines of a merged file.
std::string to_text(const MergedResults& merged);

std::string html_report(const MergedResults& merged);

std::string summary_of(const MergedResults& merged);
/// 42 if a seed failed or a campaign tested nothing, else 8 if seeds were not run, else 0.
Exit exit_code_for(const MergedResults& merged);
/// Prints the warnings and the summary, and returns the exit code.
Exit print_summary(const MergedResults& merged);

}  // namespace snowflk::host
