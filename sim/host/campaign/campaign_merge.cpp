#include "sim/host/campaign/campaign_merge.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "sim/host/run/verdict.hpp"

namespace snowflk::host {
namespace {

constexpr std::size_t kShardsShown = 16;

/// Failures after fewer events come first, because they are easier to read. The other fields make
/// the order total.
bool fails_sooner(const SampleFailure& a, const SampleFailure& b) {
  const auto rank = [](const SampleFailure& each) {
    return std::tuple{each.failure.events, each.failure.seed,
                      shard_header_line(each.header.identity, 0), each.failure.file.empty(),
                      each.failure.file};
  };
  return rank(a) < rank(b);
}

bool same_run(const SampleFailure& a, const SampleFailure& b) {
  return a.failure.seed == b.failure.seed && a.header.identity == b.header.identity;
}

/// If there are too many builds, those with the lowest rank are dropped.
struct BuildRank {
  bool has_failures = false;
  u64 started_unix_s = 0;
  std::string build;
  friend auto operator<=>(const BuildRank&, const BuildRank&) = default;
};

}  // namespace

FailureKind kind_of(const ShardIdentity& identity, const std::string& signature) {
  return FailureKind{.build = identity.build,
                     .scenario = identity.scenario,
                     .mode = identity.mode,
                     .scenario_hash = identity.scenario_hash,
                     .signature = signature};
}

void MergedResults::add(const ShardSummary& shard) {
  ShardSummary& existing =
      shards_.try_emplace(shard_header_line(shard.begin.identity, 0), shard).first->second;
  const auto rank = [](const ShardSummary& each) {
    return std::pair{each.cumulative.ran, each.begin.started_unix_s};
  };
  if (rank(existing) < rank(shard)) existing = shard;
}

bool MergedResults::add_counters(const ShardHeader& header,
                                 const std::vector<std::string>& counters) {
  const auto [at, is_new] = counters_.try_emplace(campaign_key(header.identity),
                                                  Counters{.header = header, .names = counters});
  Counters& existing = at->second;
  const auto rank = [](const ShardHeader& begin) {
    return std::pair{shard_header_line(begin.identity, 0), begin.started_unix_s};
  };
  if (rank(header) < rank(existing.header)) existing.header = header;  // independent of merge order
  return existing.names == counters;
}

bool MergedResults::has_counter_names(const ShardIdentity& identity) const {
  return counters_.contains(campaign_key(identity));
}

void MergedResults::add(const SampleFailure& failure) {
  auto& samples = samples_[kind_of(failure.header.identity, failure.failure.signature)];
  const auto position = std::ranges::lower_bound(samples, failure, fails_sooner);
  const auto previous = position == samples.begin() ? position : std::prev(position);
  const auto is_same_run = [&](const SampleFailure& each) { return same_run(each, failure); };
  if (position != samples.end() && is_same_run(*position)) {
    *position = failure;  // A duplicate run: keep the copy whose trace path sorts first.
    return;
  }
  if (previous != samples.end() && is_same_run(*previous)) return;
  samples.insert(position, failure);
  if (samples.size() > kSeedsPerKind) samples.pop_back();
}

u64 MergedResults::drop_old_builds() {
  std::map<std::string, BuildRank> builds;
  for (const auto& [key, shard] : shards_) {
    BuildRank& rank = builds[shard.begin.identity.build];
    rank.build = shard.begin.identity.build;
    rank.has_failures = rank.has_failures || shard.cumulative.failed > 0;
    rank.started_unix_s = std::max(rank.started_unix_s, shard.begin.started_unix_s);
  }
  std::set<BuildRank> ranks;
  for (const auto& [build, rank] : builds) ranks.insert(rank);
  const u64 dropped = ranks.size() - std::min(ranks.size(), kBuildsMax);
  while (ranks.size() > kBuildsMax) {
    const std::string build = ranks.begin()->build;
    ranks.erase(ranks.begin());
    std::erase_if(shards_,
                  [&](const auto& each) { return each.second.begin.identity.build == build; });
    std::erase_if(samples_, [&](const auto& each) { return each.first.build == build; });
    std::erase_if(counters_,
                  [&](const auto& each) { return each.second.header.identity.build == build; });
  }
  return dropped;
}

bool MergedResults::includes(const MergedResults& other) const {
  return std::ranges::all_of(other.shards_, [&](const auto& other_shard) {
    const auto own_shard = shards_.find(other_shard.first);
    return own_shard != shards_.end() &&
           own_shard->second.cumulative.ran >= other_shard.second.cumulative.ran;
  });
}

FailureKindCount MergedResults::count(const FailureKind& kind) const {
  FailureKindCount sum;
  for (const auto& [key, shard] : shards_) {
    const auto found = shard.kinds.find(kind.signature);
    if (found == shard.kinds.end() || kind_of(shard.begin.identity, kind.signature) != kind) {
      continue;
    }
    sum.first = sum.count == 0 ? found->second.first : std::min(sum.first, found->second.first);
    sum.last = std::max(sum.last, found->second.last);
    sum.count += found->second.count;
  }
  return sum;
}

namespace {

void accumulate_totals(ShardTotals& totals, const ShardTotals& other_totals) {
  apply_to_fields<ShardTotals>(
      [&](const auto&... field) { ((totals.*field.member += other_totals.*field.member), ...); });
  totals.convergence_exempt += other_totals.convergence_exempt;
  totals.undecided += other_totals.undecided;
  totals.evidence.add(other_totals.evidence);
  add_coverage_counts(totals.fault_coverage, other_totals.fault_coverage);
}

void accumulate_totals(CampaignTotals& sum, const ShardSummary& shard) {
  sum.identity = shard.begin.identity;
  sum.identity.shard.index = 0;
  sum.shards += 1;
  const u64 seeds = size_of(seeds_of(shard.begin.identity));
  sum.shards_done += shard.cumulative.ran == seeds ? 1 : 0;
  if (shard.cumulative.ran < seeds && sum.incomplete.size() < kShardsShown) {
    sum.incomplete.push_back(
        {.index = shard.begin.identity.shard.index, .ran = shard.cumulative.ran, .seeds = seeds});
  }
  accumulate_totals(sum.totals, shard.cumulative);
  sum.partly_checked.append(shard.partly_checked);
}

}  // namespace

CampaignTotals sum_campaign_totals(const std::vector<CampaignTotals>& campaigns) {
  CampaignTotals all;
  for (const CampaignTotals& campaign : campaigns) {
    accumulate_totals(all.totals, campaign.totals);
    all.shards += campaign.identity.shard.count;
    all.shards_done += campaign.shards_done;
    all.not_run += campaign.not_run;
    all.is_inconclusive = all.is_inconclusive || campaign.is_inconclusive;
  }
  return all;
}

std::vector<CampaignTotals> MergedResults::campaigns() const {
  std::map<std::string, CampaignTotals> sums;
  for (const auto& [key, shard] : shards_) {
    accumulate_totals(sums[campaign_key(shard.begin.identity)], shard);
  }
  std::vector<CampaignTotals> list;
  for (auto& [campaign, sum] : sums) {
    const u64 seeds = size_of(sum.identity.seeds);
    sum.not_run = seeds - std::min(seeds, sum.totals.ran);
    sum.is_inconclusive =
        sum.totals.failed == 0 && !assess(sum.totals.evidence).inconclusive.empty();
    if (sum.is_inconclusive) sum.totals.passed = 0;
    for (ShardIdentity candidate = sum.identity; candidate.shard.index < candidate.shard.count;
         ++candidate.shard.index) {
      if (sum.missing.size() == kShardsShown) break;
      if (!shards_.contains(shard_header_line(candidate, 0))) {
        sum.missing.push_back(candidate.shard.index);
      }
    }
    // The shards were added in name order, which is not seed order.
    std::ranges::sort(sum.partly_checked.convergence_exempt);
    std::ranges::sort(sum.partly_checked.undecided);
    sum.partly_checked.truncate_to(kPartlyCheckedPerShard);
    for (std::size_t counter = 0; counter < sum.totals.fault_coverage.size(); ++counter) {
      if (sum.totals.fault_coverage[counter] == 0) {
        sum.unhit_counters.push_back(counters_.at(campaign).names[counter]);
      }
    }
    list.push_back(std::move(sum));
  }
  return list;
}

}  // namespace snowflk::host
