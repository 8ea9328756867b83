#include "sim/host/campaign/campaign_summary.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include "sim/host/base/command_log.hpp"

namespace snowflk::host {
namespace {

using CampaignTotalsList = std::vector<CampaignTotals>;

std::string format_failure_kinds(const MergedResults& merged) {
  std::string lines;
  for (const auto& [kind, samples] : merged.samples()) {
    const FailureKindCount count = merged.count(kind);
    const CampaignFailure& first = samples.front().failure;
    log_failure({kind.signature, first.property, first.sentence + '\n' + first.repro});
    lines += fmt::format("failures={} first={} last={} kind={} build={} scenario={}: {}\n",
                         count.count, count.first, count.last, kind.signature, kind.build,
                         kind.scenario, samples.front().failure.repro);
  }
  return lines;
}

/// Whether two campaigns differ only in their build, in which case a shard missing from one may
/// have been run as part of the other.
bool differs_only_in_build(const ShardIdentity& a, const ShardIdentity& b) {
  ShardIdentity other = b;
  other.build = a.build;
  other.ledger = a.ledger;  // another build may have other counters
  other.format = a.format;
  return a == other && a.build != b.build;
}

/// Lists the missing shards, noting those that exist for another build.
std::string format_missing_shards(const MergedResults& merged, const CampaignTotals& sum) {
  std::string list;
  for (const u64 index : sum.missing) {
    list += fmt::format("{}{}", list.empty() ? "" : ", ", index);
    for (const auto& [key, shard] : merged.shards()) {
      ShardIdentity candidate = shard.begin.identity;
      if (candidate.shard.index != index) continue;
      candidate.shard.index = 0;
      if (differs_only_in_build(sum.identity, candidate)) {
        list += fmt::format(" (found for build {})", candidate.build);
      }
    }
  }
  const u64 missing = sum.identity.shard.count - sum.shards;
  return missing > sum.missing.size() ? list + ", ..." : list;
}

/// " excused=3 undecided=1", without the counts that are 0.
std::string format_partly_checked(const ShardTotals& totals) {
  std::string words;
  if (totals.excused > 0) words += fmt::format(" excused={}", totals.excused);
  if (totals.undecided > 0) words += fmt::format(" undecided={}", totals.undecided);
  return words;
}

/// A line about the fault coverage, and one if the files are of format 1.
std::string format_campaign_notes(const CampaignTotals& sum) {
  std::string lines;
  if (!sum.totals.ledger.empty()) {
    lines += fmt::format("ledger: campaign={} ways={} hit={} never={}\n", sum.identity.campaign,
                         sum.identity.ledger, sum.identity.ledger - sum.unhit_counters.size(),
                         sum.unhit_counters.size());
  }
  if (sum.identity.format < kCampaignFormat) {
    lines += fmt::format(
        "campaign={} build={}: these files have an older format, without excused and undecided "
        "seeds\n",
        sum.identity.campaign, sum.identity.build);
  }
  return lines;
}

std::string format_campaign(const MergedResults& merged, const CampaignTotals& sum) {
  const ShardIdentity& header = sum.identity;
  std::string lines = fmt::format(
      "campaign={} build={} scenario={} mode={} seeds={}..{} shards={} done={} passed={} failed={} "
      "not_run={}{}\n",
      header.campaign, header.build, header.scenario, header.mode, header.seeds.first,
      header.seeds.last, header.shard.count, sum.shards_done, sum.totals.passed, sum.totals.failed,
      sum.not_run, format_partly_checked(sum.totals));
  if (const u64 missing = header.shard.count - sum.shards; missing > 0) {
    lines += fmt::format("  no results of {} of {} shards: {}\n", missing, header.shard.count,
                         format_missing_shards(merged, sum));
  }
  for (const IncompleteShard& shard : sum.incomplete) {
    lines += fmt::format("  shard {} is not done: {} of {} seeds\n", shard.index, shard.ran,
                         shard.seeds);
  }
  return lines;
}

bool have_overlapping_runs(const ShardIdentity& a, const ShardIdentity& b) {
  return a.scenario_hash == b.scenario_hash && a.mode == b.mode && a.generator == b.generator &&
         std::max(a.seeds.first, b.seeds.first) <= std::min(a.seeds.last, b.seeds.last);
}

/// A warning if the last line adds up several campaigns.
std::string multiple_campaigns_warning(const CampaignTotalsList& sums) {
  if (sums.size() < 2) return {};
  std::set<std::string> builds;
  bool has_overlap = false;
  for (std::size_t at = 0; at < sums.size(); ++at) {
    builds.insert(sums[at].identity.build);
    for (std::size_t other = 0; other < at; ++other) {
      has_overlap = has_overlap || have_overlapping_runs(sums[at].identity, sums[other].identity);
    }
  }
  std::string line = fmt::format("these are {} campaigns", sums.size());
  if (builds.size() > 1) line += fmt::format(" of {} builds", builds.size());
  if (has_overlap) line += "; a seed that several of them ran is counted several times";
  return line + "; the last line is their sum\n";
}

}  // namespace

std::string summary_of(const MergedResults& merged) {
  const CampaignTotalsList sums = merged.campaigns();
  std::string text = format_failure_kinds(merged);
  const CampaignTotals all = total_of(sums);
  for (const CampaignTotals& sum : sums) {
    if (sums.size() > 1 || sum.not_run > 0) text += format_campaign(merged, sum);
    text += format_campaign_notes(sum);
  }
  Summary line;
  line.words(fmt::format(" shards={} done={} seeds={} passed={} failed={} kinds={} not_run={}{}",
                         all.shards, all.shards_done, all.totals.ran, all.totals.passed,
                         all.totals.failed, merged.samples().size(), all.not_run,
                         format_partly_checked(all.totals)));
  add_evidence(all.totals.evidence, line);
  log_summary(line.line(false));
  return text + multiple_campaigns_warning(sums) + line.line(false) + '\n';
}

Exit exit_of(const MergedResults& merged) {
  const CampaignTotalsList sums = merged.campaigns();
  const auto fails = [](const CampaignTotals& sum) {
    return sum.totals.failed > 0 || !assess(sum.totals.evidence).inconclusive.empty();
  };
  if (std::ranges::any_of(sums, fails)) return Exit::found;
  return total_of(sums).not_run == 0 ? Exit::pass : Exit::unfinished;
}

Exit print_summary(const MergedResults& merged) {
  for (const CampaignTotals& sum : merged.campaigns()) {
    if (sum.totals.failed == 0) report_assessment(assess(sum.totals.evidence));
  }
  return print_result(summary_of(merged), exit_of(merged));
}

}  // namespace snowflk::host
