// `snowflk sim shrink`: turns a failed run into the smallest scenario that fails in the same way.
#include <algorithm>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/search/explain.hpp"
#include "sim/search/record.hpp"
#include "sim/search/shrink.hpp"
#include "sim/search/shrink_script.hpp"
#include "sim/search/simpler_options.hpp"
#include "sim/search/smaller_world.hpp"
#include "sim/search/written.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/overwriting.hpp"
#include "tools/cli/run/failed_run.hpp"
#include "tools/cli/run/failure_file.hpp"
#include "tools/cli/run/watched_effort.hpp"
#include "tools/cli/shrink/explained_page.hpp"
#include "tools/cli/shrink/shrunk_file.hpp"

namespace snowflk::tools {
namespace {

using sim::search::Effort;
using sim::search::Failure;
using sim::search::Recording;
using sim::search::Shrunk;

struct ShrinkArguments {
  std::string file;
  std::string seed;
  std::string out;
  std::string page;
  u64 runs = 20'000;
  unsigned jobs = 1;
  bool json = false;
};

/// The default output: a file in the current directory.
std::string default_out(const FailedRun& run) {
  return file_name_of(run.loaded, run.seed) + ".min.json";
}

/// The run as a schedule. A shrunk scenario is one already. Any other run is recorded with as few
/// classes of faults as the failure needs. If that gives a long schedule or none, its world is made
/// smaller first. If no run can be recorded, the result is that world, and is not `recorded`.
Recording recorded(const FailedRun& failed, const Failure& failure, u64 runs_max, Effort& effort) {
  constexpr std::size_t kLongSchedule = 3'000;  // steps
  const auto& scenario = failed.loaded.scenario;
  const sim::WorldOptions drawn = sim::scenario::run_options(scenario, failed.seed);
  if (auto before = sim::search::recorded_before(scenario, drawn, failure, effort)) {
    return *std::move(before);
  }
  const auto record = [&](const sim::WorldOptions& options) {
    return sim::search::record_failure(scenario, options, failure, effort);
  };
  const auto simpler = sim::search::simpler_options(scenario, drawn, failure, effort);
  auto first = record(simpler);
  if (first && first->scenario.script.size() < kLongSchedule) return *std::move(first);
  const auto smaller = sim::search::smaller_world(scenario, simpler, failure, runs_max, effort);
  if (auto second = record(smaller)) return *std::move(second);
  if (!first) first = record(drawn);
  if (first) return *std::move(first);
  Recording world{.scenario = scenario, .options = smaller};
  world.scenario.nodes = smaller.nodes;
  world.scenario.recorded = false;
  return world;
}

std::string as_json(const ShrunkFile& file, const Failure& failure, bool minimal, u64 runs) {
  std::string line;
  trace::JsonWriter json{line};
  json.begin_object()
      .member("file", file.last() ? file.path() : "")
      .member("property", failure.property);
  if (file.last()) {
    const auto& [scenario, trial] = *file.last();
    json.member("nodes", scenario.nodes)
        .member("steps", scenario.script.size())
        .member("faults", sim::search::count_faults(scenario))
        .member("inputs", trial.events)
        .member("schedule", scenario.recorded);
  }
  json.member("runs", runs).member("minimal", minimal).end_object();
  return line;
}

/// What the user can learn from a scenario that still fails by its own claim, and what to do next.
std::string advice_on_claim(const sim::scenario::Scenario& shrunk, const Loaded& original,
                            const Failure& failure) {
  const bool acts = std::ranges::any_of(shrunk.script, [](const sim::scenario::Step& step) {
    return step.claims.empty() || step.after.value != 0;
  });
  const std::string place =
      fmt::format("{} in {}", sim::search::place_of_claim(failure), original.name);
  if (acts || original.scenario.script.empty()) {
    return "this is a claim of the scenario, not a check of the core: if it is wrong, correct " +
           place;
  }
  return fmt::format(
      "the claim also fails without any step before it, so shrinking cannot show a "
      "cause: correct {}, or read in the story of that run why its steps do "
      "not make it true",
      place);
}

/// Prints the result. After a signal the file is complete too, and can be shrunk further.
Exit tell(const ShrunkFile& file, const FailedRun& original, const Failure& failure, bool minimal,
          u64 runs, bool json) {
  const Exit code = StopSignals::asked() && !minimal ? Exit::unfinished : Exit::pass;
  Output out;
  if (json) {
    out.line(as_json(file, failure, minimal, runs));
    return out.finish(code);
  }
  if (!file.last()) {
    out.line("stopped: by a signal, before there was a smaller scenario");
    return out.finish(code);
  }
  const auto& [scenario, trial] = *file.last();
  if (code == Exit::unfinished) {
    out.line(fmt::format("stopped: by a signal ({} sim shrink {} goes on)", program_name(),
                         file.path()));
  }
  out.line(fmt::format("{} does not hold: {}", failure.property, trial.failure.sentence));
  const bool of_claim = sim::search::is_of_claim(failure);
  if (of_claim) {
    out.line(advice_on_claim(scenario, original.loaded, failure));
  } else if (!scenario.recorded) {
    out.line("no schedule of this run fails alike, so the result keeps the form of the scenario");
  }
  out.line(fmt::format("the smallest scenario that fails alike: {} ({} sim run {})", file.path(),
                       program_name(), file.path()));
  const std::string schedule = fmt::format(" events={} faults={}", scenario.script.size(),
                                           sim::search::count_faults(scenario));
  out.line(fmt::format("shrunk nodes={}{} inputs={} runs={} minimal={}", scenario.nodes,
                       scenario.recorded || (of_claim && !scenario.script.empty()) ? schedule : "",
                       trial.events, runs, minimal ? "yes" : "no"));
  return out.finish(code);
}

/// Shrinks the schedule, and then again in the form that the file will have. There a wait counts
/// from the step before it, and a message is named by its place among those that wait, so other
/// steps may be needless.
Shrunk in_both_forms(const Recording& recording, const Failure& failure,
                     sim::search::ShrinkOptions& options, Effort& effort) {
  Shrunk shrunk = sim::search::shrink(recording, failure, options, effort);
  std::size_t before = SIZE_MAX;
  while (shrunk.recording.scenario.script.size() < before) {
    before = shrunk.recording.scenario.script.size();
    options.runs_max -= std::min(options.runs_max, shrunk.runs);
    const Recording written = sim::search::with_round_waits(
        sim::search::as_written(shrunk.recording, effort), failure, effort);
    if (effort.stopped()) return shrunk;
    shrunk = sim::search::shrink(written, failure, options, effort);
  }
  options.runs_max -= std::min(options.runs_max, shrunk.runs);
  return shrunk;
}

/// Starts again from the result, as the command would from its file, until that gains nothing.
Shrunk smallest(const Recording& recording, const Failure& failure,
                sim::search::ShrinkOptions options, Effort& effort) {
  Shrunk shrunk = in_both_forms(recording, failure, options, effort);
  while (shrunk.minimal && !effort.stopped()) {
    const Recording& last = shrunk.recording;
    const auto anew = sim::search::recorded_before(last.scenario, last.options, failure, effort);
    if (!anew) break;
    Shrunk next = in_both_forms(*anew, failure, options, effort);
    if (next.recording.scenario.script.size() >= last.scenario.script.size()) break;
    shrunk = std::move(next);
  }
  if (effort.stopped()) return shrunk;
  shrunk.recording = sim::search::with_leaders_named(shrunk.recording, effort);
  return shrunk;
}

/// Writes the result. After a signal there may be no time for that. Then the file has the last
/// scenario that was kept. Returns why it cannot be written.
std::optional<FileProblem> write_last(ShrunkFile& file, const Shrunk& shrunk, bool stopped) {
  Effort last;
  if (!stopped) return file.write(shrunk.recording, last);
  last.may_go_on = [](const Effort&) { return !StopSignals::time_is_up(); };
  return file.write(sim::search::as_written(shrunk.recording, last), last);
}

/// Shrinks the run as far as it can, and writes the result to `file`. Returns whether it is
/// minimal.
std::expected<bool, FileProblem> shrink_into(ShrunkFile& file, const FailedRun& failed,
                                             const Failure& failure, u64 runs_max, Effort& effort) {
  const sim::search::ShrinkOptions options{
      .runs_max = runs_max, .smaller = [&](const Recording& less) { file.keep(less, effort); }};
  const auto& scenario = failed.loaded.scenario;
  Shrunk shrunk;
  if (sim::search::is_of_claim(failure)) {
    const Recording whole{.scenario = scenario,
                          .options = sim::scenario::run_options(scenario, failed.seed)};
    shrunk = sim::search::shrink_script(whole, failure, options, effort);
  } else {
    shrunk.recording = recorded(failed, failure, runs_max, effort);
    if (effort.stopped()) return false;
    if (shrunk.recording.scenario.recorded) {
      shrunk = smallest(shrunk.recording, failure, options, effort);
    }
  }
  if (auto problem = write_last(file, shrunk, effort.stopped())) {
    return std::unexpected(*std::move(problem));
  }
  return shrunk.minimal;
}

/// Writes a page of the scenario, with its needed steps marked, and of the run it was made from.
/// After a signal the page has one run: the smallest so far.
bool write_page(const std::string& path, const FailedRun& original, const ShrunkFile& file,
                const Failure& failure, bool minimal, WatchedEffort& effort) {
  constexpr std::size_t kMarkedMax = 200;  // of a search that ended early; each step costs two runs
  StopSignals::lift_time_limit();
  const RunOfPage before{.loaded = original.loaded, .seed = original.seed};
  if (!file.last()) return leave_explained_page(path, before, failure, {}, nullptr);
  const auto loaded = load_scenario(file.path());
  if (!loaded) return false;
  const u64 seed = loaded->scenario.seed;
  const Recording schedule{.scenario = loaded->scenario,
                           .options = sim::scenario::run_options(loaded->scenario, seed)};
  const bool marks = effort.goes_on() && (minimal || loaded->scenario.script.size() <= kMarkedMax);
  const auto explanation =
      marks ? sim::search::explain(schedule, failure, effort) : sim::search::Explanation{};
  effort.clear();
  return leave_explained_page(path, {.loaded = *loaded, .seed = seed}, failure, explanation,
                              effort.stopped() ? nullptr : &before);
}

Exit run(const ShrinkArguments& arguments) {
  if (const auto lost =
          overwriting({{"--out", arguments.out}, {"--page", arguments.page}}, arguments.file)) {
    return refuse(*lost);
  }
  if (const auto why = misplaced_page(arguments.page)) return refuse(*why);
  const auto failed = load_failed_run(arguments.file, arguments.seed);
  if (!failed) return failed.error();
  WatchedEffort effort{arguments.jobs};
  const Failure failure =
      sim::search::try_out(failed->loaded.scenario, failed->seed, effort).failure;
  ShrunkFile file{arguments.out.empty() ? default_out(*failed) : arguments.out, failure,
                  failed->origin};
  const auto tell_so_far = [&](bool minimal) {
    effort.clear();
    return tell(file, *failed, failure, minimal, effort.runs, arguments.json);
  };
  effort.clear();
  if (effort.stopped()) {
    if (!arguments.page.empty()) complain("there is no page, because the run itself had not ended");
    return tell_so_far(false);
  }
  if (failure.none()) return refuse(fmt::format("{} passes", failed->origin));
  if (failure.kind == sim::ViolationKind::mistake) {
    return refuse(fmt::format("{}: {}", failed->loaded.name, failure.sentence));
  }
  const auto minimal = shrink_into(file, *failed, failure, arguments.runs, effort);
  effort.clear();
  if (!minimal) return refuse(minimal.error());
  if (!arguments.page.empty() &&
      !write_page(arguments.page, *failed, file, failure, *minimal, effort)) {
    return Exit::environment;
  }
  return tell_so_far(*minimal);
}

}  // namespace

void add_sim_shrink(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("shrink", "Turn a failed run into the smallest scenario that still fails");
  const auto arguments = std::make_shared<ShrinkArguments>();
  command
      ->add_option("FILE", arguments->file,
                   "The trace that a failed run left, or a scenario that fails")
      ->required();
  command->add_option("--seed", arguments->seed, "The seed that fails, if FILE is a scenario");
  command->add_option("--out", arguments->out,
                      "The scenario file to write [snowflk-NAME-seedN.min.json]");
  command->add_option("--page", arguments->page,
                      "Write a page that shows the scenario beside the whole run to this file");
  command->add_option(
      "--runs", arguments->runs,
      "How many smaller worlds, and how many shorter schedules, to try at most [20000]");
  command->add_option("--jobs", arguments->jobs, "How many processes try runs")
      ->check(CLI::Range(1U, 1024U));
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  command->callback([arguments, &action] { action = [arguments] { return run(*arguments); }; });
}

}  // namespace snowflk::tools
