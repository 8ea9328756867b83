#include "sim/host/search/driver.hpp"

#include <time.h>

#include <filesystem>

#include <fmt/format.h>

#include "sim/base/user/node_failure.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/search/progress.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::host {

namespace {

constexpr u64 kMillion = 1'000'000;

/// A search that only its budget ends is inconclusive with fewer runs.
constexpr u64 kRunsWithinBudgetMin = 20;
/// Besides the first run, so many of the first runs with a crash are checked for global state.
constexpr u32 kEarlyGlobalStateChecks = 2;

/// Whether a seed that runs twice is also checked for global state. That starts many processes, so
/// by default only a fifth of them are.
bool should_check_global_state(u64 seed, u32 rerun_ppm) {
  return is_run_twice(seed, rerun_ppm == kDefaultRerunPpm ? rerun_ppm / 5 : rerun_ppm);
}

CompletedRun to_completed_run(const sim::SeedResult& result) {
  if (result.status == sim::RunStatus::finished) return unpack<CompletedRun>(result.text);
  CompletedRun run;
  run.result.seed = result.seed;
  run.crash = result.text;
  return run;
}

}  // namespace

OrExit<Budget> parse_budget(const std::string& text, std::string_view example) {
  if (text.empty()) return std::nullopt;
  const auto budget = sim::scenario::parse_duration(text);
  if (budget) return std::chrono::nanoseconds{budget->value};
  return usage_error("--budget: expected a duration such as {}, found \"{}\"", example, text);
}

