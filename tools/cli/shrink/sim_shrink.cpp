// `snowflk sim shrink`: turns a failed run into the smallest scenario that fails in the same way.
#include <algorithm>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/shrink/explanation.hpp"
#include "sim/host/shrink/interactive_search_context.hpp"
#include "sim/host/shrink/shrink_run.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/search/shrink/shrink.hpp"
#include "sim/search/shrink/shrink_script.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/shrink/failure_arguments.hpp"

namespace snowflk::host::cli {
namespace {

using sim::search::Failure;

struct ShrinkArguments : FailureArguments {
  std::string out;
  std::string budget;
  u64 runs = 20'000;
};

std::string shrink_summary(const ShrunkFile& file, const Failure& failure, bool minimal, u64 runs,
                           bool json) {
  Summary line;
  line.json().member("file", file.last() ? file.path() : "").member("property", failure.property);
  if (file.last()) {
    const auto& [scenario, shrink_attempt] = *file.last();
    const std::size_t steps = scenario.script.size();
    const auto faults = sim::search::count_faults(scenario);
    line.add("nodes", scenario.nodes).json().member("steps", steps).member("faults", faults);
    if (scenario.recorded || steps != 0) line.text("events", steps).text("faults", faults);
    line.add("inputs", shrink_attempt.events).json().member("schedule", scenario.recorded);
  }
  return line.add("runs", runs).add("minimal", minimal).line(json) + '\n';
}

/// Advice for a failure of the scenario's own expectation, as opposed to a built-in check.
std::string advice_on_expectation(const sim::scenario::Scenario& shrunk_scenario,
                                  const LoadedScenario& original, const Failure& failure) {
  const bool has_actions =
      std::ranges::any_of(shrunk_scenario.script, [](const sim::scenario::Step& step) {
        return step.expectations().empty() || step.after.value != 0;
      });
  const std::string location =
      fmt::format("{} in {}", sim::search::expectation_location(failure), original.name);
  if (has_actions || original.scenario.script.empty()) {
    return "this is an expectation of the scenario, not a built-in check: if it is wrong, "
           "correct " +
           location;
  }
  return fmt::format(
      "the expectation also fails without any step before it, so shrinking cannot show a cause: "
      "correct {}, or read that run's event log to see why its steps do not satisfy it",
      location);
}

/// Prints the result. After a signal the file is complete too, and can be shrunk further.
Exit print_shrink_result(const ShrunkFile& file, const LoadedRun& original, const Failure& failure,
                         bool minimal, const sim::search::SearchContext& context, bool json) {
  const bool has_signal = StopSignals::was_requested();
  const Exit code = (has_signal && !minimal) || !file.last() ? Exit::unfinished : Exit::pass;
  const std::string stopped = has_signal ? "stopped: by a signal" : "stopped: by --budget";
  const std::string summary = shrink_summary(file, failure, minimal, context.runs, json);
  if (json) return print_result(summary, code);
  if (!file.last()) {
    return print_result(stopped + ", before a smaller scenario was found\n", code);
  }
  Output out;
  const auto& [scenario, shrink_attempt] = *file.last();
  if ((has_signal || context.stopped()) && !minimal) {
    out.line(fmt::format(
        "{} (to resume: {})", stopped,
        sim_command_line(original.loaded.target, "shrink " + shell_quote(file.path()))));
  }
  out.line(fmt::format("{} does not hold: {}", failure.property, shrink_attempt.failure.sentence));
  if (sim::search::is_expectation_failure(failure)) {
    out.line(advice_on_expectation(scenario, original.loaded, failure));
  } else if (!scenario.recorded && !context.stopped()) {
    out.line("no recorded schedule reproduces the failure, so the result is an ordinary scenario");
  }
  const std::string rerun_flags = fmt::format(" --seeds {0}..{0} --twice 100%", scenario.seed);
  out.line(fmt::format("the smallest scenario with the same failure: {} ({}{})", file.path(),
                       sim_command_line(original.loaded.target, "run " + shell_quote(file.path())),
                       sim::scenario::needs_two_runs(failure.property) ? rerun_flags : ""));
  out.write("shrunk " + summary);
  return out.finish(code);
}

Exit run(const Target& target, const ShrinkArguments& arguments) {
  const auto failed_run = arguments.load(target, arguments.out);
  if (!failed_run) return failed_run.error();
  const auto budget = parse_budget(arguments.budget, "2m");
  if (!budget) return budget.error();
  InteractiveSearchContext context{target, arguments.jobs, budget->value_or(kDefaultShrinkBudget)};
  const Failure failure = sim::search::require_same_message(
      sim::search::first_failure(failed_run->loaded.scenario, failed_run->seed, context),
      failed_run->loaded.scenario);
  ShrunkFile file{arguments.out.empty() ? shrunk_file_name(*failed_run) : arguments.out, failure,
                  *failed_run};
  context.clear();
  if (context.stopped()) {
    if (!arguments.page.empty()) {
      print_error("no HTML report was written, because the original run had not finished");
    }
    return print_shrink_result(file, *failed_run, failure, false, context, arguments.json);
  }
  if (failure.none()) {
    const bool expects_failure = failed_run->loaded.scenario.verdict.has_value();
    return fail_with(
        fmt::format("{} has no failure to shrink{}", failed_run->origin(),
                    expects_failure ? ": remove its \"verdict\" to shrink that failure" : ""));
  }
  if (failure.kind == sim::ViolationKind::mistake) {
    return fail_with(fmt::format("{}: {}", failed_run->loaded.name, failure.sentence));
  }
  const auto minimal = shrink_to_file(file, *failed_run, failure, arguments.runs, context);
  context.clear();
  if (!minimal) return fail_with(minimal.error());
  if (!arguments.page.empty() &&
      !write_shrunk_report(arguments.page, *failed_run, file, failure, *minimal, context)) {
    return Exit::environment;
  }
  context.clear();
  return print_shrink_result(file, *failed_run, failure, *minimal, context, arguments.json);
}

}  // namespace

void add_sim_shrink(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("shrink", "Turn a failed run into the smallest scenario that still fails");
  const auto arguments = std::make_shared<ShrinkArguments>();
  arguments->add_input_options(*command);
  command->add_option("--out", arguments->out,
                      "The scenario file to write [snowflk-NAME-seedN.min.json]");
  command->add_option("--page", arguments->page,
                      "Write an HTML report of the shrunk and the original run to this file");
  command->add_option("--runs", arguments->runs,
                      "The maximum number of shrink attempts, counted separately for options and "
                      "for steps [20000]");
  command->add_option("--budget", arguments->budget,
                      "Stop after this time, and keep the smallest scenario so far; exit code 8 if "
                      "there is none yet [5m]");
  add_jobs_option(*command, arguments->jobs, "The number of worker processes");
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
