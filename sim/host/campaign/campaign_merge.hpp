// Merges shard results into a count and a few sample seeds per kind of failure.
//
// Merging is commutative, associative and idempotent, so files can be combined in any order and in
// stages. Of two checkpoints of the same shard, the later wins.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "sim/host/base/files.hpp"
#include "sim/host/campaign/campaign_lines.hpp"

namespace snowflk::host {

/// How many seeds are kept of each kind of failure.
inline constexpr std::size_t kSeedsPerKind = 4;
/// A merged file keeps the results of at most this many builds.
inline constexpr std::size_t kBuildsMax = 32;
/// The length limit of each seed list in `WeakPasses`, per shard.
inline constexpr std::size_t kWeakPerShard = 16;

/// Failures of one kind in one shard.
struct KindCount {
  u64 count = 0;
  u64 first = 0;  // the lowest failing seed
  u64 last = 0;

  static constexpr std::string_view kName = "kind";
  SNOWFLK_FIELDS(KindCount, count, first, last);
};

struct ShardSummary {
  BeginLine begin;
  ShardTotals so_far;
  WeakPasses weak;                         // truncated to `kWeakPerShard`
  std::map<std::string, KindCount> kinds;  // by signature
};

/// A kind of failure.
struct Kind {
  std::string build;
  std::string scenario;
  std::string mode;
  u64 scenario_hash = 0;
  std::string signature;
  friend auto operator<=>(const Kind&, const Kind&) = default;
};
Kind kind_of(const ShardIdentity& identity, const std::string& signature);

struct KeptFailure {
  BeginLine of;             // the shard that found it
  CampaignFailure failure;  // its `file` is relative to the working directory of the merge
};

/// A shard that has run only some of its seeds.
struct UndoneShard {
  u64 index = 0;
  u64 ran = 0;
  u64 seeds = 0;
};

/// The sum of one campaign's shards, as far as they are known.
struct CampaignSum {
  ShardIdentity identity;  // of its first shard
  u64 shards = 0;          // how many have results
  u64 shards_done = 0;
  std::vector<u64> missing;         // the first few shards without results
  std::vector<UndoneShard> undone;  // the first few incomplete shards
  u64 not_run = 0;                  // seeds, including those of missing shards
  ShardTotals totals;               // `digests` is unused
  WeakPasses weak;                  // truncated to `kWeakPerShard`
  std::vector<std::string> never;   // its fault coverage counters that are zero
};

/// The totals, the shard counts and `not_run` of all `campaigns` together.
CampaignSum total_of(const std::vector<CampaignSum>& campaigns);

class Merged {
 public:
  void add(const ShardSummary& shard);
  void add(const KeptFailure& failure);
  /// Adds the counter names of this shard's campaign. Returns false if another shard of the
  /// campaign says that it counts something else.
  [[nodiscard]] bool add_counters(const BeginLine& of, const std::vector<std::string>& counters);
  /// Keeps kBuildsMax builds: drops those without failures first, then the oldest. Returns how many
  /// builds were dropped.
  u64 drop_old_builds();

  [[nodiscard]] const std::map<std::string, ShardSummary>& shards() const { return shards_; }
  /// For each kind of failure, the seeds that fail after the fewest events come first.
  [[nodiscard]] const std::map<Kind, std::vector<KeptFailure>>& kept() const { return kept_; }
  /// A campaign's fault coverage counters, with the first line of one of its shards.
  struct Counters {
    BeginLine of;
    std::vector<std::string> names;
  };
  [[nodiscard]] const std::map<std::string, Counters>& counters() const { return counters_; }
  [[nodiscard]] bool knows_counters(const ShardIdentity& identity) const;
  /// Whether this has each shard of `other`, in the same or a later state.
  [[nodiscard]] bool includes(const Merged& other) const;
  [[nodiscard]] KindCount count(const Kind& kind) const;
  [[nodiscard]] std::vector<CampaignSum> campaigns() const;

 private:
  std::map<std::string, ShardSummary> shards_;  // by header line without timestamp
  std::map<Kind, std::vector<KeptFailure>> kept_;
  std::map<std::string, Counters> counters_;  // by campaign_key()
};

/// Adds what `path` holds to `merged`: a results file, a merged file, or a directory with results
/// files somewhere below it.
std::optional<FileProblem> read_into(const std::string& path, Merged& merged);
/// Writes a merged file. An earlier one needs no backup if `merged` includes it.
std::optional<FileProblem> write_merged(const std::string& path, const Merged& merged);
/// The lines of a merged file.
std::string to_text(const Merged& merged);

}  // namespace snowflk::host
