// `snowflk sim bisect`: finds the first event and field in which two runs differ.
#include <algorithm>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/engine/world/state.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/base/status_line.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/replay/bisect_side.hpp"

namespace snowflk::host::cli {
namespace {

using sim::chain::CompareMode;
using sim::chain::Difference;
using sim::chain::Divergence;
using sim::chain::EventWindow;

// Nondeterminism may not appear in every pair of runs. If it appears in half of them, 16 pairs miss
// it once in 65,536 cases. Each attempt of narrow_down() needs it to appear twice, so 32 attempts
// all fail about once in 10,000 cases.
constexpr int kRunPairsMax = 16;
constexpr int kNarrowAttemptsMax = 32;

struct BisectArguments {
  std::string a;
  std::string b;
  std::string seed;
  std::string other_binary;
  bool json = false;
};

struct BisectResult {
  u64 events = 0;  // the number of recorded events in run A
  std::optional<Divergence> divergence;
  std::optional<Difference> difference;
  std::string note;  // why the divergence could not be narrowed down further
};

class Bisection {
 public:
  Bisection(const Target& target, const BisectArguments& arguments, const ScratchDirectory& scratch)
      : target_(&target), arguments_(&arguments) {
    std::vector<std::string> options = target.node_arguments;
    if (!arguments.seed.empty()) options.insert(options.end(), {"--seed", arguments.seed});
    const auto poll = [this] { return poll_progress(); };
    const std::string binary_b =
        arguments.other_binary.empty() ? os::kOwnExecutablePath : arguments.other_binary;
    const std::string file_b = arguments.b.empty() ? arguments.a : arguments.b;
    a_ = {os::kOwnExecutablePath, arguments.a, options, scratch.file("a"), false, poll};
    b_ = {binary_b, file_b, options, scratch.file("b"), true, poll};
  }

  OrExit<BisectResult> find() {
    auto bisect_result = search();
    if (bisect_result && bisect_result->difference &&
        is_build_specific_field(*bisect_result->difference)) {
      compare_mode_ = CompareMode::effects;
      bisect_result = search();
      if (bisect_result && bisect_result->note.empty()) {
        bisect_result->note =
            "the two builds represent their state differently, so only inputs and effects are "
            "compared";
      }
    }
    return bisect_result;
  }

 private:
  bool poll_progress() {
    status_.show([&] { return stage_ + ", " + time_text(status_.elapsed()); });
    return !StopSignals::was_requested();
  }

  OrExit<BisectResult> search() {
    return arguments_->b.empty() ? compare_reruns() : compare_files();
  }

  /// Whether the difference is a part of the state that only one of two builds has.
  [[nodiscard]] bool is_build_specific_field(const Difference& difference) const {
    return !arguments_->other_binary.empty() && difference.state_only &&
           difference.a.empty() != difference.b.empty();
  }

  /// Runs A in two processes and compares them, retrying until they diverge.
  OrExit<BisectResult> compare_reruns() {
    // Checks the file first, so that a mistake is reported once and not by both processes.
    const auto loaded_run = load_run(*target_, a_.file, arguments_->seed);
    if (!loaded_run) return std::unexpected(loaded_run.error());
    BisectResult bisect_result;
    for (int pair = 0; pair < kRunPairsMax && !bisect_result.divergence; ++pair) {
      stage_ = fmt::format("pair {} of {}", pair + 1, kRunPairsMax);
      const auto run_pair = run_both_sides("");
      if (!run_pair) return std::unexpected(run_pair.error());
      const auto& [a, b] = *run_pair;
      if (const auto error_message = incomparable_reason(a.recording, b.recording)) {
        return std::unexpected(fail_with(*error_message));
      }
      bisect_result.events = events_of(a.recording);
      bisect_result.divergence = find_divergence(a.recording, b.recording, compare_mode_);
      if (!a.recording.trace_footer && !b.recording.trace_footer) {
        auto full_comparison = compare_all_events();
        if (!full_comparison || full_comparison->divergence) return full_comparison;
        bisect_result = *std::move(full_comparison);
      }
    }
    return narrow_down(bisect_result);
  }

