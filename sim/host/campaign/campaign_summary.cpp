// The output of `campaign merge`: each kind of failure, each campaign's missing or incomplete
// shards, and a final line with the totals.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/host/base/command_log.hpp"
#include "sim/host/campaign/campaign_merge.hpp"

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
  other.fault_coverage = a.fault_coverage;  // another build may have other counters
  other.format = a.format;
  return a == other && a.build != b.build;
}

/// Lists the missing shards, noting those that exist for another build.
std::string format_missing_shards(const MergedResults& merged,
                                  const CampaignTotals& campaign_totals) {
  std::string list;
  for (const u64 index : campaign_totals.missing) {
    list += fmt::format("{}{}", list.empty() ? "" : ", ", index);
    for (const auto& [key, shard] : merged.shards()) {
      ShardIdentity candidate = shard.begin.identity;
      if (candidate.shard.index != index) continue;
      candidate.shard.index = 0;
      if (differs_only_in_build(campaign_totals.identity, candidate)) {
        list += fmt::format(" (found for build {})", candidate.build);
      }
    }
  }
  const u64 missing = campaign_totals.identity.shard.count - campaign_totals.shards;
  return missing > campaign_totals.missing.size() ? list + ", ..." : list;
}

/// " excused=3 undecided=1", without the counts that are 0.
std::string format_partly_checked(const ShardTotals& totals) {
  std::string words;
  if (totals.convergence_exempt > 0) words += fmt::format(" excused={}", totals.convergence_exempt);
  if (totals.undecided > 0) words += fmt::format(" undecided={}", totals.undecided);
  return words;
}

/// Formats the fault coverage line, if any, and a note if the files have the old format.
std::string format_campaign_notes(const CampaignTotals& campaign_totals) {
  std::string lines;
  if (!campaign_totals.totals.fault_coverage.empty()) {
    lines +=
        fmt::format("ledger: campaign={} ways={} hit={} never={}\n",
                    campaign_totals.identity.campaign, campaign_totals.identity.fault_coverage,
                    campaign_totals.identity.fault_coverage - campaign_totals.unhit_counters.size(),
                    campaign_totals.unhit_counters.size());
  }
  if (campaign_totals.identity.format < kCampaignFormat) {
    lines += fmt::format(
        "campaign={} build={}: these files have an older format, which lacks the excused= and "
        "undecided= counts\n",
        campaign_totals.identity.campaign, campaign_totals.identity.build);
  }
  return lines;
}

std::string format_campaign(const MergedResults& merged, const CampaignTotals& campaign_totals) {
  const ShardIdentity& campaign_identity = campaign_totals.identity;
  std::string lines = fmt::format(
      "campaign={} build={} scenario={} mode={} seeds={}..{} shards={} done={} passed={} failed={} "
      "not_run={}{}\n",
      campaign_identity.campaign, campaign_identity.build, campaign_identity.scenario,
      campaign_identity.mode, campaign_identity.seeds.first, campaign_identity.seeds.last,
      campaign_identity.shard.count, campaign_totals.shards_done, campaign_totals.totals.passed,
      campaign_totals.totals.failed, campaign_totals.not_run,
      format_partly_checked(campaign_totals.totals));
  if (const u64 missing = campaign_identity.shard.count - campaign_totals.shards; missing > 0) {
    lines +=
        fmt::format("  results are missing for {} of {} shards: {}\n", missing,
                    campaign_identity.shard.count, format_missing_shards(merged, campaign_totals));
  }
  for (const IncompleteShard& shard : campaign_totals.incomplete) {
    lines += fmt::format("  shard {} is not done: {} of {} seeds\n", shard.index, shard.ran,
                         shard.seeds);
  }
  return lines;
}

bool have_overlapping_runs(const ShardIdentity& a, const ShardIdentity& b) {
  return a.scenario_hash == b.scenario_hash && a.mode == b.mode &&
         std::max(a.seeds.first, b.seeds.first) <= std::min(a.seeds.last, b.seeds.last);
}

/// A warning if the last line adds up several campaigns.
std::string multiple_campaigns_warning(const CampaignTotalsList& all_campaigns) {
  if (all_campaigns.size() < 2) return {};
  std::set<std::string> builds;
  bool has_overlap = false;
  for (std::size_t at = 0; at < all_campaigns.size(); ++at) {
    builds.insert(all_campaigns[at].identity.build);
    for (std::size_t other = 0; other < at; ++other) {
      has_overlap = has_overlap || have_overlapping_runs(all_campaigns[at].identity,
                                                         all_campaigns[other].identity);
    }
  }
  std::string line = fmt::format("the results come from {} campaigns", all_campaigns.size());
  if (builds.size() > 1) line += fmt::format(" of {} builds", builds.size());
  if (has_overlap) line += "; a seed that several of them ran is counted several times";
  return line + "; the last line is their sum\n";
}

}  // namespace

std::string summary_of(const MergedResults& merged) {
  const CampaignTotalsList all_campaigns = merged.campaigns();
  std::string text = format_failure_kinds(merged);
  const CampaignTotals all = sum_campaign_totals(all_campaigns);
  for (const CampaignTotals& campaign_totals : all_campaigns) {
    if (all_campaigns.size() > 1 || campaign_totals.not_run > 0) {
      text += format_campaign(merged, campaign_totals);
    }
    text += format_campaign_notes(campaign_totals);
  }
  Summary line;
  line.words(fmt::format(" shards={} done={} seeds={} passed={} failed={} kinds={} not_run={}{}",
                         all.shards, all.shards_done, all.totals.ran, all.totals.passed,
                         all.totals.failed, merged.samples().size(), all.not_run,
                         format_partly_checked(all.totals)));
  add_evidence(all.totals.evidence, line);
  log_summary(line.line(false));
  return text + multiple_campaigns_warning(all_campaigns) + line.line(false) + '\n';
}

Exit exit_code_for(const MergedResults& merged) {
  const CampaignTotals all = sum_campaign_totals(merged.campaigns());
  if (all.totals.failed > 0 || all.is_inconclusive) return Exit::found;
  return all.not_run == 0 ? Exit::pass : Exit::unfinished;
}

Exit print_summary(const MergedResults& merged) {
  for (const CampaignTotals& campaign_totals : merged.campaigns()) {
    if (campaign_totals.totals.failed == 0) {
      report_assessment(assess(campaign_totals.totals.evidence));
    }
  }
  return print_result(summary_of(merged), exit_code_for(merged));
}

}  // namespace snowflk::host
