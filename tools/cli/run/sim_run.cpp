// `snowflk sim run`: runs a scenario with one seed and prints its event log, or runs many seeds.
#include <chrono>
#include <map>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/base/random.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/current_run.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/run/failure_steps.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/report/story/phrases.hpp"
#include "sim/report/story/story.hpp"
#include "snowflk/protocol.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/path_conflict.hpp"
#include "tools/cli/run/run_many.hpp"

namespace snowflk::host::cli {
namespace {

/// The nodes of Maelstrom's challenges gossip without end, and their libraries log each message.
bool is_chatty(const sim::WorldOptions& options) { return options.system->traits.has_own_commands; }

/// If clients have more operations than this, the story only counts them.
constexpr u32 kOperationsPrintedMax = 40;

struct SimRunArguments : SeedsArguments {
  std::string scenario;
  std::string seed;                               // empty: not given
  std::map<std::string_view, std::string> files;  // output paths, keyed by option name
  bool legend = false;
};

/// An option that names a file for one run to write.
struct RunFileOption {
  const char* name;
  std::unique_ptr<RunFile> (*make)(const std::string& path);
  const char* help;
};
constexpr RunFileOption kRunFileOptions[] = {
    {"--trace", [](const std::string& path) { return trace_file(path); },
     "Write every event with its cause to this file"},
    {"--chain", [](const std::string& path) { return chain_file(path); },
     "Write digests of the events and of the whole state to this file, without --trace; see "
     "docs/test/TRACES.md"},
    {"--tla", tla_file,
     "Write the run as actions of Raft's TLA+ specification to this file; see docs/test/TRACES.md"},
    {"--history", history_file,
     "Write the client history to this file; see docs/test/HISTORIES.md"},
    {"--page", [](const std::string& path) { return page_file(path); },
     "Write an HTML report of the run to this file; see docs/try/PAGE.md"},
    {"--chrome", chrome_file, "Write the run for Perfetto and Chrome's tracing to this file"},
    {"--shiviz", shiviz_file, "Write the run for ShiViz to this file"},
    {"--mermaid", mermaid_file, "Write the run as a Mermaid sequence diagram to this file"}};

bool wants_output_files(const SimRunArguments& arguments) {
  return std::ranges::any_of(arguments.files,
                             [](const auto& file) { return !file.second.empty(); });
}

// ---- The story --------------------------------------------------------------------------------

/// Prints the story, a readable event log, as the run proceeds.
class StoryPrinter final : public sim::scenario::Watcher {
 public:
  StoryPrinter(const sim::story::Style& style, Output& out)
      : story_(style, text_), out_(&out), is_verbose_(!style.folds) {
    story_.head();
  }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    // Show every message in shrunk runs, which have no workload clients and few events.
    constexpr u64 kShortRunEventsMax = 200;
    const bool is_short = !world.healed() && world.options().workload.clients == 0 &&
                          world.counters().events <= kShortRunEventsMax;
    story_.set_prints_all_messages(is_verbose_ || (is_short && !is_chatty(world.options())));
    story_.observe(record, sim::story::actor_of(world, record.node), world.history());
    print();
  }
  void narrate(const sim::World& world, std::string_view text) override {
    story_.narrate(std::max(world.now(), probe_time_), text);
    print();
    if (text == sim::scenario::kWriteRetryMessage && !is_verbose_) buffers_output_ = true;
  }
  [[nodiscard]] bool shows_probes() const override { return true; }
  void probe_action(const sim::World& copy, std::string_view text) override {
    probe_time_ = copy.now();
    story_.narrate(copy.now(), text);
    if (!copy.leader().nobody()) story_.skip_commits(copy.raft(copy.leader())->commit);
    print();
  }
  void probe_event(const sim::World& copy, const sim::StepRecord& record) override {
    probe_time_ = record.at;
    story_.observe(record, sim::story::actor_of(copy, record.node), copy.history());
    print();
  }
  /// Prints the rest. If the cluster never converged, omits the buffered retries of the final
  /// write.
  void finish(const CompletedRun& run) {
    story_.finish();
    if (std::exchange(buffers_output_, false) && property_of(run) == "convergence") text_.clear();
    print();
  }

