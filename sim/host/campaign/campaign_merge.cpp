#include "sim/host/campaign/campaign_merge.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace snowflk::host {
namespace {

constexpr std::size_t kShardsShown = 16;

/// Failures after fewer events come first, because they are easier to read. The other fields make
/// the order total.
bool sooner(const KeptFailure& a, const KeptFailure& b) {
  const auto rank = [](const KeptFailure& each) {
    return std::tuple{each.failure.events, each.failure.seed, begin_line(each.of.identity, 0),
                      each.failure.file.empty(), each.failure.file};
  };
  return rank(a) < rank(b);
}

bool same_run(const KeptFailure& a, const KeptFailure& b) {
  return a.failure.seed == b.failure.seed && a.of.identity == b.of.identity;
}

/// If there are too many builds, those with the lowest rank are dropped.
struct BuildRank {
  bool fails = false;
  u64 begun_s = 0;
  std::string build;
  friend auto operator<=>(const BuildRank&, const BuildRank&) = default;
};

}  // namespace

Kind kind_of(const ShardIdentity& identity, const std::string& signature) {
  return Kind{.build = identity.build,
              .scenario = identity.scenario,
              .mode = identity.mode,
              .scenario_hash = identity.scenario_hash,
              .signature = signature};
}

void Merged::add(const ShardSummary& shard) {
  ShardSummary& known =
      shards_.try_emplace(begin_line(shard.begin.identity, 0), shard).first->second;
  const auto rank = [](const ShardSummary& each) {
    return std::pair{each.so_far.ran, each.begin.begun_s};
  };
  if (rank(known) < rank(shard)) known = shard;
}

bool Merged::add_counters(const BeginLine& of, const std::vector<std::string>& counters) {
  const auto [at, is_new] =
      counters_.try_emplace(campaign_key(of.identity), Counters{.of = of, .names = counters});
  Counters& known = at->second;
  const auto rank = [](const BeginLine& begin) {
    return std::pair{begin_line(begin.identity, 0), begin.begun_s};
  };
  if (rank(of) < rank(known.of)) known.of = of;  // the same in any order of merging
  return known.names == counters;
}

bool Merged::knows_counters(const ShardIdentity& identity) const {
  return counters_.contains(campaign_key(identity));
}

void Merged::add(const KeptFailure& failure) {
  auto& kept = kept_[kind_of(failure.of.identity, failure.failure.signature)];
  const auto place = std::ranges::lower_bound(kept, failure, sooner);
  const auto before = place == kept.begin() ? place : std::prev(place);
  const auto is_it = [&](const KeptFailure& each) { return same_run(each, failure); };
  if (place != kept.end() && is_it(*place)) {
    *place = failure;  // The same run, whose file has a path that sorts first.
    return;
  }
  if (before != kept.end() && is_it(*before)) return;
  kept.insert(place, failure);
  if (kept.size() > kSeedsPerKind) kept.pop_back();
}

u64 Merged::drop_old_builds() {
  std::map<std::string, BuildRank> builds;
  for (const auto& [key, shard] : shards_) {
    BuildRank& rank = builds[shard.begin.identity.build];
    rank.build = shard.begin.identity.build;
    rank.fails = rank.fails || shard.so_far.failed > 0;
    rank.begun_s = std::max(rank.begun_s, shard.begin.begun_s);
  }
  std::set<BuildRank> ranks;
  for (const auto& [build, rank] : builds) ranks.insert(rank);
  const u64 dropped = ranks.size() - std::min(ranks.size(), kBuildsMax);
  while (ranks.size() > kBuildsMax) {
    const std::string build = ranks.begin()->build;
    ranks.erase(ranks.begin());
    std::erase_if(shards_,
                  [&](const auto& each) { return each.second.begin.identity.build == build; });
    std::erase_if(kept_, [&](const auto& each) { return each.first.build == build; });
    std::erase_if(counters_,
                  [&](const auto& each) { return each.second.of.identity.build == build; });
  }
  return dropped;
}

bool Merged::includes(const Merged& other) const {
  return std::ranges::all_of(other.shards_, [&](const auto& theirs) {
    const auto ours = shards_.find(theirs.first);
    return ours != shards_.end() && ours->second.so_far.ran >= theirs.second.so_far.ran;
  });
}

KindCount Merged::count(const Kind& kind) const {
  KindCount sum;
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

void add_to(ShardTotals& totals, const ShardTotals& more) {
  with_fields<ShardTotals>(
      [&](const auto&... field) { ((totals.*field.member += more.*field.member), ...); });
  totals.excused += more.excused;
  totals.undecided += more.undecided;
  totals.evidence.add(more.evidence);
  add_row(totals.ledger, more.ledger);
}

void add_to(CampaignSum& sum, const ShardSummary& shard) {
  sum.identity = shard.begin.identity;
  sum.identity.shard.index = 0;
  sum.shards += 1;
  const u64 seeds = size_of(seeds_of(shard.begin.identity));
  sum.shards_done += shard.so_far.ran == seeds ? 1 : 0;
  if (shard.so_far.ran < seeds && sum.undone.size() < kShardsShown) {
    sum.undone.push_back(
        {.index = shard.begin.identity.shard.index, .ran = shard.so_far.ran, .seeds = seeds});
  }
  add_to(sum.totals, shard.so_far);
  sum.weak.append(shard.weak);
}

}  // namespace

CampaignSum total_of(const std::vector<CampaignSum>& campaigns) {
  CampaignSum all;
  for (const CampaignSum& campaign : campaigns) {
    add_to(all.totals, campaign.totals);
    all.shards += campaign.identity.shard.count;
    all.shards_done += campaign.shards_done;
    all.not_run += campaign.not_run;
  }
  return all;
}

std::vector<CampaignSum> Merged::campaigns() const {
  std::map<std::string, CampaignSum> sums;
  for (const auto& [key, shard] : shards_) add_to(sums[campaign_key(shard.begin.identity)], shard);
  std::vector<CampaignSum> list;
  for (auto& [campaign, sum] : sums) {
    const u64 seeds = size_of(sum.identity.seeds);
    sum.not_run = seeds - std::min(seeds, sum.totals.ran);
    for (ShardIdentity one = sum.identity; one.shard.index < one.shard.count; ++one.shard.index) {
      if (sum.missing.size() == kShardsShown) break;
      if (!shards_.contains(begin_line(one, 0))) sum.missing.push_back(one.shard.index);
    }
    std::ranges::sort(sum.weak.excused);  // shards come in the order of their names
    std::ranges::sort(sum.weak.undecided);
    sum.weak.cut(kWeakPerShard);
    for (std::size_t counter = 0; counter < sum.totals.ledger.size(); ++counter) {
      if (sum.totals.ledger[counter] == 0) {
        sum.never.push_back(counters_.at(campaign).names[counter]);
      }
    }
    list.push_back(std::move(sum));
  }
  return list;
}

}  // namespace snowflk::host
