// `snowflk sim campaign`: many seeds over many machines; see docs/test/SEARCH.md.
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/base/target.hpp"
#include "sim/host/campaign/campaign_merge.hpp"
#include "sim/host/campaign/campaign_results.hpp"
#include "sim/host/campaign/campaign_run.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/search/time_scale.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/run/run_many.hpp"

namespace snowflk::host::cli {
namespace {

constexpr u64 kDefaultSeedCount = 1'000'000;

struct RunArguments {
  std::string scenario;  // empty: random worlds
  SwarmArguments swarm;
  sim::Scope scope;
  std::string seeds;
  u64 count = 0;
  std::string shard;
  std::string shards;
  std::string name;
  std::string out;
  std::string budget;
  std::string rerun_fraction = "5%";
  bool fail_fast = false;
  bool print_directory = false;
  bool fault_coverage = false;
  SearchOptions search{.jobs = 0};  // 0 jobs: one for each core
};

std::string environment_or(const char* name, const char* fallback) {
  const char* const value = environment(name);
  return value != nullptr && *value != '\0' ? value : fallback;
}

/// Restricts the characters of a campaign's name, because it is also used as a directory name.
bool is_valid_campaign_name(std::string_view name) {
  const auto is_allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  };
  return !name.starts_with('.') && name.size() <= 100 && std::ranges::all_of(name, is_allowed);
}

OrExit<ShardIdentity> identity_of(const RunArguments& arguments, const LoadedScenario& loaded) {
  const sim::SeedRange default_range{1, arguments.count == 0 ? kDefaultSeedCount : arguments.count};
  const auto seeds = arguments.seeds.empty() ? default_range : parse_seeds(arguments.seeds);
  if (!seeds) return usage_error("--seeds: {}", seeds.error());
  const auto shard = resolve_shard(arguments.shard, arguments.shards,
                                   !arguments.seeds.empty() || arguments.count != 0);
  if (!shard) return std::unexpected(shard.error());
  if (!seeds_of(*seeds, *shard)) {
    return usage_error("{} shards are too many for {} seeds: some would have none", shard->count,
                       size_of(*seeds));
  }
  const auto rerun_fraction = parse_rerun_ppm(arguments.rerun_fraction);
  if (!rerun_fraction) return std::unexpected(rerun_fraction.error());
  ShardIdentity identity{
      .campaign = arguments.name,
      .build = program_id(loaded.target),
      .scenario = loaded.name,
      .mode = loaded.scenario.swarm ? std::string{name_of(loaded.scenario.mode)} : "scenario",
      .scenario_hash = loaded.scenario.hash,
      .seeds = *seeds,
      .shard = *shard,
      .rerun_ppm = *rerun_fraction,
      .fault_coverage = arguments.fault_coverage
                            ? static_cast<u32>(sim::scenario::coverage_case_names().size())
                            : 0};
  if (!is_valid_campaign_name(arguments.name)) {
    return std::unexpected(
        fail_with("--name: expected up to 100 letters, digits, dots and dashes, found \"" +
                  arguments.name.substr(0, 40) + "\""));
  }
  if (arguments.name.empty()) identity.campaign = campaign_name(identity);
  return identity;
}

Exit run(const Target& target, const RunArguments& arguments) {
  const auto budget = parse_budget(arguments.budget);
  if (!budget) return budget.error();
  const auto loaded =
      arguments.scenario.empty()
          ? with_scope_and_time_scale(swarm_scenario_from_options(target, arguments.swarm),
                                      arguments.scope, *budget)
          : with_scope(load_scenario(target, arguments.scenario), arguments.scope);
  if (!loaded) return loaded.error();
  const auto identity = identity_of(arguments, *loaded);
  if (!identity) return identity.error();

  std::filesystem::path out = arguments.out;
  if (out.empty()) out = environment_or("TEST_UNDECLARED_OUTPUTS_DIR", "campaigns");
  if (arguments.print_directory) return print_result((out / identity->campaign).string() + '\n');

  // Bazel expects a test that supports shards to touch this file.
  const std::string status_file = environment_or("TEST_SHARD_STATUS_FILE", "");
  if (!status_file.empty() && !std::ofstream{status_file, std::ios::app}) {
    return fail_with(make_io_error("TEST_SHARD_STATUS_FILE: " + status_file, errno));
  }
  SearchOptions options = arguments.search;
  options.budget = *budget;
  if (options.jobs == 0) options.jobs = os::usable_cores();
  if (arguments.fail_fast) options.failures_max = 1;
  return run_shard(*loaded, *identity, out, options);
}

/// Used instead of CLI11's positive-number check, whose error message prints a 309-digit limit.
std::string validate_positive(const std::string& text) {
  const auto number = parse_seed(text);
  if (number && *number > 0) return {};
  return fmt::format("expected a whole number of at least 1, found \"{}\"", text.substr(0, 40));
}

void add_run(CLI::App& campaign, Action& action) {
  const CLI::Validator at_least_one{validate_positive, ""};
  auto* command = campaign.add_subcommand("run", "Run one shard of the seeds, or resume it");
  const auto arguments = std::make_shared<RunArguments>();
  RunArguments& bound_arguments = *arguments;
  auto* scenario = command->add_option("SCENARIO", bound_arguments.scenario,
                                       "The scenario file [random worlds]");
  add_swarm_options(*command, bound_arguments.swarm);
  add_scope_options(*command, bound_arguments.scope);
  command->get_option("--mode")->excludes(scenario);
  auto* seeds = command->add_option("--seeds", bound_arguments.seeds,
                                    "The seeds of all shards together [1..1000000]");
  command->add_option("--count", bound_arguments.count, "The same as --seeds 1..COUNT")
      ->excludes(seeds)
      ->check(at_least_one);
  command->add_option("--shard", bound_arguments.shard,
                      "The shard to run: 0/4 is the first of four [0/1]");
  command->add_option("--shards", bound_arguments.shards,
                      "The number of shards, when a job scheduler supplies the shard index");
  command->add_option(
      "--name", bound_arguments.name,
      "The name of the campaign and its directory [derived from the scenario and seeds]");
  command->add_option("--out", bound_arguments.out, "The directory for all campaigns [campaigns]");
  command->add_option("--budget", bound_arguments.budget,
                      "Stop after this time, such as 30m; the same command resumes the shard");
  command->add_option("--twice", bound_arguments.rerun_fraction,
                      "The fraction of seeds to rerun as a determinism check [5%]");
  command->add_flag("--ledger", bound_arguments.fault_coverage,
                    "Record fault coverage by protocol phase");
  auto* max_failures = command
                           ->add_option("--max-failures", bound_arguments.search.failures_max,
                                        "Stop after this many failures")
                           ->check(at_least_one);
  command->add_flag("--fail-fast", bound_arguments.fail_fast, "Stop after the first failure")
      ->excludes(max_failures);
  add_jobs_option(*command, bound_arguments.search.jobs,
                  "How many seeds run at the same time [one for each core]");
  command->add_flag("--json", bound_arguments.search.json, "Print JSON objects instead of text");
  command->add_flag("--print-directory", bound_arguments.print_directory,
                    "Print the directory of this campaign's results, and run nothing");
  set_action(*command, action, arguments, run);
}

struct MergeArguments {
  std::vector<std::string> inputs;
  std::string output_path;
};

OrExit<MergedResults> load_and_merge(const std::vector<std::string>& inputs) {
  MergedResults merged;
  for (const std::string& path : inputs) {
    if (const auto problem = merge_results_from(path, merged)) {
      return std::unexpected(fail_with(*problem));
    }
  }
  if (merged.shards().empty()) {
    print_error("none of the shards has results yet");
    return std::unexpected(Exit::unfinished);
  }
  if (const u64 dropped = merged.drop_old_builds(); dropped > 0) {
    print_error(fmt::format("omitted the results of {} older builds: at most {} builds are kept",
                            dropped, kBuildsMax));
  }
  return merged;
}

Exit merge(const MergeArguments& arguments) {
  const auto merged = load_and_merge(arguments.inputs);
  if (!merged) return merged.error();
  if (const auto problem = write_merged(arguments.output_path, *merged)) return fail_with(*problem);
  return print_summary(*merged);
}

Exit report(const MergeArguments& arguments) {
  const auto merged = load_and_merge(arguments.inputs);
  if (!merged) return merged.error();
  std::string output_path = arguments.output_path;
  if (output_path.empty()) {
    const std::filesystem::path first{arguments.inputs.front()};
    output_path =
        (std::filesystem::is_directory(first) ? first : first.parent_path()) / "report.html";
  }
  if (const auto problem = write_file(output_path, html_report(*merged))) {
    return fail_with(*problem);
  }
  return print_result(output_path + '\n');
}

/// Adds the options of a command that reads results and writes one file.
std::shared_ptr<MergeArguments> add_merge_options(CLI::App& command, const char* output_path,
                                                  const char* output_help) {
  auto arguments = std::make_shared<MergeArguments>();
  arguments->output_path = output_path;
  command
      .add_option("DIR", arguments->inputs,
                  "Directories with shard results, or files written by campaign merge")
      ->required();
  command.add_option("--into", arguments->output_path, output_help);
  return arguments;
}

}  // namespace

void add_sim_campaign(CLI::App& sim, Action& action) {
  auto* campaign = sim.add_subcommand("campaign", "Run many seeds on many machines");
  campaign->require_subcommand(1);
  add_run(*campaign, action);
  CLI::App& merge_command = *campaign->add_subcommand("merge", "Merge the results of many shards");
  auto arguments =
      add_merge_options(merge_command, "merged.ndjson", "The file to write [merged.ndjson]");
  set_action(merge_command, action, arguments, merge);
  CLI::App& report_command =
      *campaign->add_subcommand("report", "Write the results as one HTML page");
  arguments =
      add_merge_options(report_command, "", "The file to write [report.html in the first DIR]");
  set_action(report_command, action, arguments, report);
}

}  // namespace snowflk::host::cli
