// `snowflk sim replay`: repeats a recorded run and compares it line by line. It can also show the
// world at any event of a run, or write a chain file of it.
#include <filesystem>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/base/random.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/base/target.hpp"
#include "sim/host/run/bundled_scenarios.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/outside_files.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/report/chain/read/compare.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/path_conflict.hpp"
#include "tools/cli/replay/event_finder.hpp"
#include "tools/cli/replay/replay_at.hpp"
#include "tools/cli/replay/replay_journal.hpp"

namespace snowflk::host::cli {
namespace {

using sim::trace_file::TraceFooter;
using RunIdentity = sim::trace_file::Identity;

/// Compares the events of a run with the lines of a trace.
class TraceComparer final : public sim::scenario::Watcher {
 public:
  explicit TraceComparer(std::string_view events) : unread_trace_(events) {}

  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (!difference_.empty()) return;
    line_.clear();
    sim::trace_file::append_event(line_, record, world.digest());
    line_.pop_back();
    const std::string_view recorded = take_line(unread_trace_);
    if (recorded != line_) difference_ = describe(recorded);
  }

  /// The unread part of the trace: only the footer, if all events matched.
  [[nodiscard]] std::string_view rest() const { return unread_trace_; }
  /// Describes the first event that differs; empty if none does.
  [[nodiscard]] const std::string& difference() const { return difference_; }

 private:
  [[nodiscard]] std::string describe(std::string_view recorded) const {
    std::size_t at = 0;
    while (at < recorded.size() && at < line_.size() && recorded[at] == line_[at]) at += 1;
    return fmt::format(
        "the first event that differs: recorded {}, happened {}; from byte {} of "
        "the line on: {:.60} <> {:.60}",
        sim::trace_file::describe_event(recorded), sim::trace_file::describe_event(line_), at,
        recorded.substr(at), std::string_view{line_}.substr(at));
  }

