#include "sim/host/campaign/campaign_lines.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/trace/json.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/campaign/campaign_json.hpp"
#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host {
namespace {

/// Format 1 lacks the `convergence_exempt` and `undecided` counts and fault coverage.
bool is_format_v1(u32 format) { return format < 2; }

template <class T>
void write_list(trace::JsonWriter& out, std::string_view name, const std::vector<T>& list) {
  out.key(name).begin_array();
  for (const T& each : list) out.value(each);
  out.end_array();
}

}  // namespace

std::string campaign_schema(u32 format) { return fmt::format("snowflk.campaign/{}", format); }

std::string totals_json(const ShardTotals& cumulative, u32 format) {
  std::string text;
  trace::JsonWriter out{text};
  out.begin_object().members(cumulative).member("digests", sim::digest_text(cumulative.digests));
  if (!is_format_v1(format)) {
    out.member("excused", cumulative.convergence_exempt).member("undecided", cumulative.undecided);
  }
  if (!cumulative.fault_coverage.empty()) write_list(out, "ledger", cumulative.fault_coverage);
  if (cumulative.evidence.runs != 0) write_evidence(cumulative.evidence, out);
  out.end_object();
  return text;
}

bool read_evidence(const nlohmann::json& object, Evidence& evidence) {
  JsonMembers members{object};
  members.read_fields(evidence)
      .read("operations", evidence.operations)
      .read("states", evidence.states);
  return members.read("faults", evidence.faults).read("warnings", evidence.warnings).ok();
}

std::optional<ShardTotals> totals_from_json(const nlohmann::json& object,
                                            const ShardIdentity& identity) {
  ShardTotals cumulative;
  std::string digests;
  JsonMembers members{object};
  members.read_fields(cumulative).read("digests", digests);
  if (!is_format_v1(identity.format)) {
    members.read("excused", cumulative.convergence_exempt).read("undecided", cumulative.undecided);
  }
  const bool has_fault_coverage = identity.fault_coverage != 0 && cumulative.ran != 0;
  if (has_fault_coverage) members.read("ledger", cumulative.fault_coverage);
  if (object.contains("evidence") && !read_evidence(object["evidence"], cumulative.evidence)) {
    return {};
  }
  const auto chain = parse_digest(digests);
  if (!members.ok() || !chain) return std::nullopt;
  cumulative.digests = *chain;
  if (cumulative.passed > cumulative.ran ||
      cumulative.failed != cumulative.ran - cumulative.passed) {
    return {};
  }
  if (cumulative.twice > cumulative.ran) return {};
  if (cumulative.convergence_exempt > cumulative.passed ||
      cumulative.undecided > cumulative.passed) {
    return {};
  }
  if (cumulative.fault_coverage.size() != (has_fault_coverage ? identity.fault_coverage : 0)) {
    return {};
  }
  return cumulative;
}

void add_coverage_counts(std::vector<u64>& fault_coverage, const std::vector<u64>& added_counts) {
  if (fault_coverage.size() < added_counts.size()) fault_coverage.resize(added_counts.size());
  for (std::size_t counter = 0; counter < added_counts.size(); ++counter) {
    fault_coverage[counter] += added_counts[counter];
  }
}

u64 count_zero_counters(const std::vector<u64>& fault_coverage) {
  return static_cast<u64>(std::ranges::count(fault_coverage, u64{0}));
}

void PartlyCheckedSeeds::append(const PartlyCheckedSeeds& more) {
  convergence_exempt.insert(convergence_exempt.end(), more.convergence_exempt.begin(),
                            more.convergence_exempt.end());
  undecided.insert(undecided.end(), more.undecided.begin(), more.undecided.end());
}

void PartlyCheckedSeeds::truncate_to(std::size_t count) {
  convergence_exempt.resize(std::min(convergence_exempt.size(), count));
  undecided.resize(std::min(undecided.size(), count));
}

std::string partly_checked_json(const PartlyCheckedSeeds& partly_checked) {
  return fmt::format(R"({{"excused":[{}],"undecided":[{}]}})",
                     fmt::join(partly_checked.convergence_exempt, ","),
                     fmt::join(partly_checked.undecided, ","));
}

std::optional<PartlyCheckedSeeds> partly_checked_from_json(const nlohmann::json& object) {
  PartlyCheckedSeeds partly_checked;
  const bool ok = JsonMembers{object}
                      .read("excused", partly_checked.convergence_exempt)
                      .read("undecided", partly_checked.undecided)
                      .ok();
  if (!ok) return std::nullopt;
  return partly_checked;
}

std::optional<CampaignFailure> failure_from_json(const nlohmann::json& object) {
  CampaignFailure failure;
  if (!JsonMembers{object}.read_fields(failure).ok()) return std::nullopt;
  return failure;
}

