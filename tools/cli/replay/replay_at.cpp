#include "tools/cli/replay/replay_at.hpp"

#include <chrono>
#include <cstdio>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/engine/world/state.hpp"
#include "sim/host/base/crash_guard.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/explore/worker_threads.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/report/timeline/timeline.hpp"
#include "sim/report/timeline/world_summary.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::host::cli {
namespace {

using sim::timeline::Timeline;

/// Resolves `word` to an event number. It may be a number, a time, or an offset from
/// `current_event`.
std::expected<u64, std::string> resolve_event(std::string_view word, u64 current_event,
                                              const Timeline& timeline) {
  const auto out_of_range_error = [&] {
    return std::unexpected(fmt::format("there is no event {}: the run has events 1 to {}",
                                       word.substr(0, 40), timeline.events()));
  };
  if (word.starts_with('+') || word.starts_with('-')) {
    const auto offset = parse_number(word.substr(1));
    if (offset) {
      if (word[0] == '-') return *offset < current_event ? current_event - *offset : 1;
      return *offset < timeline.events() - current_event ? current_event + *offset
                                                         : timeline.events();
    }
  } else if (const auto event = parse_number(word)) {
    if (*event < 1 || *event > timeline.events()) return out_of_range_error();
    return *event;
  } else if (const auto at = sim::scenario::parse_duration(word)) {
    const u64 event_at_time = timeline.event_at(sim::VirtualTime{at->value});
    if (event_at_time == 0) return out_of_range_error();
    return event_at_time;
  }
  return std::unexpected(
      fmt::format("expected an event (4711), a time (1.203s), or steps (+1, -10), found \"{}\"",
                  word.substr(0, 40)));
}

std::string format_world_at_event(const sim::timeline::WorldAtEvent& world_at_event,
                                  const ReplayArguments& replay_options) {
  std::string text;
  if (replay_options.state) {
    sim::state::append_state_dump(text, world_at_event.world);
    return text;
  }
  const sim::timeline::WorldSummary summary = sim::timeline::summarize_world(world_at_event.world);
  if (replay_options.json) {
    trace::JsonWriter json{text};
    json.begin_object();
    sim::timeline::append_json(json, summary);
    json.key("line").raw(
        std::string_view{world_at_event.line}.substr(0, world_at_event.line.size() - 1));
    json.end_object();
    return text + "\n";
  }
  return sim::trace_file::describe_event(world_at_event.line) + "\n" +
         sim::timeline::print(summary);
}

/// Shows what the threads of supervised programs wait for, and saves the files that the user wants.
std::string inspect_programs(sim::World& world, const ReplayArguments& replay_options) {
  if (world.cosimulation() == nullptr) return {};
  std::string text;
  const auto inspect = [&](sim::Inspection what, const std::string& directory) {
    for (const NodeId node : world.nodes()) {
      for (const std::string& line :
           sim::printable_lines(world.cosimulation()->inspect(world, node, what, directory))) {
        text += fmt::format("{}: {}\n", sim::node_name(node), line);
      }
    }
  };
  inspect(sim::Inspection::threads, {});
  if (!replay_options.files_directory.empty()) {
    inspect(sim::Inspection::files, replay_options.files_directory);
  }
  if (!replay_options.cores_directory.empty()) {
    inspect(sim::Inspection::core_dumps, replay_options.cores_directory);
  }
  return text;
}

struct EventNavigator {
  const Timeline* timeline;
  const ReplayArguments* replay_options;
  Output* out;
  u64 current_event = 1;
  bool diverged = false;
  std::chrono::microseconds slowest_seek{0};

  /// Goes to the event that `word` names, and prints the world after it. Returns false, after
  /// printing why, if there is none.
  bool seek_to(std::string_view word) {
    const auto begin = std::chrono::steady_clock::now();
    const auto event = resolve_event(word, current_event, *timeline);
    if (!event) {
      print_error(event.error());
      return false;
    }
    auto world_at_event = timeline->at(*event);
    if (!world_at_event) {
      print_error(world_at_event.error());
      diverged = true;
      return false;
    }
    current_event = *event;
    const bool is_time_argument = sim::scenario::parse_duration(word) && !parse_number(word);
    if (is_time_argument && current_event == timeline->events()) {
      print_error(fmt::format("{} is the last event: the run has none after it", current_event));
    }
    out->write(format_world_at_event(*world_at_event, *replay_options));
    const std::string programs = inspect_programs(world_at_event->world, *replay_options);
    if (!replay_options->json) out->write(programs);
    const auto elapsed = std::chrono::steady_clock::now() - begin;
    slowest_seek =
        std::max(slowest_seek, std::chrono::duration_cast<std::chrono::microseconds>(elapsed));
    return true;
  }
  /// Reads positions from standard input until EOF or "q".
  void read_commands() {
    char line[256];
    for (;;) {
      if (stdout_is_terminal()) out->write("event, time, +n, -n or q> ");
      out->flush();
      if (std::fgets(line, sizeof line, stdin) == nullptr) return;
      std::string_view word{line};
      while (!word.empty() && (word.back() == '\n' || word.back() == ' ')) word.remove_suffix(1);
      if (word == "q") return;
      if (!word.empty()) static_cast<void>(seek_to(word));
    }
  }
};

}  // namespace

bool show_selected_events(const Timeline& timeline, const ReplayArguments& replay_options,
                          Output& out, Exit& exit) {
  EventNavigator walk{&timeline, &replay_options, &out};
  for (const std::string& word : replay_options.at) {
    if (!walk.seek_to(word)) exit = Exit::usage;
  }
  if (replay_options.walk) walk.read_commands();
  if (stderr_is_terminal()) {
    print_error(fmt::format("{} events, {} state checkpoints; the slowest seek took {} us",
                            timeline.events(), timeline.copies(), walk.slowest_seek.count()));
  }
  return !walk.diverged;
}

Exit replay_at(const LoadedRun& run, const ReplayArguments& replay_options) {
  Timeline timeline{run.loaded.scenario};
  CompletedRun completed_run;
  // In a thread, so that an assertion stops only the run, and the events before it can be shown.
  const auto failed_assertions = worker_threads(1)(
      1, [&](u32) { completed_run = run_with_crash_guard(run.loaded, run.seed, &timeline); });
  if (timeline.events() == 0) return fail_with(run.origin() + " has no events");
  if (!failed_assertions.empty()) {
    print_error(fmt::format("the run ends after event {}: assertion failed: {}", timeline.events(),
                            failed_assertions.front().assertion));
  }
  Output out;
  Exit exit = Exit::pass;
  const CrashGuard crash_guard;  // Showing the last event may repeat a crash in user code.
  if (!show_selected_events(timeline, replay_options, out, exit)) {
    return out.finish(Exit::nondeterminism);
  }
  const bool matches_recording =
      !run.recorded || !failed_assertions.empty() ||
      run.recorded->digest == sim::digest_text(completed_run.result.digest);
  if (!matches_recording) {
    print_error("this is not the run that was recorded: the digests differ");
    exit = Exit::diverged;
  }
  return out.finish(exit);
}

}  // namespace snowflk::host::cli