  std::string_view unread_trace_;
  std::string line_;
  std::string difference_;
};

std::string build_mismatch_note(const Target& target, const RunIdentity& identity) {
  if (identity.build == program_id(target)) return {};
  return fmt::format("recorded by build {}, replayed by build {}", identity.build,
                     program_id(target));
}

/// Compares a trace's header line with the one that this build writes for the same run. Returns a
/// description of the difference, or nullopt.
std::optional<std::string> header_mismatch(const LoadedScenario& loaded,
                                           const RunIdentity& identity, std::string_view line) {
  std::string expected;
  sim::trace_file::append_header(expected, identity,
                                 sim::scenario::run_options(loaded.scenario, identity.seed));
  expected.pop_back();
  if (line == expected) return std::nullopt;
  if (identity.build != program_id(loaded.target)) {  // That build may have had fewer options.
    return incomparable_reason(*sim::chain::parse_run_file(line),
                               *sim::chain::parse_run_file(expected));
  }
  std::size_t at = 0;
  while (at < line.size() && at < expected.size() && line[at] == expected[at]) at += 1;
  const std::size_t from = at < 20 ? 0 : at - 20;
  return fmt::format(
      "line 1 does not match the scenario and seed: recorded {:.60}, expected {:.60} (byte {})",
      line.substr(from), std::string_view{expected}.substr(from), from);
}

/// A trace spells out a generated world, which moves the scenario's steps to other lines.
std::string without_line_number(std::string sentence) {
  const std::size_t begin = sentence.find(" (line ");
  if (begin != std::string::npos) sentence.erase(begin, sentence.find(')', begin) - begin);
  return sentence;
}

/// Whether the run ended as recorded. Another build may describe a failure in other words.
bool has_same_outcome(const Target& target, const RunIdentity& identity, TraceFooter recorded,
                      const CompletedRun& run) {
  const TraceFooter trace_footer = trace_footer_of(run);
  if (identity.build != program_id(target) ||
      without_line_number(recorded.sentence) == without_line_number(trace_footer.sentence)) {
    recorded.sentence = trace_footer.sentence;
  }
  // Whether a run without a violation passes depends on --no-strict.
  if (recorded.property.empty() && trace_footer.property.empty()) {
    recorded.verdict = trace_footer.verdict;
  }
  return recorded == trace_footer;
}

/// Prints that a replay differs from its recording.
Exit diverged(const LoadedScenario& loaded, const std::string& file, const RunIdentity& identity,
              std::string mismatch) {
  const Target& target = loaded.target;
  // A trace that does not spell out its world diverges for that reason alone.
  if (loaded.scenario.swarm) mismatch = text_member(loaded.scenario.file, "inconclusive");
  const std::string note = build_mismatch_note(target, identity);
  std::string text = fmt::format("{}\n{}", mismatch, target.system().traits.replay_caveat);
  if (!note.empty()) {
    text = fmt::format(
        "{}\n{}A trace replays exactly only on the code that recorded it, so this does not show "
        "whether a bug is fixed. You can:\n"
        "  run its scenario and seed on this build: {}\n"
        "  search for the failure again: {}\n"
        "  with the code of {}, make a scenario that survives most changes: {}\n",
        note, text, sim_command_line(target, "replay " + shell_quote(file) + " --page run.html"),
        sim_command_line(target, "hunt"), identity.build,
        sim_command_line(target, "shrink " + shell_quote(file)));
  }
  return print_result(fmt::format("{}verdict=diverged seed={}\n", text, identity.seed),
                      Exit::diverged);
}

/// Prints the result of a replay. `difference` is empty if the replay matched the recording.
Exit report_replay(const std::string& file, const LoadedScenario& loaded,
                   const RunIdentity& identity, const CompletedRun& run,
                   const std::string& difference, bool json) {
  if (!difference.empty()) return diverged(loaded, file, identity, difference);
  if (const auto note = build_mismatch_note(loaded.target, identity); !note.empty()) {
    print_error(note);
  }
  Output out;
  return report_single_run(loaded, run, json, out);
}

/// How the run that `comparer` has watched differs from the trace; empty if it does not.
std::string trace_difference(const Target& target, const RunIdentity& identity,
                             const TraceComparer& comparer, const CompletedRun& run) {
  if (!comparer.difference().empty()) return comparer.difference();
  std::string_view rest = comparer.rest();
  const std::string_view last = take_line(rest);
  const auto trace_footer = sim::trace_file::parse_footer(last);
  if (!trace_footer && !last.empty()) {
    return "the run ended, but the next recorded event is " + sim::trace_file::describe_event(last);
  }
  if (!trace_footer) print_error("the trace has no footer; all its events are equal");
  if (!trace_footer || has_same_outcome(target, identity, *trace_footer, run)) return {};
  return fmt::format("all events are equal, but the recorded outcome is verdict={} digest={}",
                     trace_footer->verdict, trace_footer->digest);
}

/// Replays a chain file. Only digests are compared, because the file contains no events.
Exit replay_chain(const Target& target, const std::string& file, std::string_view text, bool json) {
  const auto recorded = sim::chain::parse_run_file(text);
  if (!recorded) return fail_with(fmt::format("{}: {}", file, recorded.error()));
  const RunIdentity& identity = recorded->identity;
  const auto loaded = load_recorded_scenario(target, file, identity);
  if (!loaded) return loaded.error();

  std::string replayed_chain = std::string{recorded->header} + "\n";
  sim::chain::Writer writer{replayed_chain};
  const CompletedRun run = run_with_crash_guard(*loaded, identity.seed, &writer);
  using enum sim::chain::CompareMode;
  const auto compare_mode = identity.build == program_id(target) ? effects_and_state : effects;
  std::string mismatch;
  if (const auto divergence =
          find_divergence(*recorded, *sim::chain::parse_run_file(replayed_chain), compare_mode)) {
    mismatch = fmt::format(
        "the runs diverge between event {} and event {}: {} sim bisect finds the exact event",
        divergence->window.first, divergence->window.last, program_name());
  } else if (recorded->trace_footer &&
             !has_same_outcome(target, identity, *recorded->trace_footer, run)) {
    mismatch = "all digests are equal, but the recorded outcome is verdict=" +
               recorded->trace_footer->verdict;
  }
  return report_replay(file, *loaded, identity, run, mismatch, json);
}

Exit replay(const Target& target, const std::string& file, bool json) {
  const auto text = read_file_or_bundled(target, file);
  if (!text) return fail_with(text.error());
  std::string_view rest = *text;
  const std::string_view header = take_line(rest);
  if (sim::trace_file::parse_header(header, sim::chain::kSchema)) {
    return replay_chain(target, file, *text, json);
  }
  const auto identity = sim::trace_file::parse_header(header);
  if (!identity) {
    const auto advice = wrong_command_message(file, *text, InputFileKind::trace);
    if (advice) return fail_with(*advice);
    return fail_with(
        fmt::format("{}: {}: expected a trace or a chain file; a scenario needs --at, "
                    "--walk or --chain, or sim run",
                    file, identity.error()));
  }
  const auto loaded = load_recorded_scenario(target, file, *identity);
  if (!loaded) return loaded.error();
  if (const auto mismatch = header_mismatch(*loaded, *identity, header)) {
    if (identity->build == program_id(target)) {
      return fail_with(fmt::format("{}: {}", file, *mismatch));
    }
    return diverged(*loaded, file, *identity, *mismatch);
  }
  TraceComparer comparer{rest};
  const CompletedRun run = run_with_crash_guard(*loaded, identity->seed, &comparer);
  std::string difference = trace_difference(target, *identity, comparer, run);
  if (!difference.empty() && text->size() > 1) {
    const auto footer = std::string_view{*text}.substr(text->rfind('\n', text->size() - 2) + 1);
    difference =
        describe_changed_inputs(target, sim::trace_file::parse_inputs(footer)) + difference;
  }
  return report_replay(file, *loaded, *identity, run, difference, json);
}

/// Warns if `file` is a trace whose recorded outcome differs from that of `run`.
void warn_if_outcome_differs(const Target& target, const std::string& file,
                             const CompletedRun& run) {
  const auto text = read_file(file);
  if (!text || text->size() < 2) return;
  std::string_view rest = *text;
  const auto identity = sim::trace_file::parse_header(take_line(rest));
  rest = std::string_view{*text}.substr(text->rfind('\n', text->size() - 2) + 1);
  const auto trace_footer = sim::trace_file::parse_footer(take_line(rest));
  if (!identity || !trace_footer || has_same_outcome(target, *identity, *trace_footer, run)) return;
  print_error(
      fmt::format("{}: the output shows a new run of its scenario and seed, which differs from the "
                  "recording of build {} (verdict={})",
                  file, identity->build, trace_footer->verdict));
}

/// Writes the files of --chain and --page, and prints how the run ended.
Exit write_files(const Target& target, const ReplayArguments& replay_options) {
  std::optional<sim::chain::EventWindow> events;
  if (!replay_options.window.empty()) {
    const auto range = parse_seeds(replay_options.window);
    if (!range || range->first == 0) {
      return fail_with(
          fmt::format("--window: expected an event range such as 4097..6144, found \"{}\"",
                      replay_options.window.substr(0, 40)));
    }
    events = {.first = range->first, .last = range->last};
  }
  const auto conflict = find_path_conflict(
      {{"--chain", replay_options.chain}, {"--page", replay_options.page}}, replay_options.file);
  if (conflict) return fail_with(*conflict);
  const auto loaded_run = load_run(target, replay_options.file, replay_options.seed);
  if (!loaded_run) return loaded_run.error();
  RunFiles files;
  if (!replay_options.chain.empty()) files.push_back(chain_file(replay_options.chain, events));
  if (!replay_options.page.empty()) files.push_back(page_file(replay_options.page));
  CompletedRun run;
  if (!run_and_write_files(loaded_run->loaded, loaded_run->seed, files, nullptr, run)) {
    return Exit::environment;
  }
  warn_if_outcome_differs(target, replay_options.file, run);
  Output out;
  return report_single_run(loaded_run->loaded, run, false, out);
}

std::optional<std::string> inspection_error(const Target& target,
                                            const ReplayArguments& replay_options) {
  for (const std::string* directory :
       {&replay_options.files_directory, &replay_options.cores_directory}) {
    if (directory->empty()) continue;
    if (target.user_code == nullptr || target.user_code->server == nullptr ||
        replay_options.at.size() != 1 || replay_options.walk) {
      return "--save-files and --dump-cores need --server, and exactly one --at";
    }
    std::error_code error;
    if (std::filesystem::exists(*directory, error) &&
        !std::filesystem::is_empty(*directory, error)) {
      return *directory + " exists and is not empty, so nothing was written";
    }
  }
  return std::nullopt;
}

Exit run(const Target& target, const ReplayArguments& replay_options) {
  if (const auto error = inspection_error(target, replay_options)) return fail_with(*error);
  if (is_journal(replay_options.file)) {
    if (replay_options.seed.empty() && replay_options.chain.empty()) {
      return replay_journal(target, replay_options);
    }
    return fail_with("--seed and --chain cannot be used with the journal of a real node");
  }
  if (!replay_options.find.empty() || !replay_options.at.empty() || replay_options.walk) {
    const auto loaded_run = load_run(target, replay_options.file, replay_options.seed);
    if (!loaded_run) return loaded_run.error();
    if (replay_options.find.empty()) return replay_at(*loaded_run, replay_options);
    return find_events(replay_options.find,
                       std::bind_front(run_with_crash_guard, loaded_run->loaded, loaded_run->seed));
  }
  if (!replay_options.chain.empty() || !replay_options.page.empty()) {
    return write_files(target, replay_options);
  }
  if (replay_options.seed.empty() && !replay_options.state) {
    return replay(target, replay_options.file, replay_options.json);
  }
  return fail_with(
      "--seed and --state need --at EVENT, --walk, --find WORDS, --chain FILE or --page FILE");
}

}  // namespace