  /// Compares every event. Needed if both runs end in an assertion failure, which may come long
  /// after their last checkpoint.
  OrExit<BisectResult> compare_all_events() const {
    const auto run_pair = run_both_sides(fmt::format("1..{}", UINT64_MAX));
    if (!run_pair) return std::unexpected(run_pair.error());
    const auto& [a, b] = *run_pair;
    BisectResult bisect_result;
    bisect_result.events = count_events(a.recording);
    bisect_result.note =
        fmt::format("an assertion ends both runs: A after event {}, B after event {}",
                    bisect_result.events, count_events(b.recording));
    bisect_result.difference = difference_of(a.recording, b.recording, compare_mode_);
    if (bisect_result.difference) {
      const u64 event = bisect_result.difference->event;
      bisect_result.divergence =
          Divergence{.window = {.first = event, .last = event}, .effects = true};
    }
    return bisect_result;
  }

  OrExit<BisectResult> compare_files() {
    const auto a = read_run_file(a_.file);
    if (!a) return std::unexpected(a.error());
    const auto b = read_run_file(b_.file);
    if (!b) return std::unexpected(b.error());
    if (const auto error_message = incomparable_reason(a->recording, b->recording)) {
      return std::unexpected(fail_with(*error_message));
    }
    BisectResult bisect_result;
    bisect_result.events = events_of(a->recording);
    if (a->recording.is_chain) {
      bisect_result.divergence = find_divergence(a->recording, b->recording, compare_mode_);
    } else if (const auto difference = difference_of(a->recording, b->recording, compare_mode_)) {
      bisect_result.divergence = Divergence{
          .window = {.first = difference->event, .last = difference->event}, .effects = true};
      bisect_result.difference = difference;
      // Field "d" is the digest. It covers more than the trace shows, so narrow that case down.
      if (difference->field != "d") return bisect_result;
    }
    const bool builds_differ = a->recording.identity.build != b->recording.identity.build;
    if (bisect_result.divergence && builds_differ && arguments_->other_binary.empty()) {
      bisect_result.note =
          fmt::format("B was recorded by build {}: pass that build to --with for details",
                      b->recording.identity.build);
      return bisect_result;
    }
    return narrow_down(bisect_result);
  }

  /// Narrows down a divergence in three stages: the events between the differing checkpoints, then
  /// a few events with a state digest after each, then the individual state fields. Moves the
  /// window if a rerun diverges earlier. After a signal, returns the partial result.
  OrExit<BisectResult> narrow_down(BisectResult bisect_result) {
    const auto result = try_narrow_down(bisect_result);
    if (result || result.error() != Exit::unfinished) return result;
    bisect_result.note = "stopped: by a signal";
    return bisect_result;
  }

  OrExit<BisectResult> try_narrow_down(BisectResult& bisect_result) {
    if (!bisect_result.divergence) return bisect_result;
    for (int attempt = 0; attempt < kNarrowAttemptsMax; ++attempt) {
      stage_ = fmt::format("attempt {} of {}", attempt + 1, kNarrowAttemptsMax);
      EventWindow& window = bisect_result.divergence->window;
      const auto coarse_difference = first_difference_in_window(window);
      if (!coarse_difference) return std::unexpected(coarse_difference.error());
      if (!*coarse_difference) continue;
      const EventWindow block = event_window_before((*coarse_difference)->event, window);
      EventWindow adjusted_block = block;
      const auto fine_difference = first_difference_in_window(adjusted_block);
      if (!fine_difference) return std::unexpected(fine_difference.error());
      if (!*fine_difference) continue;
      if ((*fine_difference)->event == block.first && block.first > window.first) {
        window.last = block.first;
        continue;
      }
      bisect_result.difference = *fine_difference;
      if (!bisect_result.difference->state_only ||
          find_differing_field(*bisect_result.difference)) {
        return bisect_result;
      }
    }
    if (!bisect_result.difference) {
      bisect_result.note =
          fmt::format("{} further reruns did not diverge within these events", kNarrowAttemptsMax);
    }
    return bisect_result;
  }

  /// The window from the last matching state digest up to `event`.
  static EventWindow event_window_before(u64 event, const EventWindow& window) {
    const u64 first =
        (event - 1) / sim::chain::kEventsPerStateDigest * sim::chain::kEventsPerStateDigest;
    return EventWindow{.first = std::max(first, window.first), .last = event};
  }

