#include "sim/host/explore/explore_exhaustive.hpp"

#include <charconv>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/explore/worker_threads.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/search/exhaustive/replay.hpp"
#include "sim/search/exhaustive/saved.hpp"

namespace snowflk::host {
namespace {

using sim::exhaustive::Bounds;
using sim::exhaustive::Limits;
using sim::exhaustive::Outcome;
using SearchProgress = sim::exhaustive::Progress;
using sim::exhaustive::Replay;
using sim::exhaustive::ReplayStep;
using sim::exhaustive::Search;
using Clock = std::chrono::steady_clock;

/// Checkpoints are at least `kMinCheckpointInterval` apart, and take at most
/// 1/`kSearchToCheckpointRatio` of the time.
constexpr std::chrono::seconds kMinCheckpointInterval{1};
constexpr int kSearchToCheckpointRatio = 25;

std::optional<u64> parse_bytes(std::string_view text) {
  u64 number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{}) return std::nullopt;
  const std::string_view unit{rest, static_cast<std::size_t>(text.data() + text.size() - rest)};
  const unsigned shift = unit == "KiB" ? 10 : unit == "MiB" ? 20 : unit == "GiB" ? 30 : 0;
  if (shift == 0 || number == 0 || number > ~0ULL >> shift) return std::nullopt;
  return number << shift;
}

// ---- Checkpoints ----------------------------------------------------------------------------

std::expected<Search, Exit> begin(const ExhaustiveArguments& arguments,
                                  const SearchArguments& search_arguments) {
  if (search_arguments.resume.empty()) {
    if (const auto reason = validate_bounds(arguments.bounds)) {
      return std::unexpected(fail_with("bounds: " + *reason));
    }
    return Search{arguments.bounds};
  }
  std::ifstream file{search_arguments.resume, std::ios::binary};
  if (!file) return usage_error("{}: cannot be read", search_arguments.resume);
  auto progress = sim::exhaustive::load(build_id(), [&](MutableBytes into) {
    return static_cast<bool>(
        file.read(reinterpret_cast<char*>(into.data()), static_cast<std::streamsize>(into.size())));
  });
  if (progress) return Search{std::move(*progress)};
  return usage_error("{}: {}", search_arguments.resume, progress.error());
}

/// Writes a new file beside `path`, and replaces `path` only when the new file is complete.
bool checkpoint(const SearchProgress& progress, const std::string& path) {
  // The name is fixed, so that killed searches do not pile up large files.
  const std::string temporary_path = fmt::format("{}{}search", path, kTemporaryInfix);
  std::ofstream file{temporary_path, std::ios::binary};
  const bool saved = sim::exhaustive::save(progress, build_id(), [&](Bytes bytes) {
    return static_cast<bool>(file.write(reinterpret_cast<const char*>(bytes.data()),
                                        static_cast<std::streamsize>(bytes.size())));
  });
  file.close();
  std::error_code error;
  if (saved && file) std::filesystem::rename(temporary_path, path, error);
  if (saved && file && !error) return true;
  print_error(fmt::format("{}: cannot write the checkpoint", path));
  std::filesystem::remove(temporary_path, error);
  return false;
}

/// The checkpoint's bytes before the depth field. They identify the build and the bounds.
std::vector<std::byte> identity_of(const Bounds& bounds) {
  const auto bytes_of = [&](u64 depth) {
    SearchProgress progress;
    progress.bounds = bounds;
    progress.depth = depth;
    std::vector<std::byte> bytes;
    static_cast<void>(sim::exhaustive::save(progress, build_id(), [&](Bytes more) {
      bytes.insert(bytes.end(), more.begin(), more.end());
      return true;
    }));
    return bytes;
  };
  std::vector<std::byte> bytes = bytes_of(0);
  bytes.erase(std::ranges::mismatch(bytes, bytes_of(~0ULL)).in1, bytes.end());
  return bytes;
}

/// Returns true unless a checkpoint would overwrite an existing file, which is reported as an
/// error.
bool can_checkpoint_to(const Bounds& bounds, const std::string& path) {
  std::error_code error;
  if (path == "none" || !std::filesystem::exists(path, error)) return true;
  const std::vector<std::byte> identity = identity_of(bounds);
  std::vector<std::byte> existing(identity.size());
  std::ifstream file{path, std::ios::binary};
  file.read(reinterpret_cast<char*>(existing.data()),
            static_cast<std::streamsize>(existing.size()));
  report_checkpoint_exists(path, file && existing == identity);
  return false;
}

// ---- Output ---------------------------------------------------------------------------------

class ExhaustiveMonitor {
 public:
  bool operator()(const SearchProgress& progress) {
    if (shows_progress_ && Clock::now() - last_shown_at_ > std::chrono::milliseconds(200)) {
      last_shown_at_ = Clock::now();
      show_status(fmt::format("depth {}: {} states, {} left to explore, {} states/s ",
                              progress.depth, progress.states(),
                              progress.current_layer.count() + progress.next.count(),
                              states_per_second(progress)));
    }
    save_if_due(progress);
    return !StopSignals::was_requested() && !is_budget_spent();
  }
  /// Whether the CPU time budget is exhausted. Always false without a budget.
  [[nodiscard]] bool is_budget_spent() const {
    return budget_ && std::chrono::nanoseconds{cpu_time_ns()} >= *budget_;
  }
  /// Prints the cost on standard error, because standard output is the same on every machine.
  void print_resource_usage(const SearchProgress& progress) const {
    clear_status();
    const std::string resource_usage = fmt::format(
        "{} states per second, {} bytes per state, {} MiB, {} s\n", states_per_second(progress),
        progress.bytes() / std::max<u64>(progress.states(), 1), progress.bytes() >> 20U,
        elapsed_ns() / 1'000'000'000);
    static_cast<void>(
        std::fputs(resource_usage.c_str(), stderr));  // The terminal may have hung up.
  }
  [[nodiscard]] u64 elapsed_ns() const {
    return static_cast<u64>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - started_at_).count());
  }
  [[nodiscard]] u64 states_per_second(const SearchProgress& progress) const {
    const u64 elapsed_us = elapsed_ns() / 1000;
    return elapsed_us == 0 ? 0 : (progress.states() - resumed_states_) * 1'000'000 / elapsed_us;
  }
  /// `resumed_states` is the number of states loaded from a checkpoint.
  ExhaustiveMonitor(u64 resumed_states, Budget budget, const std::string& save)
      : resumed_states_(resumed_states), budget_(budget), checkpoint_path_(save) {}

