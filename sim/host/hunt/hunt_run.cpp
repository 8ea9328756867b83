#include "sim/host/hunt/hunt_run.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "sim/engine/state/pack.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/search/hunt/hunt.hpp"

namespace snowflk::host {

namespace {

constexpr std::chrono::seconds kCorpusSaveInterval{3};

sim::hunt::CoverageReport coverage_report_of(const sim::SeedResult& result) {
  if (result.status == sim::RunStatus::finished) {
    return unpack<sim::hunt::CoverageReport>(result.text);
  }
  sim::hunt::CoverageReport report;
  report.violation = {.property = "assertion", .sentence = result.text, .rule = result.text};
  return report;
}

sim::hunt::Executor make_executor(SearchDriver& driver, const sim::hunt::HuntTarget& hunt_target,
                                  bool with_digests, const SearchDriver::Status& status) {
  const auto run = [=, &driver](std::span<const sim::hunt::Recipe> recipes,
                                sim::hunt::CoverageMap& covered_states,
                                const sim::hunt::Executor::ReportCallback& on_report) {
    sim::hunt::CoverageRunner runner{hunt_target, with_digests};
    const auto work = [&](u64 at) { return pack(runner.run(recipes[at], covered_states)); };
    const auto emit = [&](const sim::SeedResult& result) {
      sim::hunt::CoverageReport report = coverage_report_of(result);
      driver.record(report.violation ? exit_code_for_violation(*report.violation) : Exit::pass);
      driver.record(report.evidence);
      return on_report(result.seed, report);
    };
    const auto is_failure = [](const sim::SeedResult& result) {
      return coverage_report_of(result).violation.has_value();
    };
    return recipes.empty() ||
           driver.run_batch({0, recipes.size() - 1}, work, emit, is_failure, status);
  };
  return {.hunt_target = hunt_target, .run = run};
}

void announce_failure(const sim::hunt::HuntTarget& hunt_target,
                      const sim::hunt::FailureGroup& group, SearchDriver& driver) {
  driver.clear_status();
  if (driver.saves_failures()) {
    const auto saved = driver.save_failure(failure_file_stem(group) + ".json",
                                           scenario_text(hunt_target, group.first));
    if (!saved) print_error(saved.error().message);
  }
  print_error(fmt::format("run {} violates {}; its corpus entry is: {}", group.run,
                          group.violation.property, print(group.first)));
}

}  // namespace

std::string failure_file_stem(const sim::hunt::FailureGroup& group) {
  const u64 hash = hash64(as_bytes(print(group.first) + group.violation.sentence), 0);
  return fmt::format("snowflk-hunt-{:08x}", static_cast<u32>(hash));
}

sim::hunt::HuntStatistics run_hunt(SearchDriver& driver, const sim::hunt::HuntTarget& hunt_target,
                                   sim::hunt::HuntOptions options, CorpusWriter& corpus) {
  options.seed = driver.shard_seed(options.seed);
  const Budget budget = driver.options().budget;
  sim::hunt::HuntStatistics hunt_stats;
  std::size_t reported_failures = 0;
  std::chrono::nanoseconds next_save = kCorpusSaveInterval;
  const auto checkpoint = [&] {
    for (; options.continues_after_failure && reported_failures < hunt_stats.failures.size();
         ++reported_failures) {
      announce_failure(hunt_target, hunt_stats.failures[reported_failures], driver);
    }
    if (driver.elapsed() < next_save) return;
    // After an error the interval grows, so that the messages do not flood the output.
    next_save =
        driver.elapsed() * (corpus.save(hunt_stats.corpus_entries) ? 1 : 2) + kCorpusSaveInterval;
  };
  const auto status = [&] {
    checkpoint();
    const std::string remaining_budget =
        budget ? time_text(std::chrono::ceil<std::chrono::seconds>(*budget - driver.elapsed()))
               : fmt::format("{} runs", options.runs_max - hunt_stats.runs);
    return fmt::format("{} runs, {} states, {} failures, {} left", hunt_stats.runs,
                       hunt_stats.total_coverage_states(), hunt_stats.failures.size(),
                       remaining_budget);
  };
  // Only a hunt without a time limit is repeatable, and needs digests.
  hunt(make_executor(driver, hunt_target, !budget, status), options, hunt_stats);
  const u32 last_seed = sim::system_of(hunt_target.user_code).tuning.last_hunt_seed;
  if (last_seed != 0 && hunt_stats.failures.empty() && hunt_stats.runs != 0 &&
      !driver.interrupted()) {
    const auto last_status = [] { return std::string{"running the test at its full length"}; };
    driver.run_without_budget([&] {
      run_last_seed(make_executor(driver, hunt_target, false, last_status), last_seed, hunt_stats);
    });
    checkpoint();
  }
  driver.clear_status();
  return hunt_stats;
}

Exit write_minimized_corpus(const std::string& file, const sim::hunt::HuntTarget& hunt_target,
                            const Corpus& worlds, u32 jobs) {
  if (worlds.empty()) {
    return fail_with(
        "--distil: the corpus has no entry for this kind of node; run a hunt with --corpus first");
  }
  if (!ensure_writable_directory(std::filesystem::absolute(file).parent_path())) {
    return Exit::environment;
  }
  Corpus existing_corpus;
  if (std::error_code error;
      std::filesystem::is_regular_file(file, error) &&
      parse_corpus(file, read_file(file).value_or("unreadable"), existing_corpus)) {
    return fail_with(fmt::format("--distil: {} is not a corpus, so it is not overwritten", file));
  }
  SearchDriver driver{kCorpusMinimizationPolicy, {.jobs = jobs}};
  const auto status = [&] {
    return fmt::format("running {} worlds, {}s", worlds.size(),
                       driver.elapsed() / std::chrono::seconds{1});
  };
  const auto minimized = minimize_corpus(make_executor(driver, hunt_target, false, status), worlds);
  driver.clear_status();
  if (!minimized) {
    print_error("not all corpus entries were run, so the minimized corpus was not written");
    return driver.interrupted() ? Exit::unfinished : Exit::environment;
  }
  Summary line;
  line.add("worlds", fmt::format("{}/{}", minimized->corpus.size(), worlds.size()));
  for (std::size_t at = 0; at < minimized->input_states.size(); ++at) {
    line.add(name_of(sim::hunt::kCoverageSignals[at]),
             fmt::format("{}/{}", minimized->states[at], minimized->input_states[at]));
  }
  const std::string text = corpus_text(minimized->corpus) + "# " + line.line(false) + '\n';
  if (!save_file(file, text)) return Exit::environment;
  if (!minimized->failures.empty()) {
    print_error(fmt::format(
        "{} of the worlds failed and were kept; run a hunt with this --corpus to see the failures",
        minimized->failures.size()));
  }
  return driver.finish(line, true);
}

Exit exit_code_for_violation(const sim::Violation& violation) {
  if (violation.property == "assertion") return Exit::assertion;
  if (sim::scenario::needs_two_runs(violation.property)) return Exit::nondeterminism;
  return static_cast<Exit>(violation.kind);
}

}  // namespace snowflk::host
