// Reading and writing merged files, and reading results files to merge them.
#include <algorithm>
#include <filesystem>
#include <functional>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/campaign/campaign_json.hpp"
#include "sim/host/campaign/campaign_merge.hpp"
#include "sim/host/campaign/campaign_results.hpp"

namespace snowflk::host {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kMergedSchema = "snowflk.campaign.merged/2";
constexpr std::string_view kOlderMergedSchema = "snowflk.campaign.merged/1";

std::string shard_line(const ShardSummary& shard) {
  std::string line;
  trace::JsonWriter out{line};
  out.begin_object().key("shard").raw(
      shard_header_line(shard.begin.identity, shard.begin.started_unix_s));
  out.key("so_far").raw(totals_json(shard.cumulative, shard.begin.identity.format));
  if (shard.partly_checked != PartlyCheckedSeeds{}) {
    out.key("weak").raw(partly_checked_json(shard.partly_checked));
  }
  out.key("kinds").begin_array();
  for (const auto& [signature, kind] : shard.kinds) {
    out.begin_object().member("signature", signature).members(kind).end_object();
  }
  out.end_array().end_object();
  return line;
}

/// Formats a line that holds `json` under `key`, and the header of its shard under "of".
std::string record_line(std::string_view key, const std::string& json, const ShardHeader& header) {
  return fmt::format(R"({{"{}":{},"of":{}}})", key, json,
                     shard_header_line(header.identity, header.started_unix_s)) +
         '\n';
}

bool contains(const sim::SeedRange& seeds, u64 seed) {
  return seeds.first <= seed && seed <= seeds.last;
}

/// Whether `sample` is a valid list of the first few of `count` seeds: it has the right length,
/// ascends, and lies within the first `ran` seeds of the shard.
bool is_valid_seed_sample(const std::vector<u64>& sample, u64 count, u64 ran,
                          const sim::SeedRange& seeds) {
  if (sample.size() != std::min<u64>(count, kPartlyCheckedPerShard)) return false;
  const bool is_ascending =
      std::ranges::adjacent_find(sample, std::greater_equal<>{}) == sample.end();
  return is_ascending && std::ranges::all_of(sample, [&](u64 seed) {
           return contains(seeds, seed) && seed - seeds.first < ran;
         });
}

/// Whether the numbers of the shard agree with each other.
bool has_consistent_counts(const ShardSummary& shard) {
  const sim::SeedRange seeds = seeds_of(shard.begin.identity);
  u64 failures = shard.cumulative.failed;  // failures that no kind accounts for yet
  for (const auto& [signature, kind] : shard.kinds) {
    if (!contains(seeds, kind.first) || !contains(seeds, kind.last)) return false;
    if (kind.first > kind.last || kind.count == 0 || kind.count > failures) return false;
    failures -= kind.count;
  }
  const ShardTotals& cumulative = shard.cumulative;
  return failures == 0 && cumulative.ran <= size_of(seeds) &&
         is_valid_seed_sample(shard.partly_checked.convergence_exempt,
                              cumulative.convergence_exempt, cumulative.ran, seeds) &&
         is_valid_seed_sample(shard.partly_checked.undecided, cumulative.undecided, cumulative.ran,
                              seeds);
}

std::optional<ShardSummary> parse_shard_line(const nlohmann::json& object) {
  const auto begin = shard_header_from_json(object["shard"]);
  if (!begin || !object.contains("so_far")) return std::nullopt;
  const auto cumulative = totals_from_json(object["so_far"], begin->identity);
  const auto partly_checked =
      object.contains("weak") ? partly_checked_from_json(object["weak"]) : PartlyCheckedSeeds{};
  const auto kinds = object.find("kinds");
  if (!cumulative || !partly_checked || kinds == object.end() || !kinds->is_array()) {
    return std::nullopt;
  }
  ShardSummary shard{
      .begin = *begin, .cumulative = *cumulative, .partly_checked = *partly_checked, .kinds = {}};
  for (const nlohmann::json& each : *kinds) {
    std::string signature;
    FailureKindCount kind;
    if (!JsonMembers{each}.read("signature", signature).read_fields(kind).ok()) return std::nullopt;
    if (!shard.kinds.emplace(signature, kind).second) return std::nullopt;
  }
  if (!has_consistent_counts(shard)) return std::nullopt;
  return shard;
}

bool read_counters_line(const nlohmann::json& object, MergedResults& merged) {
  const auto header = shard_header_from_json(object["of"]);
  std::vector<std::string> counters;
  if (!header || !JsonMembers{object["ledger"]}.read("ways", counters).ok()) return false;
  return !counters.empty() && counters.size() == header->identity.fault_coverage &&
         merged.add_counters(*header, counters);
}

/// Adds one line of a merged file. Returns false if it is malformed.
bool read_merged_line(const nlohmann::json& object, MergedResults& merged) {
  if (!object.is_object()) return false;
  if (object.contains("shard")) {
    const auto shard = parse_shard_line(object);
    if (!shard) return false;
    if (!shard->cumulative.fault_coverage.empty() &&
        !merged.has_counter_names(shard->begin.identity)) {
      return false;
    }
    merged.add(*shard);
    return true;
  }
  if (!object.contains("of")) return false;
  if (object.contains("ledger")) return read_counters_line(object, merged);
  if (!object.contains("kept")) return false;
  const auto failure = failure_from_json(object["kept"]);
  const auto header = shard_header_from_json(object["of"]);
  if (!failure || !header || !contains(seeds_of(header->identity), failure->seed)) return false;
  merged.add(SampleFailure{.header = *header, .failure = *failure});
  return true;
}

std::optional<FileError> read_merged(const std::string& path, std::string_view text,
                                     MergedResults& merged) {
  take_line(text);  // the schema, which the caller has read
  if (text.empty()) return make_line_error(path, 1, "the merged results file contains no shards");
  for (u64 line_number = 2; !text.empty(); ++line_number) {
    if (read_merged_line(parse_json_line(take_line(text)), merged)) continue;
    return make_line_error(path, line_number, "invalid line in merged results");
  }
  return std::nullopt;
}

std::optional<FileError> read_shard(const std::string& path, std::string_view text,
                                    MergedResults& merged) {
  auto file = parse_results(path, text);
  if (!file) return file.error();
  if (!*file) return std::nullopt;  // killed before its header was complete
  const fs::path directory = fs::path{path}.parent_path();
  if (auto state = read_shard_checkpoint(directory.string(), **file)) {
    (*file)->cumulative = std::move(state->cumulative);
    (*file)->partly_checked.append(state->partly_checked);
  }
  ShardSummary shard{.begin = (*file)->begin,
                     .cumulative = (*file)->cumulative,
                     .partly_checked = (*file)->partly_checked,
                     .kinds = {}};
  shard.partly_checked.truncate_to(kPartlyCheckedPerShard);
  if (!(*file)->counters.empty() && !merged.add_counters(shard.begin, (*file)->counters)) {
    return make_line_error(
        path, 2, "its fault coverage counters differ from those of another shard of this campaign");
  }
  for (const CampaignFailure& failure : (*file)->failures) {
    FailureKindCount& kind = shard.kinds[failure.signature];
    if (kind.count == 0) kind.first = failure.seed;
    kind.count += 1;
    kind.last = failure.seed;
    SampleFailure samples{.header = shard.begin, .failure = failure};
    if (!failure.file.empty()) samples.failure.file = (directory / failure.file).string();
    merged.add(samples);
  }
  merged.add(shard);
  return std::nullopt;
}

std::optional<FileError> merge_results_file(const std::string& path, MergedResults& merged) {
  const auto text = read_file(path);
  if (!text) return text.error();
  const std::string_view first = std::string_view{*text}.substr(0, text->find('\n'));
  const nlohmann::json object = parse_json_line(first);
  std::string schema;
  JsonMembers{object}.read("schema", schema);
  const bool is_merged = schema == kMergedSchema || schema == kOlderMergedSchema;
  return is_merged ? read_merged(path, *text, merged) : read_shard(path, *text, merged);
}

}  // namespace

