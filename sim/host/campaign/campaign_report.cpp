// Merged results as an HTML report that needs no other file, no network and no server.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/campaign/campaign_merge.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/host/search/progress.hpp"

namespace snowflk::host {
namespace {

// The Content-Security-Policy stops the report from loading any external resource.
constexpr std::string_view kReportHeaderHtml = R"(<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy"
 content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
<title>snowflk campaign</title>
<style>
:root { color-scheme: light dark; --line: #8884; --bad: #c22; --good: #282; --soft: #8882; }
body { font: 15px/1.45 system-ui, sans-serif; margin: 2em auto; max-width: 75em; padding: 0 1em; }
h1 { font-size: 1.4em; } h2 { font-size: 1.15em; margin-top: 2em; }
table { border-collapse: collapse; width: 100%; }
th, td { border-bottom: 1px solid var(--line); padding: .3em .8em .3em 0; text-align: left;
 vertical-align: top; }
td.n, th.n { text-align: right; font-variant-numeric: tabular-nums; }
.bad { color: var(--bad); font-weight: 600; } .good { color: var(--good); font-weight: 600; }
code { font: 13px/1.4 ui-monospace, monospace; overflow-wrap: anywhere; }
.command { background: var(--soft); border-radius: 4px; display: flex; gap: .6em;
 justify-content: space-between; margin: .2em 0; padding: .25em .5em; }
.command code { user-select: all; }
button { font: inherit; font-size: 12px; }
section.kind { border: 1px solid var(--line); border-radius: 6px; margin: 1em 0;
 padding: 0 1em .6em; }
dl { display: grid; gap: .1em 1em; grid-template-columns: max-content auto; margin: .5em 0; }
dt { opacity: .7; } dd { margin: 0; }
@media (prefers-color-scheme: dark) { :root { --bad: #f77; --good: #7c7; } }
</style>
</head>
<body>
)";

// Some browsers deny local files access to the clipboard. The button then only selects the text.
constexpr std::string_view kReportFooterHtml = R"(<script>
document.addEventListener("click", async (event) => {
  const button = event.target.closest("button[data-copy]");
  if (!button) return;
  const code = button.parentElement.querySelector("code");
  const range = document.createRange();
  range.selectNodeContents(code);
  const selection = getSelection();
  selection.removeAllRanges();
  selection.addRange(range);
  let copied = false;
  try {
    await navigator.clipboard.writeText(code.textContent);
    copied = true;
  } catch {
    copied = document.execCommand("copy");
  }
  button.textContent = copied ? "copied" : "selected";
  setTimeout(() => { button.textContent = "copy"; }, 1500);
});
</script>
</body>
</html>
)";

std::string copyable_command_html(std::string_view text) {
  return fmt::format(
      "<div class=\"command\"><code>{}</code><button type=\"button\" "
      "data-copy>copy</button></div>\n",
      escape_html(text));
}

std::string seconds_text(u64 nanoseconds) {
  const u64 tenths = nanoseconds / 100'000'000;
  return fmt::format("{}.{} s", tenths / 10, tenths % 10);
}

std::string scenario_text(const ShardIdentity& identity) {
  const std::string mode = identity.mode == "scenario" ? std::string{} : " --mode " + identity.mode;
  return escape_html(identity.scenario + mode);
}

std::string report_heading_html(const CampaignTotals& all) {
  const ShardTotals& total = all.totals;
  std::string html = "<h1>snowflk campaign: ";
  if (total.failed > 0) {
    html +=
        fmt::format("<span class=\"bad\">{} of {} seeds failed</span>", total.failed, total.ran);
  } else if (all.is_inconclusive) {
    html += "<span class=\"bad\">inconclusive</span>";
  } else if (all.not_run > 0) {
    html += fmt::format("no failure in {} seeds", total.ran);
  } else {
    html += fmt::format("<span class=\"good\">{} seeds passed</span>", total.passed);
  }
  if (all.not_run > 0) html += fmt::format(", {} not run yet", all.not_run);
  html += "</h1>\n<dl>";
  const auto add_summary_row = [&](std::string_view name, const std::string& value) {
    html += fmt::format("<dt>{}</dt><dd>{}</dd>\n", name, value);
  };
  add_summary_row(
      "seeds", fmt::format("{} run, {} passed, {} failed", total.ran, total.passed, total.failed));
  add_summary_row("excused",
                  fmt::format("{} of those that passed: exempt from the convergence check, because "
                              "the faults provably made recovery impossible",
                              total.convergence_exempt));
  add_summary_row("undecided",
                  fmt::format("{} of those that passed: the linearizability search hit its limit, "
                              "so the history was checked only against the log",
                              total.undecided));
  add_summary_row("run twice", fmt::format("{}, to compare their digests", total.twice));
  add_summary_row("events", fmt::format("{}", total.events));
  add_summary_row("time",
                  fmt::format("{} summed over all shards, {} seeds/s per shard",
                              seconds_text(total.wall_ns), per_second(total.ran, total.wall_ns)));
  return html + "</dl>\n";
}

std::string sample_failure_html(const SampleFailure& samples) {
  const CampaignFailure& failure = samples.failure;
  std::string html =
      fmt::format("<p>seed {} of shard {}, after {} events and {} of virtual time: {}</p>\n",
                  failure.seed, print(samples.header.identity.shard), failure.events,
                  seconds_text(failure.virtual_ns), escape_html(failure.sentence));
  html += copyable_command_html(failure.repro);
  if (!failure.file.empty()) {
    html += copyable_command_html("snowflk sim replay " + shell_quote(failure.file));
  }
  return html;
}

std::string failure_kinds_html(const MergedResults& merged) {
  if (merged.samples().empty()) return {};
  std::string html = "<h2>Failures, by kind</h2>\n";
  for (const auto& [kind, samples] : merged.samples()) {
    const FailureKindCount count = merged.count(kind);
    const ShardIdentity& header = samples.front().header.identity;
    html += fmt::format("<section class=\"kind\">\n<h3 class=\"bad\">{}</h3>\n<dl>",
                        escape_html(kind.signature));
    html += fmt::format("<dt>seeds</dt><dd>{}: first {}, last {}</dd>\n", count.count, count.first,
                        count.last);
    html += fmt::format("<dt>scenario</dt><dd>{} ({:016x})</dd>\n", scenario_text(header),
                        kind.scenario_hash);
    html += fmt::format("<dt>build</dt><dd>{}</dd></dl>\n", escape_html(kind.build));
    for (const SampleFailure& each : samples) html += sample_failure_html(each);
    html += "</section>\n";
  }
  return html;
}

/// A table cell with a count and the first few seeds.
std::string seed_list_cell(const CampaignTotals& campaign_totals, u64 count,
                           const std::vector<u64>& first) {
  if (campaign_totals.identity.format < kCampaignFormat) return "unknown";
  if (count == 0) return "0";
  return fmt::format("{}<br>{} {}{}", count, first.size() == 1 ? "seed" : "seeds",
                     fmt::join(first, ", "), first.size() < count ? ", ..." : "");
}

/// Lists, for each campaign, the fault coverage counters that no run hit.
std::string unhit_counters_html(const std::vector<CampaignTotals>& campaigns) {
  std::string html;
  for (const CampaignTotals& campaign_totals : campaigns) {
    if (campaign_totals.totals.fault_coverage.empty()) continue;
    html += fmt::format(
        "<h3>{}, build {}: {} of {} counters hit, {} never hit</h3>\n",
        escape_html(campaign_totals.identity.campaign), escape_html(campaign_totals.identity.build),
        campaign_totals.identity.fault_coverage - campaign_totals.unhit_counters.size(),
        campaign_totals.identity.fault_coverage, campaign_totals.unhit_counters.size());
    if (campaign_totals.unhit_counters.empty()) continue;
    html += "<ul>\n";
    for (const std::string& counter : campaign_totals.unhit_counters) {
      html += fmt::format("<li><code>{}</code></li>\n", escape_html(counter));
    }
    html += "</ul>\n";
  }
  if (html.empty()) return html;
  return "<h2>Fault coverage: faults by phase, and coverage point outcomes</h2>\n" + html;
}

std::string campaign_table(const std::vector<CampaignTotals>& campaigns) {
  std::string html =
      "<h2>Campaigns</h2>\n<table><thead><tr><th>campaign</th><th>build</th><th>scenario</th>"
      "<th>seeds</th><th class=\"n\">shards done</th><th class=\"n\">passed</th>"
      "<th class=\"n\">excused</th><th class=\"n\">undecided</th>"
      "<th class=\"n\">failed</th><th class=\"n\">not run</th><th class=\"n\">seeds/s</th></tr>"
      "</thead><tbody>\n";
  for (const CampaignTotals& campaign_totals : campaigns) {
    const ShardIdentity& identity = campaign_totals.identity;
    html += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td><td>{}..{}</td>",
                        escape_html(identity.campaign), escape_html(identity.build),
                        scenario_text(identity), identity.seeds.first, identity.seeds.last);
    html +=
        fmt::format("<td class=\"n\">{} of {}", campaign_totals.shards_done, identity.shard.count);
    if (!campaign_totals.missing.empty()) {
      html += fmt::format(
          "<br>missing shards: {}{}", fmt::join(campaign_totals.missing, ", "),
          campaign_totals.missing.size() + campaign_totals.shards < identity.shard.count ? ", ..."
                                                                                         : "");
    }
    html += fmt::format(
        "</td><td class=\"n\">{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td>"
        "<td class=\"n\">{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td></tr>\n",
        campaign_totals.totals.passed,
        seed_list_cell(campaign_totals, campaign_totals.totals.convergence_exempt,
                       campaign_totals.partly_checked.convergence_exempt),
        seed_list_cell(campaign_totals, campaign_totals.totals.undecided,
                       campaign_totals.partly_checked.undecided),
        campaign_totals.totals.failed, campaign_totals.not_run,
        per_second(campaign_totals.totals.ran, campaign_totals.totals.wall_ns));
  }
  return html + "</tbody></table>\n";
}

std::string shard_table(const MergedResults& merged) {
  std::string html =
      "<h2>Shards</h2>\n<details><summary>Results by shard</summary>\n<table><thead><tr>"
      "<th>campaign</th><th>shard</th><th>seeds</th><th class=\"n\">run</th>"
      "<th class=\"n\">failed</th><th class=\"n\">time</th><th>digests</th></tr></thead><tbody>\n";
  for (const auto& [key, shard] : merged.shards()) {
    const ShardIdentity& identity = shard.begin.identity;
    const sim::SeedRange seeds = seeds_of(identity);
    html += fmt::format(
        "<tr><td>{}</td><td>{}</td><td>{}..{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td>"
        "<td class=\"n\">{}</td><td><code>{}</code></td></tr>\n",
        escape_html(identity.campaign), print(identity.shard), seeds.first, seeds.last,
        shard.cumulative.ran, shard.cumulative.failed, seconds_text(shard.cumulative.wall_ns),
        sim::digest_text(shard.cumulative.digests));
  }
  return html + "</tbody></table></details>\n";
}

}  // namespace

std::string html_report(const MergedResults& merged) {
  const std::vector<CampaignTotals> campaigns = merged.campaigns();
  std::string html{kReportHeaderHtml};
  html += report_heading_html(sum_campaign_totals(campaigns));
  html += failure_kinds_html(merged);
  html += campaign_table(campaigns);
  html += unhit_counters_html(campaigns);
  html += shard_table(merged);
  html += kReportFooterHtml;
  return html;
}

}  // namespace snowflk::host
