#include "tools/cli/run/run_many.hpp"

#include <algorithm>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/search/progress.hpp"
#include "sim/report/story/phrases.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "snowflk/any_machine.hpp"
#include "tools/cli/base/jobs_option.hpp"

namespace snowflk::host::cli {
namespace {

Exit print_seeds_summary(const sim::Scope& scope, SearchDriver& driver) {
  const SearchSummary& totals = driver.summary();
  Summary line;
  line.add("seeds", totals.runs()).add("passed", driver.passed()).add("failed", totals.failed);
  line.add_count("inconclusive_seeds", totals.inconclusive);
  line.add("events", totals.events);
  line.add("events_per_s", per_second(totals.events, static_cast<u64>(driver.elapsed().count())));
  line.add_count("excused", totals.evidence.excused_runs)
      .add_count("undecided", totals.evidence.undecided_runs);
  line.add_count("twice", totals.twice).words(scope_summary(scope));
  if (!scope.waived.empty()) line.add("waived_runs", totals.evidence.waived_runs);
  return driver.finish(line.add_count("not_run", totals.not_run), totals.not_run == 0);
}

/// Prints reply counts for each command of a user's state machine, over the passing runs.
void print_reply_counts(const Target& target, const std::vector<sim::CommandReplyCount>& answers,
                        Output& out) {
  if (answers.empty()) return;
  const AnyType& type = *target.user_type();
  for (std::size_t at = 0; at < answers.size(); ++at) {
    const auto [answered, successful] = answers[at];
    const u64 permille = answered == 0 ? 0 : successful * 1000 / answered;
    out.line(fmt::format("command {}: answered={} without_error={} ({}.{}%)",
                         type.commands()[at].name, answered, successful, permille / 10,
                         permille % 10));
  }
  if (type.has_check() || type.make()->records() != nullptr) return;
  out.line(fmt::format("{} has no `void check() const`, so no application invariant was tested",
                       type.name()));
}

}  // namespace

void add_seeds_options(CLI::App& command, SeedsArguments& arguments) {
  add_jobs_option(command, arguments.jobs, "How many seeds run at the same time [1]");
  command.add_option("--failures", arguments.failures,
                     "The directory for the traces of seeds that fail, or none [.]");
  command.add_option(
      "--twice", arguments.twice,
      "The fraction of seeds to rerun as a determinism check, such as 1/8 or 0 [5%]");
  command.add_flag("--json", arguments.json, "Print one JSON object for each seed");
  command.add_flag("--quiet", arguments.quiet, "Print nothing for seeds that pass");
  command
      .add_flag("--verbose", arguments.verbose,
                "Do not collapse repeated lines in the event log. On a terminal, print every seed "
                "and its faults, as in piped output")
      ->excludes("--quiet");
  add_scope_options(command, arguments.scope);
}

void add_swarm_options(CLI::App& command, SwarmArguments& arguments) {
  std::string help;
  for (const sim::SimModeSpec& spec : sim::kSimModeSpecs) {
    help += fmt::format("{}{}: {}", help.empty() ? "" : "; ", spec.name, spec.help);
  }
  command.add_option("--mode", arguments.mode, help + " [swarm]")
      ->check(
          CLI::IsMember(std::vector<std::string>(sim::kModeNames.begin(), sim::kModeNames.end())));
}

OrExit<LoadedScenario> swarm_scenario_from_options(const Target& target,
                                                   const SwarmArguments& arguments) {
  const sim::Mode requested_mode = sim::mode_named(arguments.mode);
  const sim::Mode mode = target.swarm_mode(requested_mode);
  if (requested_mode != mode && requested_mode != sim::Mode::swarm) {
    return usage_error("--mode: {} runs only in the mode {}", target.name(), name_of(mode));
  }
  if (!sim::system_of(target.user_code, mode).can_replicate(*target.service)) {
    return usage_error("--mode: Raft-only nodes cannot replicate {}", target.name());
  }
  return swarm_scenario(target, mode);
}

OrExit<u32> parse_rerun_ppm(const std::string& text) {
  const auto ratio = sim::scenario::parse_ratio(text);
  if (!ratio || 1'000'000 % ratio->denominator != 0) {
    return usage_error(
        R"(--twice: expected a share such as 5%, 1/8 or 0, in whole millionths, found "{}")", text);
  }
  return static_cast<u32>(ratio->numerator * (1'000'000 / ratio->denominator));
}

namespace {

/// Fault, state and outcome coverage, summed over all runs.
struct SwarmCoverage {
  sim::scenario::FaultCounts injected_faults{};
  sim::StateCounts reached;
  sim::OutcomeCounts outcomes;
  sim::scenario::FaultCoverageCounts fault_coverage;

