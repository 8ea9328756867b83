// `snowflk sim replay`: repeats a recorded run and compares it line by line. It can also show the
// world at any event of a run, or write a chain file of it.
#include <memory>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/base/random.hpp"
#include "sim/chain/compare.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/base/program_id.hpp"
#include "sim/host/run/bundled_scenarios.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/host/run/run_seed.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/overwriting.hpp"
#include "tools/cli/replay/event_finder.hpp"
#include "tools/cli/replay/replay_at.hpp"
#include "tools/cli/replay/replay_journal.hpp"

namespace snowflk::tools {
namespace {

using sim::trace_file::Ending;
using RunIdentity = sim::trace_file::Identity;

/// Compares the events of a run with the lines of a trace.
class Comparer final : public sim::scenario::Watcher {
 public:
  explicit Comparer(std::string_view events) : rest_(events) {}

  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (!difference_.empty()) return;
    line_.clear();
    sim::trace_file::append_event(line_, record, world.digest());
    line_.pop_back();
    const std::string_view recorded = take_line(rest_);
    if (recorded != line_) difference_ = describe(recorded);
  }
  void say(const sim::World&, std::string_view) override {}

  /// What follows the last event that was compared: the ending, if all events were equal.
  [[nodiscard]] std::string_view rest() const { return rest_; }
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