sim::SeedRange seeds_of(const ShardIdentity& identity) {
  const auto seeds = seeds_of(identity.seeds, identity.shard);
  SNOWFLK_ASSERT(seeds);
  return *seeds;
}

nlohmann::json parse_json_line(std::string_view text) {
  const nlohmann::json parsed = nlohmann::json::parse(text, nullptr, false);
  return parsed.is_discarded() ? nlohmann::json{} : parsed;
}

std::string shard_header_line(const ShardIdentity& identity, u64 started_unix_s) {
  std::string line;
  trace::JsonWriter out{line};
  out.begin_object()
      .member("schema", campaign_schema(identity.format))
      .member("campaign", identity.campaign)
      .member("build", identity.build)
      .member("scenario", identity.scenario)
      .member("mode", identity.mode)
      .member("scenario_hash", fmt::format("{:016x}", identity.scenario_hash))
      .member("seeds", fmt::format("{}..{}", identity.seeds.first, identity.seeds.last))
      .member("shard", print(identity.shard))
      .member("twice_ppm", identity.rerun_ppm);
  if (!is_format_v1(identity.format)) out.member("ledger", identity.fault_coverage);
  out.member("begun_s", started_unix_s).end_object();
  return line;
}

std::string campaign_key(ShardIdentity identity) {
  identity.shard.index = 0;
  return shard_header_line(identity, 0);
}

std::string failure_json(const CampaignFailure& failure) {
  std::string text;
  trace::JsonWriter{text}.begin_object().members(failure).end_object();
  return text;
}

std::string progress_line(const ProgressLine& progress) {
  std::string line;
  trace::JsonWriter out{line};
  out.begin_object();
  if (progress.failure) out.key("failure").raw(failure_json(*progress.failure));
  out.key("so_far").raw(totals_json(progress.cumulative, kCampaignFormat));
  if (progress.partly_checked != PartlyCheckedSeeds{}) {
    out.key("weak").raw(partly_checked_json(progress.partly_checked));
  }
  out.end_object();
  return line;
}

std::string counters_line(const std::vector<std::string>& counters) {
  std::string line;
  trace::JsonWriter out{line};
  out.begin_object();
  write_list(out, "ways", counters);
  out.end_object();
  return line;
}

std::optional<ShardHeader> parse_shard_header(std::string_view line) {
  return shard_header_from_json(parse_json_line(line));
}

std::optional<ShardHeader> shard_header_from_json(const nlohmann::json& object) {
  ShardHeader begin;
  std::string schema;
  std::string hash;
  std::string seeds;
  std::string shard;
  JsonMembers members{object};
  members.read("schema", schema)
      .read("campaign", begin.identity.campaign)
      .read("build", begin.identity.build)
      .read("scenario", begin.identity.scenario)
      .read("mode", begin.identity.mode)
      .read("scenario_hash", hash)
      .read("seeds", seeds)
      .read("shard", shard)
      .read("twice_ppm", begin.identity.rerun_ppm)
      .read("begun_s", begin.started_unix_s);
  begin.identity.format = schema == campaign_schema(1) ? 1 : kCampaignFormat;
  if (!is_format_v1(begin.identity.format)) members.read("ledger", begin.identity.fault_coverage);
  if (!members.ok() || schema != campaign_schema(begin.identity.format)) return std::nullopt;
  const auto scenario_hash = parse_hex(hash);
  const auto range = parse_seeds(seeds);
  const auto parsed_shard = parse_shard(shard);
  if (!scenario_hash || !range || !parsed_shard || !seeds_of(*range, *parsed_shard)) {
    return std::nullopt;
  }
  begin.identity.scenario_hash = *scenario_hash;
  begin.identity.seeds = *range;
  begin.identity.shard = *parsed_shard;
  return begin;
}

std::optional<std::vector<std::string>> parse_counters(std::string_view line) {
  const nlohmann::json object = parse_json_line(line);
  std::vector<std::string> counters;
  if (!JsonMembers{object}.read("ways", counters).ok()) return std::nullopt;
  return counters;
}

std::optional<ProgressLine> parse_progress(std::string_view line, const ShardIdentity& identity) {
  const nlohmann::json object = parse_json_line(line);
  if (!object.is_object() || !object.contains("so_far")) return std::nullopt;
  const auto cumulative = totals_from_json(object["so_far"], identity);
  if (!cumulative) return std::nullopt;
  ProgressLine parsed{.cumulative = *cumulative};
  if (object.contains("weak")) {
    const auto partly_checked = partly_checked_from_json(object["weak"]);
    if (!partly_checked) return std::nullopt;
    parsed.partly_checked = *partly_checked;
  }
  if (object.contains("failure")) {
    parsed.failure = failure_from_json(object["failure"]);
    if (!parsed.failure) return std::nullopt;
  }
  return parsed;
}

}  // namespace snowflk::host
