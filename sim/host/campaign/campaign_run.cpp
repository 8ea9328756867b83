#include "sim/host/campaign/campaign_run.hpp"

#include <ctime>
#include <filesystem>

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/campaign/campaign_results.hpp"

namespace snowflk::host {
namespace {

void add_run(ShardTotals& totals, const CompletedRun& run, const ShardIdentity& identity) {
  totals.ran += 1;
  (exit_code_for(run) == Exit::pass ? totals.passed : totals.failed) += 1;
  totals.twice += run.twice ? 1 : 0;
  totals.events += run.result.events;
  totals.evidence.add(run.result.evidence);
  add_run_digest(totals.digests, run.result.digest);
  totals.convergence_exempt += is_convergence_exempt(run) ? 1U : 0U;
  totals.undecided += is_undecided(run) ? 1U : 0U;
  totals.fault_coverage.resize(identity.fault_coverage);  // A run that crashed has counted nothing.
  if (run.fault_coverage) {
    add_coverage_counts(totals.fault_coverage,
                        sim::scenario::coverage_case_counts(*run.fault_coverage));
  }
}

/// Saves the trace of a failed run, prints the failure, and returns its record.
CampaignFailure report_failure(const LoadedScenario& loaded, CompletedRun& run, ShardTotals totals,
                               SearchDriver& driver) {
  driver.save_trace(loaded, run);
  log_if_failed(loaded, run);
  CampaignFailure failure{.seed = run.result.seed,
                          .signature = signature_of(run),
                          .verdict = std::string{verdict_of(run)},
                          .property = property_of(run),
                          .sentence = failure_message_of(run),
                          .events = run.result.events,
                          .virtual_ns = static_cast<u64>(run.result.end.value),
                          .digest = sim::digest_text(run.result.digest),
                          .repro = repro_command(loaded, run),
                          .file = std::filesystem::path{run.failure_file}.filename()};
  driver.clear_status();
  totals.fault_coverage.clear();  // Too long to print; the results file has it.
  if (driver.options().json) driver.out().line(progress_line({failure, totals}));
  driver.print_text(result_lines(loaded, run, false));
  return failure;
}

/// Reruns a sample of the recorded seeds, because the hash of a user's program misses the files
/// and environment variables that it reads. Returns Exit::pass if their digests are unchanged.
Exit check_program_unchanged(const LoadedScenario& loaded, const ShardResults& results, u32 jobs) {
  u64 rerun_count = 0;
  for (const RecordedRuns& recorded : results.sample()) {
    SearchDriver driver{kCampaignPolicy, {.jobs = jobs}};
    Digest digests;
    driver.run_seeds(recorded.seeds, 0, seed_runner(loaded, false), [&](const CompletedRun& run) {
      add_run_digest(digests, run.result.digest);
      return true;
    });
    if (driver.failed_to_start()) return Exit::environment;
    if (driver.interrupted()) return Exit::unfinished;
    if (digests != recorded.digests) {
      return fail_with(fmt::format(
          "{}: seeds {}..{} no longer give the recorded runs, so the program has changed or is "
          "nondeterministic: choose a new --name, or remove the campaign's directory",
          results.path(), recorded.seeds.first, recorded.seeds.last));
    }
    rerun_count += size_of(recorded.seeds);
  }
  print_error(fmt::format(
      "reusing the results of {} seeds, because {} of them were rerun with the same digests; use a "
      "new --name to run them all again",
      results.cumulative().ran, rerun_count));
  return Exit::pass;
}

Exit finish_shard(const ShardIdentity& identity, const ShardResults& results,
                  SearchDriver& driver) {
  const ShardTotals& cumulative = results.cumulative();
  const u64 not_run = driver.summary().not_run;
  const u64 unhit_count = cumulative.ran == 0 ? identity.fault_coverage
                                              : count_zero_counters(cumulative.fault_coverage);
  const u64 wall_ms = cumulative.wall_ns / 1'000'000;
  Summary line;
  line.add("campaign", identity.campaign).add("shard", print(identity.shard));
  line.add("seeds", driver.summary().runs())
      .add("passed", driver.passed() == 0 ? 0 : cumulative.passed)
      .add("failed", driver.summary().failed);
  line.add("twice", cumulative.twice).add("events", cumulative.events);
  line.text("seeds_per_s", wall_ms == 0 ? 0 : cumulative.ran * 1000 / wall_ms);
  line.json().member("wall_ns", cumulative.wall_ns);
  line.add_count("excused", cumulative.convergence_exempt)
      .add_count("undecided", cumulative.undecided);
  line.json().member("not_run", not_run);
  if (identity.fault_coverage > 0) {
    line.add("ways", identity.fault_coverage).add("never", unhit_count);
  }
  if (not_run > 0) line.text("not_run", not_run);
  line.json().member("results", results.path());
  return driver.finish(line, not_run == 0, " results=" + results.path());
}

}  // namespace

std::string campaign_name(const ShardIdentity& identity) {
  ShardIdentity identity_without_name = identity;
  identity_without_name.campaign.clear();
  const u64 hash = hash64(as_bytes(campaign_key(identity_without_name)), 0);
  std::string stem = std::filesystem::path{identity.scenario}.stem().string();
  if (identity.scenario == "swarm" && identity.mode != name_of(sim::Mode::swarm)) {
    stem += "-" + identity.mode;
  }
  return fmt::format("{}-{}-{}-{:08x}", stem, identity.seeds.first, identity.seeds.last,
                     hash >> 32);
}

Exit run_shard(const LoadedScenario& loaded, const ShardIdentity& identity, const std::string& out,
               SearchOptions options) {
  options.shard = identity.shard;
  options.failures =
      std::filesystem::path{out} / identity.campaign /
      fmt::format("shard-{:05}-of-{:05}", identity.shard.index, identity.shard.count);
  SearchDriver driver{kCampaignPolicy, options};
  const auto counters = identity.fault_coverage == 0 ? std::vector<std::string>{}
                                                     : sim::scenario::coverage_case_names();
  ShardResults results{options.failures};
  auto problem = results.open(identity, counters, static_cast<u64>(std::time(nullptr)));
  if (problem) return fail_with(*problem);

  ShardTotals totals = results.cumulative();
  if (totals.ran > 0 && !loaded.target.provides(RequiredTarget::store)) {
    const Exit exit = check_program_unchanged(loaded, results, options.jobs);
    if (exit != Exit::pass) return exit;
  }
  if (totals.failed > 0) {
    log_failure({"earlier seeds", "campaign",
                 fmt::format("{} seeds failed before this shard was resumed; see {}", totals.failed,
                             results.path())});
  }
  driver.resume({.passed = totals.passed,
                 .failed = totals.failed,
                 .evidence = totals.evidence,
                 .traces = results.traces()});
  const auto on_run = [&, ns_before_resume = totals.wall_ns](CompletedRun& run) {
    // The results file records seeds in order, so a resumed shard will find this failure again.
    if (run.result.seed != seeds_of(identity).first + totals.ran) {
      report_failure(loaded, run, totals, driver);
      return true;
    }
    add_run(totals, run, identity);
    totals.wall_ns = ns_before_resume + static_cast<u64>(driver.elapsed().count());
    std::optional<CampaignFailure> failure;
    if (exit_code_for(run) != Exit::pass) failure = report_failure(loaded, run, totals, driver);
    problem = results.add(totals, failure);
    return !problem;
  };
  driver.run_seeds(identity.seeds, identity.rerun_ppm, seed_runner(loaded, !counters.empty()),
                   on_run);
  if (driver.failed_to_start()) return Exit::environment;
  if (!problem && driver.summary().not_run > 0) problem = results.save_state();
  return problem ? fail_with(*problem) : finish_shard(identity, results, driver);
}

}  // namespace snowflk::host
