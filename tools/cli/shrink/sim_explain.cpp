// `snowflk sim explain`: which steps of a failing schedule the failure needs, and which step
// decides it. For a seed that fails: which classes of faults it needs, and until when.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "core/trace/json.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/failed_run.hpp"
#include "sim/host/shrink/explained_page.hpp"
#include "sim/host/shrink/explained_step.hpp"
#include "sim/host/shrink/watched_effort.hpp"
#include "sim/search/explain.hpp"
#include "sim/search/explain_drawn.hpp"
#include "sim/search/shrink_script.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/base/overwriting.hpp"

namespace snowflk::tools {
namespace {

using sim::search::DrawnExplanation;
using sim::search::Explanation;
using sim::search::Failure;

struct ExplainArguments {
  std::string file;
  std::string seed;
  std::string page;
  unsigned jobs = 1;
  bool json = false;
};

constexpr std::string_view kStopped = "stopped: by a signal";

std::string report_text(const Loaded& loaded, const Failure& failure,
                        const Explanation& explanation) {
  std::string text = fmt::format("{} does not hold: {}\n\n", failure.property, failure.sentence);
  text += fmt::format("{:>4}  {:<16} {}\n", "step", "without it", "what it does");
  for (const auto& [at, without] : explanation.without) {
    const sim::scenario::Step& step = loaded.scenario.script[at];
    text += fmt::format(
        "{:>4}  {:<16} {}{}{}\n", at + 1, fate_without(without, failure),
        beginning_of(step_text(loaded, at)), sim::search::is_fault(step) ? "   a fault" : "",
        at == explanation.decided_at ? "   decides: healed from here on, it fails" : "");
  }
  return text;
}

std::string as_json(const Loaded& loaded, const Failure& failure, const Explanation& explanation) {
  std::string out;
  trace::JsonWriter json{out};
  json.begin_object().member("property", failure.property).member("sentence", failure.sentence);
  json.key("steps").begin_array();
  for (const auto& [at, without] : explanation.without) {
    const sim::scenario::Step& step = loaded.scenario.script[at];
    json.begin_object().key("step").raw(step_text(loaded, at));
    json.member("without", fate_without(without, failure));
    json.member("fault", sim::search::is_fault(step));
    json.member("decides", at == explanation.decided_at).end_object();
  }
  json.end_array().end_object();
  return out;
}

std::string drawn_as_text(const Failure& failure, const DrawnExplanation& explanation,
                          const WatchedEffort& effort) {
  std::string text = fmt::format("{} does not hold: {}\n\n", failure.property, failure.sentence);
  text += fmt::format("{:<20} {}\n", "class of faults", "without it");
  u64 needed = 0;
  for (const auto& [name, without] : explanation.without) {
    text += fmt::format("{:<20} {}\n", name, fate_without(without, failure));
    if (!without.is_like(failure)) needed += 1;
  }
  if (effort.stopped()) return text + fmt::format("\n{}\n", kStopped);
  const std::string enough =
      explanation.enough.empty() ? "none" : fmt::format("{}", fmt::join(explanation.enough, ", "));
  text += fmt::format("\nwith these alone it fails alike: {}\n", enough);
  text += explanation.decided_at == Duration{0}
              ? "with no time for faults at all it fails alike\n"
              : fmt::format(
                    "with faults up to {} it fails alike; if they end a millisecond earlier, "
                    "it does not\n",
                    snowflk::print(explanation.decided_at));
  text += fmt::format("classes={} needed={} enough={} decided_at={} runs={}\n",
                      explanation.without.size(), needed, explanation.enough.size(),
                      snowflk::print(explanation.decided_at), effort.runs);
  return text;
}

std::string drawn_as_json(const Failure& failure, const DrawnExplanation& explanation,
                          const WatchedEffort& effort) {
  std::string out;
  trace::JsonWriter json{out};
  json.begin_object().member("property", failure.property).member("sentence", failure.sentence);
  json.key("classes").begin_array();
  for (const auto& [name, without] : explanation.without) {
    json.begin_object().member("class", name);
    json.member("without", fate_without(without, failure)).end_object();
  }
  json.end_array();
  if (effort.stopped()) {
    json.end_object();
    return out + "\n";
  }
  json.key("enough").begin_array();
  for (const std::string_view name : explanation.enough) json.value(name);
  json.end_array().member("decided_at_ns", explanation.decided_at.value).end_object();
  return out + "\n";
}

/// Explains a run with random faults, class by class.
Exit explain_seed(const FailedRun& failed, const sim::search::Recording& recording,
                  const Failure& failure, WatchedEffort& effort,
                  const ExplainArguments& arguments) {
  const DrawnExplanation explanation =
      sim::search::explain_drawn(failed.loaded.scenario, recording.options, failure, effort);
  effort.clear();
  if (!arguments.page.empty() && !effort.stopped()) {
    const std::string enough = fmt::format("With these faults alone it fails alike: {}.",
                                           fmt::join(explanation.enough, ", "));
    const RunOfPage shown{.loaded = failed.loaded, .seed = failed.seed};
    if (!leave_page_with(arguments.page, shown, enough)) return Exit::environment;
  }
  Output out;
  out.write(arguments.json ? drawn_as_json(failure, explanation, effort)
                           : drawn_as_text(failure, explanation, effort));
  return out.finish(effort.stopped() ? Exit::unfinished : Exit::pass);
}

/// Explains a schedule, step by step.
Exit explain_steps(const FailedRun& failed, const sim::search::Recording& recording,
                   const Failure& failure, WatchedEffort& effort,
                   const ExplainArguments& arguments) {
  const auto& scenario = failed.loaded.scenario;
  const Explanation explanation = sim::search::explain(recording, failure, effort);
  const Exit code = effort.stopped() ? Exit::unfinished : Exit::pass;
  effort.clear();
  if (!arguments.page.empty() && !effort.stopped()) {
    const RunOfPage shown{.loaded = failed.loaded, .seed = failed.seed};
    if (!leave_explained_page(arguments.page, shown, failure, explanation, nullptr)) {
      return Exit::environment;
    }
  }
  Output out;
  if (arguments.json) {
    out.line(as_json(failed.loaded, failure, explanation));
    return out.finish(code);
  }
  out.write(report_text(failed.loaded, failure, explanation));
  if (effort.stopped()) {
    out.line(kStopped);
    return out.finish(code);
  }
  u64 needed = 0;
  u64 supporting = 0;
  for (const auto& [at, without] : explanation.without) {
    if (cannot_go_on(without)) {
      supporting += 1;
    } else if (!without.is_like(failure)) {
      needed += 1;
    }
  }
  out.line(fmt::format(
      "steps={} needed={}{} faults={} decided_at={} runs={}", scenario.script.size(), needed,
      supporting == 0 ? "" : fmt::format(" cannot_go_on_without={}", supporting),
      sim::search::count_faults(scenario),
      explanation.decided_at == SIZE_MAX ? scenario.script.size() : explanation.decided_at + 1,
      effort.runs));
  return out.finish(code);
}

Exit run(const Target& target, const ExplainArguments& arguments) {
  if (const auto lost = overwriting({{"--page", arguments.page}}, arguments.file)) {
    return refuse(*lost);
  }
  if (const auto why = misplaced_page(arguments.page)) return refuse(*why);
  const auto failed = load_failed_run(target, arguments.file, arguments.seed);
  if (!failed) return failed.error();
  const auto& scenario = failed->loaded.scenario;
  const sim::search::Recording recording{
      .scenario = scenario, .options = sim::scenario::run_options(scenario, failed->seed)};
  WatchedEffort effort{target, arguments.jobs};
  const Failure failure = sim::search::with_finding(
      sim::search::first_failure(scenario, failed->seed, effort), recording.scenario);
  effort.clear();
  if (effort.stopped()) {
    complain(kStopped);
    return Exit::unfinished;
  }
  if (failure.none()) return refuse(failed->origin + " passes");
  if (cannot_go_on(failure)) {
    return refuse("this failure says nothing about the core: " + failure.sentence);
  }
  if (scenario.script.empty()) {
    return explain_seed(*failed, recording, failure, effort, arguments);
  }
  return explain_steps(*failed, recording, failure, effort, arguments);
}

}  // namespace

void add_sim_explain(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("explain", "Show which steps or faults a failure needs");
  const auto arguments = std::make_shared<ExplainArguments>();
  command
      ->add_option("FILE", arguments->file,
                   "The trace that a failed run left, or a scenario that fails")
      ->required();
  command->add_option("--seed", arguments->seed, "The seed that fails, if FILE is a scenario");
  add_jobs_option(*command, arguments->jobs, "How many processes try runs with random faults");
  command->add_option("--page", arguments->page,
                      "Write a page that shows the run and what it needs to this file");
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::tools
