// `snowflk sim explain`: removes each step of a failing script in turn to see which are needed, and
// finds the step after which the failure is inevitable. For a random run, finds which fault classes
// are needed and for how long.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/shrink/explanation.hpp"
#include "sim/host/shrink/interactive_search_context.hpp"
#include "sim/search/explain.hpp"
#include "sim/search/shrink/shrink_script.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/shrink/failure_arguments.hpp"

namespace snowflk::host::cli {
namespace {

using sim::search::Explanation;
using sim::search::Failure;
using sim::search::SeedExplanation;

constexpr std::string_view kInterruptedMessage = "stopped: by a signal";

/// Returns the table of fault classes, and adds them to `line`.
std::string describe_fault_classes(const Failure& failure, const SeedExplanation& explanation,
                                   bool is_complete, Summary& line) {
  std::string text = fmt::format("{:<20} {}\n", "class of faults", "without it");
  trace::JsonWriter& json = line.json().key("classes").begin_array();
  u64 needed_count = 0;
  for (const auto& [name, without] : explanation.without) {
    const std::string_view outcome = describe_removal_outcome(without, failure);
    text += fmt::format("{:<20} {}\n", name, outcome);
    json.begin_object().member("class", name).member("without", outcome).end_object();
    if (!without.is_same_failure(failure)) needed_count += 1;
  }
  json.end_array();
  if (!is_complete) return text + '\n';

  const std::string sufficient_faults =
      fmt::format("{}", fmt::join(explanation.sufficient_faults, ", "));
  const std::string failure_inevitable_from = snowflk::print(explanation.failure_inevitable_from);
  json.key("enough").begin_array();
  for (const std::string_view name : explanation.sufficient_faults) json.value(name);
  json.end_array().member("decided_at_ns", explanation.failure_inevitable_from.value);
  line.text("classes", explanation.without.size()).text("needed", needed_count);
  line.text("enough", explanation.sufficient_faults.size())
      .text("decided_at", failure_inevitable_from);
  text += fmt::format("\nthese faults alone reproduce the failure: {}\n",
                      sufficient_faults.empty() ? "none" : sufficient_faults);
  if (explanation.failure_inevitable_from == Duration{0}) {
    return text + "the failure also occurs without a fault phase\n";
  }
  return text + "the run still fails if faults stop at " + failure_inevitable_from +
         ", but not if they stop a millisecond earlier\n";
}

/// Returns the table of steps, and adds them to `line`.
std::string describe_steps(const LoadedScenario& loaded, const Failure& failure,
                           const Explanation& explanation, Summary& line) {
  const auto& script = loaded.scenario.script;
  std::string text = fmt::format("{:>4}  {:<16} {}\n", "step", "without it", "what it does");
  trace::JsonWriter& json = line.json().key("steps").begin_array();
  u64 needed_count = 0;
  u64 prerequisite_step_count = 0;
  for (const auto& [at, without] : explanation.without) {
    const std::string step = step_text(loaded, at);
    const std::string_view outcome = describe_removal_outcome(without, failure);
    const bool is_fault = sim::search::is_fault(script[at]);
    const bool is_decisive = at == explanation.failure_inevitable_from;
    text += fmt::format("{:>4}  {:<16} {}{}{}\n", at + 1, outcome, truncate_step_text(step),
                        is_fault ? "   a fault" : "",
                        is_decisive ? "   decides: fails even if all faults stop here" : "");
    json.begin_object().key("step").raw(step).member("without", outcome);
    json.member("fault", is_fault).member("decides", is_decisive).end_object();
    if (is_script_error(without)) {
      prerequisite_step_count += 1;
    } else if (!without.is_same_failure(failure)) {
      needed_count += 1;
    }
  }
  json.end_array();
  line.text("steps", script.size()).text("needed", needed_count);
  if (prerequisite_step_count != 0) line.text("cannot_go_on_without", prerequisite_step_count);
  line.text("faults", sim::search::count_faults(loaded.scenario));
  line.text("decided_at", explanation.failure_inevitable_from == SIZE_MAX
                              ? script.size()
                              : explanation.failure_inevitable_from + 1);
  return text;
}

/// Explains a schedule step by step, and a run with random faults class by class.
Exit explain_failure(LoadedRun failed_run, const Failure& failure,
                     InteractiveSearchContext& context, const FailureArguments& arguments) {
  sim::scenario::Scenario& scenario = failed_run.loaded.scenario;
  const sim::WorldOptions options = sim::scenario::run_options(scenario, failed_run.seed);
  std::string text = fmt::format("{} does not hold: {}\n\n", failure.property, failure.sentence);
  Summary line;
  line.json().member("property", failure.property).member("sentence", failure.sentence);
  Explanation steps;
  if (scenario.script.empty()) {
    const SeedExplanation classes =
        sim::search::explain_seed_failure(scenario, options, failure, context);
    text += describe_fault_classes(failure, classes, !context.stopped(), line);
    scenario.story += fmt::format("\nThese faults alone reproduce the failure: {}.",
                                  fmt::join(classes.sufficient_faults, ", "));
  } else {
    steps = sim::search::explain({.scenario = scenario, .options = options}, failure, context);
    text += describe_steps(failed_run.loaded, failure, steps, line);
  }
  context.clear();
  if (!arguments.page.empty() && !context.stopped() &&
      !write_explained_report(arguments.page, failed_run, failure, steps, nullptr)) {
    return Exit::environment;
  }
  text += context.stopped() ? std::string{kInterruptedMessage}
                            : line.text("runs", context.runs).line(false);
  return print_result((arguments.json ? line.line(true) : text) + '\n',
                      context.stopped() ? Exit::unfinished : Exit::pass);
}

Exit run(const Target& target, const FailureArguments& arguments) {
  const auto failed_run = arguments.load(target);
  if (!failed_run) return failed_run.error();
  const auto& scenario = failed_run->loaded.scenario;
  InteractiveSearchContext context{target, arguments.jobs};
  const Failure failure = sim::search::require_same_message(
      sim::search::first_failure(scenario, failed_run->seed, context), scenario);
  context.clear();
  if (context.stopped()) {
    print_error(kInterruptedMessage);
    return Exit::unfinished;
  }
  if (failure.none()) return fail_with(failed_run->origin() + " has no failure to explain");
  if (is_script_error(failure)) {
    return fail_with("this is an error in the scenario: " + failure.sentence);
  }
  return explain_failure(*failed_run, failure, context, arguments);
}

}  // namespace

void add_sim_explain(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("explain", "Show which steps or faults a failure needs");
  const auto arguments = std::make_shared<FailureArguments>();
  arguments->add_input_options(*command);
  add_jobs_option(*command, arguments->jobs,
                  "The number of worker processes for runs with random faults");
  command->add_option("--page", arguments->page,
                      "Write an HTML report that marks the needed steps to this file");
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