std::optional<FileError> merge_results_from(const std::string& path, MergedResults& merged) {
  std::error_code error;
  if (!fs::is_directory(path, error)) return merge_results_file(path, merged);
  std::vector<std::string> files;
  for (fs::recursive_directory_iterator at{path, error}, end; !error && at != end;
       at.increment(error)) {
    if (at->path().filename() == kResultsFileName) files.push_back(at->path().string());
  }
  if (error) return make_io_error(path, error.value());
  if (files.empty()) {
    return FileError{Exit::usage,
                     fmt::format("{}: the directory contains no {}", path, kResultsFileName)};
  }
  std::ranges::sort(files);
  for (const std::string& file : files) {
    if (auto failed = merge_results_file(file, merged)) return failed;
  }
  return std::nullopt;
}

std::optional<FileError> write_merged(const std::string& path, const MergedResults& merged) {
  std::error_code error;
  const std::string text = fs::is_regular_file(path, error) ? read_file(path).value_or("") : "";
  MergedResults existing_results;
  const bool supersedes_existing_file =
      !read_merged(path, text, existing_results) && merged.includes(existing_results);
  return write_file(path, to_text(merged),
                    supersedes_existing_file ? Backup::never : Backup::unless_reproducible);
}

std::string to_text(const MergedResults& merged) {
  std::string text = fmt::format(R"x({{"schema":"{}"}})x", kMergedSchema) + "\n";
  for (const auto& [key, counters] : merged.counters()) {
    text += record_line("ledger", counters_line(counters.names), counters.header);
  }
  for (const auto& [key, shard] : merged.shards()) text += shard_line(shard) + "\n";
  for (const auto& [kind, samples] : merged.samples()) {
    for (const auto& [header, failure] : samples) {
      text += record_line("kept", failure_json(failure), header);
    }
  }
  return text;
}

}  // namespace snowflk::host