 private:
  /// Saves the search periodically, so that it can be resumed after a kill. It gives up after an
  /// error.
  void save_if_due(const SearchProgress& progress) {
    const Clock::time_point started_at = Clock::now();
    if (checkpoint_path_ == "none" || started_at < next_save_) return;
    if (!checkpoint(progress, checkpoint_path_)) checkpoint_path_ = "none";
    const Clock::time_point ended_at = Clock::now();
    next_save_ =
        ended_at + std::max<Clock::duration>(kMinCheckpointInterval,
                                             kSearchToCheckpointRatio * (ended_at - started_at));
  }

  u64 resumed_states_;
  Budget budget_;
  std::string checkpoint_path_;
  bool shows_progress_ = stderr_is_terminal();
  Clock::time_point started_at_ = Clock::now();
  Clock::time_point last_shown_at_ = started_at_;
  Clock::time_point next_save_ = started_at_ + kMinCheckpointInterval;
};

std::string stop_reason_text(Outcome outcome, const ExhaustiveArguments& arguments,
                             const SearchArguments& search_arguments) {
  switch (outcome) {
    case Outcome::state_limit_reached:
      return fmt::format("stopped: the budget of {} states is spent", arguments.states_max);
    case Outcome::memory_limit_reached:
      return fmt::format("stopped: the search has used the {} that --memory allows",
                         arguments.memory);
    case Outcome::stopped:
      if (StopSignals::was_requested()) return "stopped: by a signal";
      return fmt::format("stopped: the budget of {} is spent", search_arguments.budget);
    case Outcome::incomplete:
      return fmt::format(
          "not complete: a link can hold at most {} messages in this search, and some "
          "steps would have needed more",
          sim::exhaustive::kMessagesPerLinkMax);
    case Outcome::complete:
    case Outcome::violated: break;
  }
  return {};
}

Exit exit_code_for_search(Outcome outcome, const Replay& replay) {
  if (outcome == Outcome::complete) return Exit::pass;
  if (outcome != Outcome::violated) return Exit::unfinished;
  return replay.property == "assertion" ? Exit::assertion : Exit::safety;
}

struct ExhaustiveResult {
  Outcome outcome = Outcome::complete;
  Replay replay;
  std::string scenario;         // the counterexample's file; empty: none
  std::string verdict;          // the verdict of running that scenario
  std::string checkpoint_path;  // the checkpoint file; empty: none
};

/// Writes the counterexample as a scenario, and runs it to confirm the violation.
void write_scenario(const Target& target, const Bounds& bounds,
                    const ExhaustiveArguments& arguments, ExhaustiveResult& report) {
  if (arguments.scenario == "none") return;
  const auto text = scenario_of(bounds, report.replay);
  if (!text) {
    print_error("no scenario was written: " + text.error());
    return;
  }
  if (!save_file(arguments.scenario, *text)) return;
  report.scenario = arguments.scenario;
  const auto loaded = load_scenario_text(target, arguments.scenario, *text);
  if (!loaded) return;
  if (const auto run = run_in_worker(*loaded, 1)) {
    report.verdict = fmt::format("{} {}", verdict_of(*run), property_of(*run));
  }
}

