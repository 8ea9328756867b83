// `snowflk sim hunt`: searches for a failure, and learns which worlds reach new states.
#include <unistd.h>

#include <filesystem>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/hunt/distil.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/status_line.hpp"
#include "tools/cli/base/stop_signals.hpp"
#include "tools/cli/base/user_code.hpp"
#include "tools/cli/campaign/campaign_shard.hpp"
#include "tools/cli/hunt/corpus_files.hpp"
#include "tools/cli/hunt/hunt_report.hpp"
#include "tools/cli/run/run_many.hpp"
#include "tools/cli/run/scope_options.hpp"

namespace snowflk::tools {
namespace {

struct HuntArguments : HuntOutput {
  std::string budget = "30s";
  std::string runs;
  std::string seed = "1";
  std::string shard;
  std::string shards;
  std::string corpus;
  std::string distil;
  std::vector<std::string> without;
  sim::Scope scope;
  u32 jobs = 1;
  bool keep_going = false;
};

std::vector<std::string> parts_of_hunt() {
  std::vector<std::string> parts{"corpus", "whole", "protocol"};
  for (const sim::hunt::Signal signal : sim::hunt::kSignals) parts.emplace_back(name_of(signal));
  const std::vector<std::string_view> methods = sim::hunt::method_names();
  parts.insert(parts.end(), methods.begin() + 1, methods.end());
  return parts;
}

/// A long hunt must not learn at its end that it cannot write. Prints the problem.
bool can_write_in(const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (!error && ::access(directory.c_str(), W_OK) != 0) error = {errno, std::generic_category()};
  if (error) complain(fmt::format("{}: {}", directory, error.message()));
  return !error;
}

/// Removes the worlds that `known` has, and adds the others to it.
void keep_unknown(Corpus& worlds, std::set<std::string>& known) {
  std::erase_if(worlds, [&](const auto& recipe) { return !known.insert(print(recipe)).second; });
}

OrExit<sim::hunt::HuntOptions> hunt_options(const HuntArguments& arguments,
                                            const sim::hunt::Subject& subject) {
  const auto seed = parse_seed(arguments.seed);
  if (!seed) return std::unexpected(refuse("--seed: " + seed.error()));
  const auto runs = arguments.runs.empty() ? UINT64_MAX : parse_seed(arguments.runs).value_or(0);
  if (runs == 0) return std::unexpected(refuse("--runs: expected a whole number above 0"));
  const auto shard = wanted_shard(arguments.shard, arguments.shards, true);
  if (!shard) return std::unexpected(shard.error());
  sim::hunt::HuntOptions options{.seed = *seed * shard->count + shard->index,
                                 .runs_max = runs,
                                 .keeps_going = arguments.keep_going,
                                 .without = {arguments.without.begin(), arguments.without.end()}};
  const auto has = [&](bool protocol) {
    return suits(subject, protocol) && !options.without.contains(protocol ? "protocol" : "whole");
  };
  if (!has(true) && !has(false)) {
    return std::unexpected(refuse("--without: no kind of nodes is left"));
  }
  if (const std::string why = misplaced_scope(subject.scope, !has(false)); !why.empty()) {
    return std::unexpected(refuse(why));
  }
  std::optional<FileProblem> problem;
  if (!arguments.corpus.empty()) problem = read_corpora(arguments.corpus, options.corpus);
  // The shipped worlds reach their states only with snowflk's own store and Raft.
  if (!problem && suits(subject, true) && suits(subject, false) &&
      !options.without.contains("corpus")) {
    problem = parse_corpus("the shipped corpus", shipped_corpus(), options.corpus);
  }
  if (problem) return std::unexpected(refuse(*problem));
  std::erase_if(options.corpus, [&](const auto& recipe) { return !has(recipe.protocol); });
  return options;
}

Exit distil_into(const std::string& file, sim::hunt::Crew crew, const Corpus& worlds) {
  if (worlds.empty()) {
    return refuse("--distil: there is no world for these nodes; run a hunt with --corpus first");
  }
  if (!can_write_in(std::filesystem::absolute(file).parent_path())) return Exit::environment;
  Corpus replaced;
  if (std::error_code error; std::filesystem::is_regular_file(file, error) &&
                             parse_corpus(file, read_file(file).value_or("unreadable"), replaced)) {
    return refuse(fmt::format("--distil: {} is no corpus, so it is not overwritten", file));
  }
  StatusLine status;
  crew.goes_on = [&] {
    status.show([&] {
      return fmt::format("running {} worlds, {}s", worlds.size(), status.elapsed().count() / 1000);
    });
    return !StopSignals::asked();
  };
  const auto made = distil(crew, worlds);
  status.clear();
  if (!made) {
    complain("not all worlds were run, so no corpus was written");
    return StopSignals::asked() ? Exit::unfinished : Exit::environment;
  }
  std::string line = fmt::format("worlds={}/{}", made->corpus.size(), worlds.size());
  for (std::size_t at = 0; at < made->of.size(); ++at) {
    line +=
        fmt::format(" {}={}/{}", name_of(sim::hunt::kSignals[at]), made->states[at], made->of[at]);
  }
  if (const auto problem = write_file(file, corpus_text(made->corpus) + "# " + line + '\n')) {
    return refuse(*problem);
  }
  Output out;
  out.line(line);
  if (made->failures.empty()) return out.finish(Exit::pass);
  complain(fmt::format("{} of the worlds failed; a hunt with this --corpus shows how",
                       made->failures.size()));
  return out.finish(exit_of_violation(made->failures.front()));
}

bool hunt_in_view(sim::hunt::Crew crew, const sim::hunt::HuntOptions& options,
                  std::chrono::nanoseconds budget, sim::hunt::Tally& tally) {
  const bool is_timed = options.runs_max == UINT64_MAX;
  StatusLine status;
  std::size_t announced = 0;
  crew.goes_on = [&] {
    // The files come at the end, which may be hours away.
    for (; options.keeps_going && announced < tally.failures.size(); ++announced) {
      const sim::hunt::FailureGroup& group = tally.failures[announced];
      status.clear();
      complain(fmt::format("run {} breaks {}; its line for a corpus is: {}", group.run,
                           group.violation.property, print(group.first)));
    }
    status.show([&] {
      const auto left = std::chrono::ceil<std::chrono::seconds>(budget - status.elapsed());
      return fmt::format(
          "{} runs, {} states, {} found, {} left", tally.runs, tally.all_states(),
          tally.failures.size(),
          is_timed ? time_text(left) : fmt::format("{} runs", options.runs_max - tally.runs));
    });
    return !StopSignals::asked() && (!is_timed || status.elapsed() < budget);
  };
  return hunt(crew, options, tally);
}

Exit run(const HuntArguments& arguments) {
  const sim::hunt::Crew crew{.subject = {&served(), tested_raft(), arguments.scope},
                             .jobs = arguments.jobs,
                             .with_digests = !arguments.runs.empty(),
                             .before_run = time_user_code};
  const auto budget = budget_of(arguments.budget);
  if (!budget) return budget.error();
  if (!*budget || (*budget)->count() == 0) {
    return refuse("--budget: expected a duration above 0, such as 10m");
  }
  auto options = hunt_options(arguments, crew.subject);
  if (!options) return options.error();
  std::set<std::string> known;
  keep_unknown(options->corpus, known);
  const StopSignals signals;
  if (!arguments.distil.empty()) return distil_into(arguments.distil, crew, options->corpus);
  if (arguments.failures != "none" && !can_write_in(arguments.failures)) return Exit::environment;
  if (!arguments.corpus.empty() && !can_write_in(arguments.corpus)) return Exit::environment;
  sim::hunt::Tally tally;
  if (!hunt_in_view(crew, *options, **budget, tally)) {
    complain("no process could be started for the hunt");
    return Exit::environment;
  }
  Corpus found = tally.kept;
  keep_unknown(found, known);
  const auto problem =
      arguments.corpus.empty() ? std::nullopt : add_corpus(arguments.corpus, found);
  if (problem) complain(problem->sentence);
  if (tally.runs <= options->corpus.size() && tally.failures.empty() && !arguments.json) {
    complain(tally.runs == 0 ? "no run has ended in this time, so nothing was tested"
                             : fmt::format("the hunt tried no new world: the {} of the corpus come "
                                           "first; give it longer, or use --without corpus",
                                           options->corpus.size()));
  }
  const Exit exit = report_hunt(crew, tally, arguments);
  return problem && exit == Exit::pass ? Exit::environment : exit;
}

}  // namespace

void add_sim_hunt(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("hunt", "Search for a bug, and learn which worlds reach new states");
  const auto arguments = std::make_shared<HuntArguments>();
  command->add_option("--budget", arguments->budget, "Search for this time, such as 10m [30s]");
  command
      ->add_option("--runs", arguments->runs,
                   "Run so many worlds instead, with the same result each time")
      ->excludes("--budget");
  command->add_option("--seed", arguments->seed, "Another seed gives another hunt [1]");
  command->add_option("--shard", arguments->shard,
                      "This hunt is one of several, as in a campaign: 0/4 [0/1]");
  command->add_option("--shards", arguments->shards,
                      "How many shards there are, if a scheduler says which one to run");
  add_jobs_option(*command, arguments->jobs, "How many worlds run at the same time [1]");
  command->add_option("--corpus", arguments->corpus,
                      "Also begin with the worlds in this directory, and add new ones to it");
  command->add_flag("--keep-going", arguments->keep_going,
                    "Go on after a failure, and group the failures by cause");
  command->add_option("--failures", arguments->failures,
                      "The directory for the files of failures, or none [.]");
  command->add_flag("--no-shrink", arguments->no_shrink,
                    "Write only the whole scenario of a failure");
  command
      ->add_option(
          "--without", arguments->without,
          "Leave out these parts of the search, such as corpus,fork; see docs/test/HUNT.md")
      ->delimiter(',')
      ->check(CLI::IsMember(parts_of_hunt()));
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  command
      ->add_option("--distil", arguments->distil,
                   "Do not search, but write the best worlds of the corpus to this file")
      ->excludes("--budget", "--runs", "--seed", "--json", "--keep-going");
  add_scope_options(*command, arguments->scope);
  for (const char* name : {"--runs", "--corpus", "--failures", "--distil"}) {
    command->get_option(name)->check(
        [](const std::string& text) { return text.empty() ? "the value is empty" : ""; });
  }
  command->callback([arguments, &action] { action = [arguments] { return run(*arguments); }; });
}

}  // namespace snowflk::tools
