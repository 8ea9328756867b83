// `snowflk sim hunt`: coverage-guided search for failures.

#include <filesystem>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/command_log.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/hunt/corpus_files.hpp"
#include "sim/host/hunt/hunt_run.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/search/shard.hpp"
#include "sim/host/search/time_scale.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/run/run_many.hpp"

namespace snowflk::host::cli {
namespace {

struct HuntArguments {
  std::string budget;  // empty: not given
  std::string runs;
  std::string seed;  // empty: not given
  std::string shard;
  std::string shards;
  std::string corpus;
  std::string minimized_corpus_path;
  std::vector<std::string> disabled_features;
  sim::Scope scope;
  SearchOptions search{.jobs = stderr_is_terminal() ? os::usable_cores() : 1, .failures = "."};
  bool no_shrink = false;
  bool keep_going = false;
};

std::vector<std::string> optional_hunt_features() {
  std::vector<std::string> features{"corpus", "whole", "protocol"};
  for (const sim::hunt::Signal signal : sim::hunt::kCoverageSignals) {
    features.emplace_back(name_of(signal));
  }
  const std::vector<std::string_view> methods = sim::hunt::method_names();
  features.insert(features.end(), methods.begin() + 1, methods.end());
  return features;
}

u64 default_hunt_seed(const HuntArguments& arguments) {
  const auto job = gnu_parallel_job_number(arguments.shard, arguments.shards);
  if (!job || !arguments.minimized_corpus_path.empty()) return 1;
  print_error(fmt::format("running as GNU parallel job {0}, so using --seed {0}", *job));
  return *job;
}

/// Removes duplicates, and the entries for other kinds of nodes.
void remove_unusable(Corpus& worlds, std::span<const sim::hunt::NodeKind* const> kinds) {
  std::set<std::string> seen_worlds;
  std::erase_if(worlds, [&](const auto& recipe) {
    return std::ranges::count(kinds, recipe.nodes) == 0 ||
           !seen_worlds.insert(print(recipe)).second;
  });
}

OrExit<sim::hunt::HuntOptions> hunt_options(const Target& target, const HuntArguments& arguments,
                                            const sim::hunt::HuntTarget& hunt_target,
                                            SearchOptions& search) {
  const auto seed =
      arguments.seed.empty() ? default_hunt_seed(arguments) : parse_seed(arguments.seed);
  if (!seed) return std::unexpected(fail_with("--seed: " + seed.error()));
  const auto runs = arguments.runs.empty() ? UINT64_MAX : parse_seed(arguments.runs).value_or(0);
  if (runs == 0) return usage_error("--runs: expected a whole number above 0");
  const auto shard = resolve_shard(arguments.shard, arguments.shards, true);
  if (!shard) return std::unexpected(shard.error());
  search.shard = *shard;
  sim::hunt::HuntOptions options{.seed = *seed,
                                 .runs_max = runs,
                                 .continues_after_failure = arguments.keep_going,
                                 .disabled_features = {arguments.disabled_features.begin(),
                                                       arguments.disabled_features.end()}};
  const auto kinds = node_kinds(hunt_target, options.disabled_features);
  if (kinds.empty()) {
    return usage_error("--without: every kind of node is excluded, so there is nothing to test");
  }
  const auto scope_error = sim::system_of(hunt_target.user_code, kinds[0]->mode)
                               .worlds->unsupported_scope(hunt_target.scope);
  if (!scope_error.empty()) return std::unexpected(fail_with(scope_error));
  if (std::error_code error; !arguments.minimized_corpus_path.empty() &&
                             !arguments.corpus.empty() &&
                             !std::filesystem::exists(arguments.corpus, error) && !error) {
    return std::unexpected(fail_with("--corpus: no such directory: " + arguments.corpus));
  }
  std::optional<FileError> problem;
  if (!arguments.corpus.empty()) problem = read_corpora(arguments.corpus, options.corpus);
  remove_unusable(options.corpus, kinds);
  options.entries_run_first = options.corpus.size();
  // The shipped corpus reproduces its coverage only with the built-in store.
  if (!problem && target.provides(RequiredTarget::store) &&
      !options.disabled_features.contains("corpus")) {
    problem = parse_corpus("the shipped corpus", shipped_corpus(), options.corpus);
  }
  if (problem) return std::unexpected(fail_with(*problem));
  remove_unusable(options.corpus, kinds);
  return options;
}

/// The entries of --corpus run first. One that was left out may be a known failure.
void report_unfinished_corpus(u64 runs, u64 entries, const SearchOptions& search) {
  const std::string_view limit = search.budget ? "--budget" : "--runs";
  if (runs < entries) {
    warn(fmt::format("{} of the {} entries of --corpus were not run; raise {}, or use --distil",
                     entries - runs, entries, limit));
  } else if (runs == entries && !search.json) {
    print_error(fmt::format("the hunt ran only the entries of --corpus; raise {} to try new worlds",
                            limit));
  }
}

Exit run(const Target& target, const HuntArguments& arguments) {
  sim::hunt::HuntTarget hunt_target{target.service, target.user_code, arguments.scope};
  const std::string default_budget =
      sim::system_of(target.user_code).tuning.has_expensive_runs ? "2m" : "30s";
  const auto budget = parse_budget(arguments.budget.empty() ? default_budget : arguments.budget);
  if (!budget) return budget.error();
  if (!*budget || (*budget)->count() == 0) {
    return fail_with("--budget: expected a duration above 0, such as 10m");
  }
  SearchOptions search = arguments.search;
  if (arguments.runs.empty()) search.budget = *budget;
  auto options = hunt_options(target, arguments, hunt_target, search);
  if (!options) return options.error();
  if (!arguments.minimized_corpus_path.empty()) {
    if (const u64 built_in = options->corpus.size() - options->entries_run_first;
        built_in != 0 && !arguments.corpus.empty()) {
      print_error(fmt::format(
          "--distil includes the {} built-in entries; --without corpus leaves them out", built_in));
    }
    return write_minimized_corpus(arguments.minimized_corpus_path, hunt_target, options->corpus,
                                  search.jobs);
  }
  hunt_target.scope = with_time_scale(target, hunt_target.scope, search.budget);
  SearchDriver driver{kHuntPolicy, search};
  if (driver.saves_failures() && !ensure_writable_directory(search.failures)) {
    return Exit::environment;
  }
  if (!arguments.corpus.empty() && !ensure_writable_directory(arguments.corpus)) {
    return Exit::environment;
  }
  CorpusWriter corpus{arguments.corpus, options->corpus};
  const sim::hunt::HuntStatistics hunt_stats = run_hunt(driver, hunt_target, *options, corpus);
  const bool is_saved = corpus.save(hunt_stats.corpus_entries);
  if (driver.failed_to_start()) return Exit::environment;
  if (hunt_stats.runs > 0 && hunt_stats.failures.empty() && !driver.interrupted()) {
    report_unfinished_corpus(hunt_stats.runs, options->entries_run_first, search);
  }
  const Exit exit = report_hunt(target, hunt_target, driver, hunt_stats, !arguments.no_shrink);
  return !is_saved && exit == Exit::pass ? Exit::environment : exit;
}

}  // namespace

void add_sim_hunt(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("hunt", "Run a coverage-guided search for bugs");
  const auto arguments = std::make_shared<HuntArguments>();
  command->add_option(
      "--budget", arguments->budget,
      "Search for this time, such as 10m [30s, or 2m with --maelstrom or --server]");
  command
      ->add_option("--runs", arguments->runs,
                   "Run this many worlds instead of using a time limit; the result is reproducible")
      ->excludes("--budget");
  command->add_option("--seed", arguments->seed,
                      "The seed of the search [1, or the job number under GNU parallel]");
  command->add_option("--shard", arguments->shard,
                      "The shard of a distributed hunt: 0/4 is the first of four [0/1]");
  command->add_option("--shards", arguments->shards,
                      "The number of shards, when a job scheduler supplies the shard index");
  add_jobs_option(*command, arguments->search.jobs,
                  "How many worlds run at the same time [all on a terminal, else 1]");
  command->add_option("--corpus", arguments->corpus,
                      "Load corpus entries from this directory, and save new ones there");
  command->add_flag("--keep-going", arguments->keep_going,
                    "Continue after a failure, and group the failures by cause");
  command->add_option("--failures", arguments->search.failures,
                      "The directory in which to save failing runs, or none [.]");
  command->add_flag("--no-shrink", arguments->no_shrink,
                    "Save failing scenarios without shrinking them");
  command
      ->add_option("--without", arguments->disabled_features,
                   "Disable these search features, such as corpus,fork; see docs/test/SEARCH.md")
      ->delimiter(',')
      ->check(CLI::IsMember(optional_hunt_features()));
  command->add_flag("--json", arguments->search.json, "Print one JSON object instead of text");
  command
      ->add_option("--distil", arguments->minimized_corpus_path,
                   "Minimize the corpus into this file instead of searching")
      ->excludes("--budget", "--runs", "--seed", "--json", "--keep-going");
  add_scope_options(*command, arguments->scope);
  for (const char* name : {"--budget", "--runs", "--seed", "--corpus", "--failures", "--distil"}) {
    command->get_option(name)->check(
        [](const std::string& text) { return text.empty() ? "the value is empty" : ""; });
  }
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