u64 cpu_time_ns() {
  timespec now{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
  return static_cast<u64>(now.tv_sec) * 1'000'000'000 + static_cast<u64>(now.tv_nsec);
}

bool is_run_twice(u64 seed, u32 rerun_ppm) {
  SNOWFLK_ASSERT(rerun_ppm <= kMillion);
  return (seed % kMillion) * rerun_ppm % kMillion + rerun_ppm >= kMillion;
}

SearchDriver::SearchDriver(const SearchPolicy& policy, const SearchOptions& options)
    : policy_(policy), options_(options) {
  if (policy.interactive) signals_.emplace();
}

bool SearchDriver::run_batch(sim::SeedRange items, const std::function<std::string(u64)>& work,
                             const ResultTest& on_result, const ResultTest& is_failure,
                             const Status& status) {
  if (!started_at_) started_at_ = std::chrono::steady_clock::now();
  const auto timed_work = [&](u64 item) {
    if (policy_.uses_watchdog) start_user_code_watchdog();
    if (!policy_.budget_is_cpu_time) return work(item);
    const u64 before = cpu_time_ns();
    const std::string result = work(item);
    return pack(cpu_time_ns() - before) + result;
  };
  const auto without_cpu_time = [&](sim::SeedResult result) {
    if (policy_.budget_is_cpu_time && result.status == sim::RunStatus::finished) {
      summary_.cpu_ns += unpack<u64>(result.text.substr(0, sizeof(u64)));
      result.text.erase(0, sizeof(u64));
    }
    return result;
  };
  bool wants_results = true;
  bool should_continue = true;
  const auto emit = [&](const sim::SeedResult& result) {
    wants_results = on_result(without_cpu_time(result));
    if (policy_.interactive) {
      status_.show(status, !policy_.is_open_ended && result.seed == items.last);
    }
    return should_continue = wants_results && !(policy_.budget_is_cpu_time && is_budget_spent());
  };
  const auto poll = [&] {
    if (policy_.interactive) status_.show([text = status()] { return text; });
    return should_continue = !interrupted() && (policy_.budget_is_cpu_time || !is_budget_spent());
  };
  const auto emit_waiting = [&](const sim::SeedResult& waiting) {
    if (!wants_results) return;
    const sim::SeedResult result = without_cpu_time(waiting);
    if (is_failure(result)) wants_results = on_result(result);
  };
  const u64 jobs = std::clamp<u64>(options_.jobs, 1, size_of(items));
  if (sim::run_seeds(items, static_cast<u32>(jobs), timed_work, emit, poll, emit_waiting)) {
    return should_continue;
  }
  failed_to_start_ = true;
  if (policy_.interactive) print_error("no worker process could be started");
  return false;
}

void SearchDriver::run_seeds(sim::SeedRange seeds, u32 rerun_ppm, const RunSeed& run_seed,
                             const std::function<bool(CompletedRun&)>& on_result) {
  seeds = seeds_of(seeds, options_.shard).value();
  summary_.not_run = size_of(seeds) - summary_.runs();
  seeds.first += summary_.runs();
  const auto has_enough_failures = [&] {
    return options_.failures_max != 0 && summary_.failed >= options_.failures_max;
  };
  if (summary_.not_run == 0 || has_enough_failures()) return;

  const auto work = [&](u64 seed) {
    if (!is_run_twice(seed, rerun_ppm)) return pack(run_seed(seed, {}));
    CompletedRun run = run_seed(seed, sim::scenario::kFirstRunSettings);
    const CompletedRun second_run = run_seed(seed, sim::scenario::kSecondRunSettings);
    run.rerun_mismatch = sim::scenario::compare_repeated_runs(run.result, second_run.result);
    if (may_have_global_state(run) && should_check_global_state(seed, rerun_ppm)) {
      run.rerun_mismatch = check_global_state(
          run.result, run_seed(seed, sim::scenario::kIsolatedRunSettings).result);
    }
    return pack(run);
  };
  u32 early_checks_left = kEarlyGlobalStateChecks;
  const auto emit = [&](const sim::SeedResult& result) {
    CompletedRun run = to_completed_run(result);
    run.twice = is_run_twice(result.seed, rerun_ppm);
    const bool is_early_crash = early_checks_left > 0 && run.result.evidence.crashes() != 0;
    if (is_early_crash) early_checks_left -= 1;
    if (rerun_ppm != 0 && (result.seed == seeds.first || is_early_crash) &&
        !(run.twice && should_check_global_state(result.seed, rerun_ppm))) {
      check_global_state_in_worker(run_seed, run);
    }
    const bool should_continue = on_result(run);
    record(run);
    // Stop after a hang, because every further seed might also run until the timeout.
    return should_continue && !has_enough_failures() && !is_hung_run(run);
  };
  const auto status = [&, resumed_run_count = summary_.runs()] {
    return progress_bar(summary_.runs(), resumed_run_count + size_of(seeds)) +
           progress_text({.seeds = resumed_run_count + size_of(seeds),
                          .done = summary_.runs(),
                          .done_by_this_process = summary_.runs() - resumed_run_count,
                          .failed = summary_.failed,
                          .elapsed = std::chrono::floor<std::chrono::milliseconds>(elapsed())});
  };
  const auto is_failure = [](const sim::SeedResult& result) {
    return exit_code_for(to_completed_run(result)) != Exit::pass;
  };
  run_batch(seeds, work, emit, is_failure, status);
  clear_status();
}

void SearchDriver::record(Exit verdict) {
  (verdict == Exit::pass ? summary_.passed : summary_.failed) += 1;
  if (summary_.first_failure == Exit::pass) summary_.first_failure = verdict;
}

void SearchDriver::record(const CompletedRun& run) {
  record(exit_code_for(run));
  summary_.not_run -= 1;
  summary_.events += run.result.events;
  if (exit_code_for(run) == Exit::pass) {
    sim::merge_reply_counts(run.result.answers, summary_.answers);
  }
  record(run.result.evidence);
  if (run.twice) summary_.twice += 1;
  if (is_inconclusive(run)) summary_.inconclusive += 1;
}

u64 SearchDriver::passed() const {
  const bool is_inconclusive =
      summary_.failed == 0 &&
      (has_unaccepted_warning() || !assess(summary_.evidence).inconclusive.empty());
  return is_inconclusive ? 0 : summary_.passed - summary_.inconclusive;
}

std::string SearchDriver::failure_path(const std::string& name) const {
  const auto path = path_in(options_.failures, name);
  return policy_.normalizes_paths ? path.lexically_normal() : path;
}

std::expected<std::string, FileError> SearchDriver::save_failure(const std::string& name,
                                                                 std::string_view text) const {
  std::string path = failure_path(name);
  if (const auto problem = write_file(path, text)) return std::unexpected(*problem);
  return path;
}

void SearchDriver::save_trace(const LoadedScenario& loaded, CompletedRun& run) {
  if (!saves_failures() || exit_code_for(run) == Exit::pass || exit_code_for(run) == Exit::usage) {
    return;
  }
  const u64 earlier =
      policy_.limits_traces_per_signature ? summary_.traces[signature_of(run)] : summary_.failed;
  if (earlier >= policy_.failure_traces_max ||
      (!policy_.saves_crash_traces && !run.crash.empty())) {
    return;
  }
  const u64 seed = run.result.seed;
  const auto stem = policy_.limits_traces_per_signature ? fmt::format("fail-{}", seed)
                                                        : file_name_of(loaded, seed);
  if (write_failure_trace(loaded, failure_path(stem + ".trace"), run)) {
    summary_.traces[signature_of(run)] += 1;
  }
}

void SearchDriver::print_text(std::string_view text) {
  if (!options_.json) out_.write(text);
  out_.flush();
}

Exit SearchDriver::finish(Summary& line, bool complete, std::string_view suffix) {
  Assessment assessment;
  if (summary_.failed == 0) assessment = assess(summary_.evidence);
  if (summary_.runs() == 0 && !interrupted()) {
    assessment.inconclusive =
        fmt::format("no run was completed, so nothing was tested{}",
                    is_budget_spent() ? "; raise --budget, or check whether a node hangs" : "");
  } else if (policy_.is_open_ended && is_budget_spent() && summary_.failed == 0 &&
             summary_.runs() < kRunsWithinBudgetMin) {
    assessment.warnings.push_back(fmt::format(
        "the budget ended after only {} runs; raise --budget or --jobs", summary_.runs()));
  }
  out_.flush();
  const bool inconclusive = summary_.failed == 0 && report_assessment(assessment) != Exit::pass;
  add_evidence(summary_.evidence, line);
  log_summary(line.words(suffix).line(false));
  if (!options_.json || policy_.prints_summary_with_json) out_.line(line.line(options_.json));
  return out_.finish(exit_code(complete, inconclusive));
}

std::chrono::nanoseconds SearchDriver::elapsed() const {
  const auto now = std::chrono::steady_clock::now();
  return now - started_at_.value_or(now);
}

bool SearchDriver::is_budget_spent() const {
  const auto time_used =
      policy_.budget_is_cpu_time ? std::chrono::nanoseconds{summary_.cpu_ns} : elapsed();
  return options_.budget && time_used >= *options_.budget;
}

Exit SearchDriver::exit_code(bool complete, bool inconclusive) const {
  if (policy_.uses_scheduler_exit_codes && !complete && interrupted()) return Exit::unfinished;
  if (inconclusive) return policy_.uses_scheduler_exit_codes ? Exit::found : Exit::unfinished;
  if (summary_.failed > 0) {
    return policy_.uses_scheduler_exit_codes ? Exit::found : summary_.first_failure;
  }
  return complete || (policy_.is_open_ended && !interrupted()) ? Exit::pass : Exit::unfinished;
}

std::optional<CompletedRun> run_in_worker(const LoadedScenario& loaded, u64 seed) {
  const auto result = sim::run_isolated([&] { return pack(run_timed(loaded, seed, nullptr)); });
  if (!result) return std::nullopt;
  return to_completed_run({seed, result->status, result->text});
}

}  // namespace snowflk::host