void print_text(const Search& search, const ExhaustiveResult& report,
                const ExhaustiveArguments& arguments, const SearchArguments& search_arguments,
                Output& out) {
  out.line("explored " + print(search.progress().bounds));
  if (report.outcome == Outcome::violated) {
    out.line(fmt::format("{}: {}", report.replay.property, report.replay.sentence));
    out.line(fmt::format("the shortest counterexample has {} steps:", report.replay.steps.size()));
    for (std::size_t at = 0; at < report.replay.steps.size(); ++at) {
      out.line(fmt::format("{:4}  {}", at + 1, describe_step(report.replay.steps[at])));
    }
  }
  if (!report.scenario.empty()) {
    out.line(fmt::format("written as a scenario, which ends in: {}", report.verdict));
    out.line(fmt::format("to repeat it: {} sim run {} --seed 1", program_name(), report.scenario));
  }
  if (const std::string reason = stop_reason_text(report.outcome, arguments, search_arguments);
      !reason.empty()) {
    out.line(reason);
  }
  if (!report.checkpoint_path.empty()) {
    out.write(resume_line({}, "exhaustive", report.checkpoint_path));
  }
}

std::string summary_line(const SearchProgress& progress, const ExhaustiveResult& report,
                         const ExhaustiveMonitor& monitor, bool as_json) {
  std::vector<std::string> steps;
  for (const ReplayStep& step : report.replay.steps) steps.push_back(describe_step(step));
  Summary line;
  trace::JsonWriter& json = line.json().member("bounds", print(progress.bounds));
  line.add("states", progress.states()).add("transitions", progress.transitions);
  line.add("depth", progress.depth).add("complete", report.outcome == Outcome::complete);
  line.add("violations", report.outcome == Outcome::violated ? 1 : 0);
  json.member("property", report.replay.property);
  json.key("sentence").raw(dump_json(report.replay.sentence)).key("steps").raw(dump_json(steps));
  json.key("scenario").raw(dump_json(report.scenario)).member("scenario_verdict", report.verdict);
  json.key("resume")
      .raw(dump_json(report.checkpoint_path))
      .member("states_per_s", monitor.states_per_second(progress));
  json.member("bytes", progress.bytes()).member("wall_ns", monitor.elapsed_ns());
  return line.line(as_json);
}

Exit retry_without_symmetry(const Target& target, ExhaustiveArguments arguments,
                            SearchArguments search_arguments, const Bounds& bounds) {
  SNOWFLK_ASSERT(bounds.symmetry);  // Without symmetry reduction, every path can be replayed.
  print_error(
      "a violation appears only after renaming nodes, so the Raft code depends on node ids; "
      "the search is repeated with --no-symmetry");
  arguments.bounds = bounds;
  arguments.bounds.symmetry = false;
  search_arguments.resume.clear();
  remove_saved_search(search_arguments.save);
  return explore_exhaustive(target, arguments, search_arguments);
}

}  // namespace

Exit explore_exhaustive(const Target& target, const ExhaustiveArguments& arguments,
                        const SearchArguments& search_arguments) {
  const StopSignals signals;
  const auto memory = parse_bytes(arguments.memory);
  if (!memory) {
    return fail_with(fmt::format("--memory: expected a size such as 4GiB or 512MiB, found \"{}\"",
                                 arguments.memory));
  }
  const auto budget = parse_budget(search_arguments.budget, "60s");
  if (!budget) return budget.error();
  auto search = begin(arguments, search_arguments);
  if (!search) return search.error();
  if (!search_arguments.saves_to_resume_file() &&
      !can_checkpoint_to(search->progress().bounds, search_arguments.save)) {
    return Exit::usage;
  }

  Limits limits{.memory_bytes = *memory};
  if (arguments.states_max > 0) limits.states = arguments.states_max;
  ExhaustiveMonitor monitor{search_arguments.resume.empty() ? 0 : search->progress().states(),
                            *budget, search_arguments.save};
  ExhaustiveResult report;
  report.outcome = search->run(limits, worker_threads(search_arguments.jobs), std::ref(monitor));
  if (report.outcome == Outcome::violated) {
    auto path = replay(search->progress().bounds, search->counterexample());
    if (!path) {
      return retry_without_symmetry(target, arguments, search_arguments, search->progress().bounds);
    }
    report.replay = std::move(*path);
    write_scenario(target, search->progress().bounds, arguments, report);
  }
  const bool stopped = report.outcome == Outcome::state_limit_reached ||
                       report.outcome == Outcome::memory_limit_reached ||
                       report.outcome == Outcome::stopped;
  if (!stopped) remove_saved_search(search_arguments.save);
  if (stopped && search_arguments.save != "none" &&
      checkpoint(search->progress(), search_arguments.save)) {
    report.checkpoint_path = search_arguments.save;
  }
  monitor.print_resource_usage(search->progress());
  Output out;
  if (!search_arguments.json) print_text(*search, report, arguments, search_arguments, out);
  log_summary(summary_line(search->progress(), report, monitor, false));
  if (report.outcome == Outcome::violated) {
    log_failure({"counterexample", report.replay.property, report.replay.sentence});
  }
  out.line(summary_line(search->progress(), report, monitor, search_arguments.json));
  return out.finish(exit_code_for_search(report.outcome, report.replay));
}

}  // namespace snowflk::host