  void add(const LoadedScenario& loaded, const CompletedRun& run) {
    for (const auto& [name, count] : run.result.reached) reached[name] += count;
    sim::scenario::add_fault_counts(run.result.faults, injected_faults);
    outcomes.add(outcomes_of(loaded, run));
    if (run.fault_coverage) fault_coverage.add(*run.fault_coverage);
  }
};

void print_seed(const LoadedScenario& loaded, const CompletedRun& run,
                const SeedsArguments& arguments, SearchDriver& driver) {
  const bool is_brief = stdout_is_terminal() && !arguments.verbose && !arguments.json;
  if ((arguments.quiet || is_brief) && exit_code_for(run) == Exit::pass) return;
  if (stdout_is_terminal()) driver.clear_status();
  Output& out = driver.out();
  if (!is_brief && !arguments.json && loaded.scenario.swarm) out.line(faults_line(loaded, run));
  out.write(result_lines(loaded, run, arguments.json));
  if (stdout_is_terminal() || arguments.json) out.flush();
}

/// Prints which faults never occurred in which phases.
void report_fault_coverage(const sim::scenario::FaultCoverageCounts& counts, Output& out) {
  const std::vector<std::string> uncovered_cases = coverage_gaps(counts);
  for (const std::string& pair : uncovered_cases) out.line("never hit: " + pair);
  const std::size_t pairs = sim::scenario::expected_fault_phase_count();
  const std::size_t coverage_outcome_count = 2 * counts.point_outcomes.size();
  out.line(fmt::format("ledger: pairs={} ways_of_marks={} never={}", pairs, coverage_outcome_count,
                       uncovered_cases.size()));
}

}  // namespace

Exit run_many(const LoadedScenario& loaded, const sim::SeedRange& seeds,
              const SeedsArguments& arguments) {
  const auto twice = parse_rerun_ppm(arguments.twice);
  if (!twice) return twice.error();
  const auto budget = parse_budget(arguments.budget);
  if (!budget) return budget.error();
  const bool records_fault_coverage = !arguments.fault_coverage.empty();
  const std::string unsupported_reason =
      loaded.target.error_if_unsupported(sim::WhiteBoxFeature::fault_coverage);
  if (records_fault_coverage && !unsupported_reason.empty()) return fail_with(unsupported_reason);
  if (const int error = records_fault_coverage ? check_writable(arguments.fault_coverage) : 0;
      error != 0) {
    return fail_with(make_io_error(arguments.fault_coverage, error));
  }

  SearchDriver driver{kSwarmPolicy,
                      {.jobs = arguments.jobs,
                       .budget = *budget,
                       .failures = arguments.failures,
                       .json = arguments.json}};
  Output& out = driver.out();
  SwarmCoverage coverage;
  driver.run_seeds(seeds, *twice, seed_runner(loaded, records_fault_coverage),
                   [&](CompletedRun& run) {
                     coverage.add(loaded, run);
                     driver.save_trace(loaded, run);
                     log_if_failed(loaded, run);
                     print_seed(loaded, run, arguments, driver);
                     return !out.pipe_closed() && !out.failed();
                   });
  if (driver.failed_to_start()) return out.finish(Exit::environment);

  if (records_fault_coverage) {
    const std::string json = fault_coverage_json(coverage.fault_coverage, driver.summary().runs());
    if (!save_file(arguments.fault_coverage, json)) return Exit::environment;
    report_fault_coverage(coverage.fault_coverage, out);
  }
  if (!arguments.json && loaded.scenario.swarm) {
    print_reply_counts(loaded.target, driver.summary().answers, out);
    out.write(coverage_hit_lines(loaded.target, coverage.reached));
    if (arguments.report) {
      out.write(sim::story::wrap_to_columns(
          "injected: " + sim::scenario::format_fault_counts(coverage.injected_faults)));
      out.write(coverage.outcomes.table());
    } else if (!arguments.quiet) {
      out.line(coverage.outcomes.summary() + " (see sim swarm --report)");
    }
  }
  return print_seeds_summary(loaded.scenario.scope, driver);
}

}  // namespace snowflk::host::cli