void add_sim_replay(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("replay", "Repeat a recorded run, or show its state at any moment");
  const auto arguments = std::make_shared<ReplayArguments>();
  command
      ->add_option("FILE", arguments->file,
                   "A trace, a file of run digests from --chain, or the journal of a server (serve "
                   "--journal); with --at, --walk, --find, --chain or --page also a scenario")
      ->required();
  command->add_option("--at", arguments->at,
                      "Show the cluster after this event, or at this time: 4711, 1.203s. May be "
                      "given several times");
  command->add_flag("--walk", arguments->walk,
                    "Read from standard input which event to show next, one per line: an event, a "
                    "time, +1, -10, or q to quit");
  auto* state = command->add_flag("--state", arguments->state,
                                  "With --at or --walk: show every part of the state by name");
  command->add_option(
      "--save-files", arguments->files_directory,
      "For --server, with one --at: copy the servers' files into this new directory");
  command->add_option(
      "--dump-cores", arguments->cores_directory,
      "For --server, with one --at: write a core file of each process into this new directory");
  command->add_option("--seed", arguments->seed, "The seed, if FILE is a scenario");
  auto* chain = command->add_option(
      "--chain", arguments->chain,
      "Write periodic digests of the run (a hash chain) to this file; see docs/test/TRACES.md");
  command
      ->add_option("--window", arguments->window,
                   "With --chain: write the events in this range in full, such as 4097..6144")
      ->needs(chain);
  command->add_option("--page", arguments->page,
                      "Write an HTML report of the run to this file; see docs/try/PAGE.md");
  command->add_option("--find", arguments->find,
                      "Print the events whose line has all these words: \"n2 request_vote\"");
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text")
      ->excludes(state);
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