  /// The first difference in `window`. If the runs diverge earlier, `window` is moved there.
  OrExit<std::optional<Difference>> first_difference_in_window(EventWindow& window) const {
    const auto run_pair = run_both_sides(fmt::format("{}..{}", window.first, window.last));
    if (!run_pair) return std::unexpected(run_pair.error());
    const auto& [a, b] = *run_pair;
    const auto divergence = find_divergence(a.recording, b.recording, compare_mode_);
    if (divergence && divergence->window.last < window.first) {
      window = divergence->window;
      return std::nullopt;
    }
    return difference_of(a.recording, b.recording, compare_mode_);
  }

  OrExit<std::pair<ParsedRunFile, ParsedRunFile>> run_both_sides(const std::string& window) const {
    auto a = a_.chain(window);
    if (!a) return std::unexpected(a.error());
    auto b = b_.chain(window);
    if (!b) return std::unexpected(b.error());
    return std::pair{*std::move(a), *std::move(b)};
  }

  /// Stores the first differing state field in `difference`. Returns false if this rerun has none.
  bool find_differing_field(Difference& difference) const {
    const auto a = a_.state(difference.event);
    const auto b = b_.state(difference.event);
    if (!a || !b) return false;
    const auto part = sim::state::first_difference(*a, *b);
    if (!part) return false;
    difference.field = "state: " + part->part;
    difference.a = part->a;
    difference.b = part->b;
    return true;
  }

  static u64 events_of(const sim::chain::RunFile& recording) {
    return recording.trace_footer ? recording.trace_footer->events : 0;
  }

  const Target* target_;
  const BisectArguments* arguments_;
  BisectSide a_;
  BisectSide b_;
  CompareMode compare_mode_ = CompareMode::effects_and_state;
  StatusLine status_;
  std::string stage_;  // for the status line
};

std::string describe_bisect_result(const Target& target, const BisectResult& bisect_result,
                                   bool as_json) {
  std::string text = bisect_result.note.empty() ? "" : bisect_result.note + '\n';
  Summary line;
  line.text("verdict", bisect_result.divergence ? "different" : "equal");
  line.json().member("equal", !bisect_result.divergence).member("events", bisect_result.events);
  if (bisect_result.divergence) {
    const auto [first, last] = bisect_result.divergence->window;
    text = fmt::format("the runs diverge between event {} and event {}\n{}", first, last, text);
    line.json().member("window_first", first).member("window_last", last);
    if (!bisect_result.difference) line.text("between", fmt::format("{}..{}", first, last));
  } else {
    const std::string_view caveat = target.system().traits.bisect_caveat;
    if (!caveat.empty()) text += fmt::format("{}\n", caveat);
    line.text("events", bisect_result.events);
  }
  if (const auto& at = bisect_result.difference) {
    text += fmt::format("{}\n  {}\n    A: {}\n    B: {}\n", at->what, at->field, at->a, at->b);
    line.add("event", at->event).json().member("what", at->what).member("field", at->field);
    line.json().member("a", at->a).member("b", at->b);
  }
  if (!bisect_result.note.empty()) line.json().member("note", bisect_result.note);
  return (as_json ? "" : text) + line.line(as_json) + '\n';
}

Exit run(const Target& target, const BisectArguments& arguments) {
  const StopSignals signals;
  ScratchDirectory scratch;
  if (!scratch.make()) return Exit::environment;
  const auto bisect_result = Bisection{target, arguments, scratch}.find();
  if (!bisect_result) {
    if (bisect_result.error() == Exit::unfinished) {
      print_error("stopped: by a signal, before a difference was found");
    }
    return bisect_result.error();
  }
  return print_result(describe_bisect_result(target, *bisect_result, arguments.json),
                      bisect_result->divergence ? Exit::nondeterminism : Exit::pass);
}

}  // namespace

void add_sim_bisect(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("bisect", "Find the first event and field in which two runs differ");
  const auto arguments = std::make_shared<BisectArguments>();
  command
      ->add_option("A", arguments->a,
                   "A trace, a scenario, or a file of run digests from sim run --chain. Without B, "
                   "it is run twice and the runs are compared")
      ->required();
  auto* b = command->add_option("B", arguments->b, "The other run's trace or digest file");
  command->add_option("--seed", arguments->seed, "The seed, if A is a scenario")->excludes(b);
  command
      ->add_option("--with", arguments->other_binary, "Another build of snowflk for the second run")
      ->check(CLI::ExistingFile);
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