  std::string_view rest_;
  std::string line_;
  std::string difference_;
};

std::string note_on_identity(const Target& target, const RunIdentity& identity) {
  if (identity.build == program_id(target)) return {};
  return fmt::format("recorded by build {}, replayed by build {}", identity.build,
                     program_id(target));
}

/// Compares the first line with the one that this build writes for the same run. Returns why they
/// differ, or nothing.
std::optional<std::string> wrong_header(const Loaded& loaded, const RunIdentity& identity,
                                        std::string_view line) {
  std::string expected;
  sim::trace_file::append_header(expected, identity,
                                 sim::scenario::run_options(loaded.scenario, identity.seed));
  expected.pop_back();
  if (line == expected) return std::nullopt;
  if (identity.build != program_id(loaded.target)) {  // which may have had fewer options
    return not_comparable(*sim::chain::read_recording(line), *sim::chain::read_recording(expected));
  }
  std::size_t at = 0;
  while (at < line.size() && at < expected.size() && line[at] == expected[at]) at += 1;
  const std::size_t from = at < 20 ? 0 : at - 20;
  return fmt::format(
      "line 1 does not match the scenario and seed: recorded {:.60}, expected {:.60} (byte {})",
      line.substr(from), std::string_view{expected}.substr(from), from);
}

/// Whether the run ended as recorded. Another build may describe a failure in other words.
bool ended_alike(const Target& target, const RunIdentity& identity, Ending recorded,
                 const Finished& run) {
  const Ending ending = ending_of(run);
  if (identity.build != program_id(target)) recorded.sentence = ending.sentence;
  return recorded == ending;
}

Exit diverged(const Target& target, const RunIdentity& identity, const std::string& why,
              Output& out) {
  if (const std::string note = note_on_identity(target, identity); !note.empty()) out.line(note);
  out.line(why);
  out.line(fmt::format("verdict=diverged seed={}", identity.seed));
  return out.finish(Exit::diverged);
}

/// Prints the result of a run that went as recorded.
Exit print_result(const Loaded& loaded, const Finished& run, bool json, Output& out) {
  if (json) {
    out.line(json_object(loaded, run));
  } else {
    out.write(failure_lines(loaded, run));
    out.line(verdict_line(run));
  }
  return out.finish(exit_of(run));
}

/// Repeats the run of a trace and compares every event with its line.
Exit replay_trace(const Loaded& loaded, const RunIdentity& identity, std::string_view events,
                  bool json) {
  Output out;
  Comparer comparer{events};
  const Finished run = run_shown(loaded, identity.seed, &comparer);
  if (!comparer.difference().empty()) {
    return diverged(loaded.target, identity, comparer.difference(), out);
  }
  std::string_view rest = comparer.rest();
  const std::string_view last = take_line(rest);
  const auto ending = sim::trace_file::parse_ending(last);
  if (!ending && !last.empty()) {
    return diverged(loaded.target, identity,
                    fmt::format("the run ended, but the next recorded event is {}",
                                sim::trace_file::describe_event(last)),
                    out);
  }
  if (ending && !ended_alike(loaded.target, identity, *ending, run)) {
    return diverged(
        loaded.target, identity,
        fmt::format("all events are equal, but the recorded ending is verdict={} digest={}",
                    ending->verdict, ending->digest),
        out);
  }
  if (!ending) complain("the trace has no ending; all its events are equal");
  if (const std::string note = note_on_identity(loaded.target, identity); !note.empty()) {
    complain(note);
  }
  return print_result(loaded, run, json, out);
}

/// Repeats the run of a chain file and compares the digests, because it has no events.
Exit replay_chain(const Target& target, const std::string& file, std::string_view text, bool json) {
  const auto recorded = sim::chain::read_recording(text);
  if (!recorded) return refuse(fmt::format("{}: {}", file, recorded.error()));
  const RunIdentity& identity = recorded->identity;
  const auto loaded = load_recorded(target, file, identity);
  if (!loaded) return loaded.error();
  std::string again = std::string{recorded->header} + "\n";
  sim::chain::Writer writer{again};
  const Finished run = run_shown(*loaded, identity.seed, &writer);
  Output out;
  const auto parting =
      parting_of(*recorded, *sim::chain::read_recording(again),
                 identity.build == program_id(target) ? sim::chain::Compared::effects_and_state
                                                      : sim::chain::Compared::effects);
  if (parting) {
    return diverged(target, identity,
                    fmt::format("equal before event {}, not after event {}: {} sim bisect names "
                                "the event",
                                parting->window.first, parting->window.last, program_name()),
                    out);
  }
  if (recorded->ending && !ended_alike(target, identity, *recorded->ending, run)) {
    return diverged(target, identity,
                    fmt::format("all digests are equal, but the recorded ending is verdict={}",
                                recorded->ending->verdict),
                    out);
  }
  if (const std::string note = note_on_identity(target, identity); !note.empty()) complain(note);
  return print_result(*loaded, run, json, out);
}

Exit replay(const Target& target, const std::string& file, bool json) {
  const auto text = read_file_or_bundled(target, file);
  if (!text) return refuse(text.error());
  std::string_view rest = *text;
  const std::string_view header = take_line(rest);
  if (sim::trace_file::parse_header(header, sim::chain::kSchema)) {
    return replay_chain(target, file, *text, json);
  }
  const auto identity = sim::trace_file::parse_header(header);
  if (!identity) {
    return refuse(
        fmt::format("{}: {}: expected a trace or a chain file; a scenario needs --at, "
                    "--walk or --chain, or sim run",
                    file, identity.error()));
  }
  const auto loaded = load_recorded(target, file, *identity);
  if (!loaded) return loaded.error();
  if (const auto why = wrong_header(*loaded, *identity, header)) {
    if (identity->build == program_id(target)) return refuse(fmt::format("{}: {}", file, *why));
    Output out;
    return diverged(target, *identity, *why, out);
  }
  return replay_trace(*loaded, *identity, rest, json);
}

Exit find(const Target& target, const std::string& file, const std::string& seed,
          const std::string& query) {
  const auto run = load_failed_run(target, file, seed);
  if (!run) return run.error();
  Output out;
  EventFinder finder{query, out};
  if (!finder.has_words()) return refuse("--find: expected words, found none");
  static_cast<void>(run_shown(run->loaded, run->seed, &finder));
  out.line(fmt::format("found={}", finder.found()));
  return out.finish(Exit::pass);
}

Exit show(const Target& target, const std::string& file, const std::string& seed,
          const ReplayAt& at) {
  const auto run = load_failed_run(target, file, seed);
  return run ? replay_at(*run, at) : run.error();
}

/// Reads "4097..6144", or one event as a window of one. The error is a sentence.
std::expected<sim::chain::Window, std::string> parse_window(std::string_view text) {
  const auto range = parse_seeds(text);
  if (!range || range->first == 0) {
    return std::unexpected(
        fmt::format("expected events, as 4097..6144, found \"{}\"", text.substr(0, 40)));
  }
  return sim::chain::Window{.first = range->first, .last = range->last};
}

/// Warns if `file` is a recording whose run ended otherwise than `run`.
void warn_of_another_run(const Target& target, const std::string& file, const Finished& run) {
  const auto text = read_file(file);
  if (!text || text->size() < 2) return;
  std::string_view rest = *text;
  const auto identity = sim::trace_file::parse_header(take_line(rest));
  rest = std::string_view{*text}.substr(text->rfind('\n', text->size() - 2) + 1);
  const auto ending = sim::trace_file::parse_ending(take_line(rest));
  if (!identity || !ending || ended_alike(target, *identity, *ending, run)) return;
  complain(
      fmt::format("{}: the output shows a new run of its scenario and seed, which differs from the "
                  "recording of build {} (verdict={})",
                  file, identity->build, ending->verdict));
}

/// The files that a repeated run can write.
struct Written {
  std::string chain;
  std::string window;
  std::string page;
};

/// Writes them, and prints how the run ended.
Exit write_files(const Target& target, const std::string& file, const std::string& seed,
                 const Written& written) {
  std::optional<sim::chain::Window> events;
  if (!written.window.empty()) {
    const auto parsed = parse_window(written.window);
    if (!parsed) return refuse("--window: " + parsed.error());
    events = *parsed;
  }
  std::vector<OutputFile> outputs;
  if (!written.chain.empty()) outputs.push_back({"--chain", written.chain});
  if (!written.page.empty()) outputs.push_back({"--page", written.page});
  if (const auto lost = overwriting(outputs, file)) return refuse(*lost);
  const auto named = load_failed_run(target, file, seed);
  if (!named) return named.error();
  RunFiles files;
  if (!written.chain.empty()) files.push_back(chain_file(written.chain, events));
  if (!written.page.empty()) files.push_back(page_file(written.page));
  Finished run;
  if (!run_into_files(named->loaded, named->seed, files, nullptr, run)) return Exit::environment;
  warn_of_another_run(target, file, run);

  Output out;
  return print_result(named->loaded, run, false, out);
}

}  // namespace