 private:
  void print() {
    if (text_.empty() || buffers_output_) return;
    out_->write(text_);
    text_.clear();
    // Flush periodically, so that a long or interrupted run still shows its output.
    const auto now = std::chrono::steady_clock::now();
    if (now - last_flush_ < kFlushInterval) return;
    last_flush_ = now;
    out_->flush();
  }

  static constexpr std::chrono::milliseconds kFlushInterval{100};
  std::string text_;
  sim::story::Story story_;
  Output* out_;
  bool is_verbose_;
  sim::VirtualTime probe_time_;  // time of the last printed event of a failed probe
  bool buffers_output_ = false;
  std::chrono::steady_clock::time_point last_flush_ = std::chrono::steady_clock::now();
};

sim::story::Style style_of(const LoadedScenario& loaded, u64 seed, bool is_verbose) {
  const auto options = sim::scenario::run_options(loaded.scenario, seed);
  return sim::story::Style{
      .colour = should_use_colour(),
      .prints_every_operation = is_verbose || options.workload.operations <= kOperationsPrintedMax,
      .folds = !is_verbose,
      .prints_output = is_verbose || !is_chatty(options)};
}

void print_title(const LoadedScenario& loaded, u64 seed, Output& out) {
  const sim::WorldOptions options = sim::scenario::run_options(loaded.scenario, seed);
  out.line(fmt::format("scenario={} hash={:016x} seed={} build={}", loaded.name,
                       loaded.scenario.hash, seed, build_id()));
  out.write(sim::story::wrap_to_columns(loaded.scenario.story));
  if (loaded.scenario.swarm) {
    out.write(sim::story::wrap_to_columns("generated: " +
                                          sim::scenario::format_generated_options(options)));
  }
  out.line("");
}

// ---- One seed, or many ------------------------------------------------------------------------

/// Runs `seed` and writes the requested files. A failing run saves a trace even without --trace.
/// Returns false, after printing why, if a file could not be written.
bool run_with_outputs(const LoadedScenario& loaded, u64 seed, const SimRunArguments& arguments,
                      sim::scenario::Watcher* story, CompletedRun& run) {
  RunFiles files;
  for (const RunFileOption& option : kRunFileOptions) {
    const std::string& path = arguments.files.at(option.name);
    if (!path.empty()) files.push_back(option.make(path));
  }
  if (!run_and_write_files(loaded, seed, files, story, run)) return false;
  if (exit_code_for(run) == Exit::pass) return true;
  if (!arguments.files.at("--trace").empty()) {
    run.failure_file = arguments.files.at("--trace");
  } else if (exit_code_for(run) != Exit::usage && arguments.failures != "none") {
    write_failure_trace(loaded, path_in(arguments.failures, file_name_of(loaded, seed) + ".trace"),
                        run);
  }
  return true;
}

Exit run_single_seed(const LoadedScenario& loaded, u64 seed, const SimRunArguments& arguments) {
  const bool wants_tla = !arguments.files.at("--tla").empty();
  const auto is_membership_change = [](const sim::scenario::Step& step) {
    return step.verb == sim::scenario::Verb::change;
  };
  if (wants_tla && (sim::members_may_change(sim::scenario::run_options(loaded.scenario, seed)) ||
                    std::ranges::any_of(loaded.scenario.script, is_membership_change) ||
                    std::ranges::any_of(loaded.scenario.start,
                                        [](const auto& log) { return !log.members.empty(); }))) {
    return fail_with(
        "--tla: the members of this world may change, and the TLA+ specification has a fixed set "
        "of servers");
  }
  const std::string unsupported_reason =
      loaded.target.error_if_unsupported(sim::WhiteBoxFeature::tla_export);
  if (wants_tla && !unsupported_reason.empty()) return fail_with(unsupported_reason);
  const auto has_entries = [](const auto& log) { return !log.entry_terms.empty(); };
  if (!arguments.files.at("--history").empty() &&
      std::ranges::any_of(loaded.scenario.start, has_entries)) {
    print_error(
        "--history: the file lacks the writes of \"start\", so sim check may need --initial");
  }
  // Run in a worker process, so that a crash is also reported as a JSON object.
  if (arguments.json && !wants_output_files(arguments)) {
    return run_many(loaded, sim::SeedRange{.first = seed, .last = seed}, arguments);
  }
  Output out;
  CompletedRun run;
  if (arguments.json) {
    if (!run_with_outputs(loaded, seed, arguments, nullptr, run)) return Exit::environment;
    return report_single_run(loaded, run, true, out);
  }
  if (arguments.legend) out.line(sim::story::legend());
  print_title(loaded, seed, out);
  StoryPrinter printer{style_of(loaded, seed, arguments.verbose), out};
  const CurrentEventLogOutput current_story{[&] {
    printer.finish({});
    out.flush();
  }};
  if (!run_with_outputs(loaded, seed, arguments, &printer, run)) return Exit::environment;
  printer.finish(run);
  out.line("");
  if (loaded.scenario.swarm) {
    out.write(sim::story::wrap_to_columns("injected: " +
                                          sim::scenario::format_fault_counts(run.result.faults)));
  }
  out.write(steps_to_failure(loaded, run));
  return report_single_run(loaded, run, false, out);
}

/// Validates the output file options. Returns an error message, or empty.
std::string validate_output_files(const SimRunArguments& arguments) {
  std::vector<OutputFile> outputs;
  for (const auto& [name, make, help] : kRunFileOptions) {
    const std::string& path = arguments.files.at(name);
    if (path.empty()) continue;
    if (!arguments.seeds.empty()) return fmt::format("{} needs a single seed: use --seed N", name);
    if (path == "-") {
      return fmt::format(
          "{}: expected a file, found -: standard output is used for the event log and the verdict",
          name);
    }
    outputs.push_back({.option = name, .path = path});
  }
  return find_path_conflict(outputs, arguments.scenario).value_or("");
}

Exit run(const Target& target, const SimRunArguments& arguments) {
  const auto loaded = with_scope(load_scenario(target, arguments.scenario), arguments.scope);
  if (!loaded) return loaded.error();
  if (const std::string error_message = validate_output_files(arguments); !error_message.empty()) {
    return fail_with(error_message);
  }
  if (arguments.seeds.empty()) {
    const auto seed = seed_option(arguments.seed, loaded->scenario.seed);
    return seed ? run_single_seed(*loaded, *seed, arguments) : seed.error();
  }
  const auto seeds = parse_seeds(arguments.seeds);
  return seeds ? run_many(*loaded, *seeds, arguments) : fail_with("--seeds: " + seeds.error());
}

}  // namespace

void add_sim_run(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("run", "Run a scenario and check it");
  const auto arguments = std::make_shared<SimRunArguments>();
  command
      ->add_option("SCENARIO", arguments->scenario,
                   "A scenario file, or a name that sim list prints; see docs/test/SCENARIOS.md")
      ->required();
  auto* seed = command->add_option(
      "--seed", arguments->seed,
      "Run one seed, and print its story, a readable event log [the seed of the scenario]");
  command->add_option("--seeds", arguments->seeds, "Run a range of seeds: 1..50")->excludes(seed);
  for (const auto& [name, make, help] : kRunFileOptions) {
    command->add_option(name, arguments->files[name], help);
  }
  command->get_option("--chain")->excludes("--trace");
  command->add_flag("--legend", arguments->legend,
                    "Print an explanation of the event log's columns first");
  add_seeds_options(*command, *arguments);
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