void add_sim_replay(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("replay", "Repeat a recorded run, or show its state at any moment");
  struct Arguments {
    std::string file;
    std::string seed;
    std::string find;
    Written written;
    ReplayAt at;
  };
  const auto arguments = std::make_shared<Arguments>();
  command
      ->add_option(
          "FILE", arguments->file,
          "A trace, a chain file, or the journal of a server (serve --journal); with --at, --walk, "
          "--find, --chain or --page also a scenario")
      ->required();
  command->add_option("--at", arguments->at.at,
                      "Show the cluster after this event, or at this time: 4711, 1.203s. May be "
                      "given several times");
  command->add_flag("--walk", arguments->at.walk,
                    "Read from standard input which event to show next, one per line: an event, a "
                    "time, +1, -10, or q to quit");
  auto* state = command->add_flag("--state", arguments->at.state,
                                  "With --at or --walk: show every part of the state by name");
  command->add_option("--seed", arguments->seed, "The seed, if FILE is a scenario");
  auto* chain =
      command->add_option("--chain", arguments->written.chain,
                          "Write digests of the run to this file; see docs/test/BISECT.md");
  command
      ->add_option("--window", arguments->written.window,
                   "With --chain: write each of these events in full: 4097..6144")
      ->needs(chain);
  command->add_option("--page", arguments->written.page,
                      "Write a page that shows the run to this file; see docs/try/PAGE.md");
  command->add_option("--find", arguments->find,
                      "Print the events whose line has all these words: \"n2 request_vote\"");
  command->add_flag("--json", arguments->at.json, "Print one JSON object instead of text")
      ->excludes(state);
  set_action(*command, action, [arguments](const Target& target) {
    const ReplayAt& at = arguments->at;
    if (is_journal(arguments->file)) {
      const bool other = !arguments->seed.empty() || !arguments->written.chain.empty();
      if (other) return refuse("--seed and --chain are not for the journal of a real node");
      return replay_journal(target,
                            {arguments->file, at, arguments->find, arguments->written.page});
    }
    if (!arguments->find.empty()) {
      return find(target, arguments->file, arguments->seed, arguments->find);
    }
    if (!at.at.empty() || at.walk) return show(target, arguments->file, arguments->seed, at);
    if (!arguments->written.chain.empty() || !arguments->written.page.empty()) {
      return write_files(target, arguments->file, arguments->seed, arguments->written);
    }
    if (!arguments->seed.empty() || at.state) {
      return refuse(
          "--seed and --state need --at EVENT, --walk, --find WORDS, --chain FILE or --page "
          "FILE");
    }
    return replay(target, arguments->file, at.json);
  });
}

}  // namespace snowflk::tools
