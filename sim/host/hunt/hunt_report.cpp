// Writes a hunt's failure files and prints its summary.
#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/hunt/hunt_run.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/shrink/interactive_search_context.hpp"
#include "sim/host/shrink/shrink_run.hpp"
#include "sim/search/shrink/shrink_script.hpp"

namespace snowflk::host {
namespace {

using sim::hunt::FailureGroup;

/// Paths; empty for a file that was not written.
struct FailureFiles {
  std::string scenario;
  std::string shrunk;
  std::string page;
};

void shrink_failure(const Target& target, const std::string& stem, u32 jobs, FailureFiles& files) {
  constexpr u64 kShrinkRuns = 20'000;
  const auto failed = load_run(target, files.scenario, "");
  if (!failed || StopSignals::was_requested()) return;
  InteractiveSearchContext context{target, jobs, kDefaultShrinkBudget};
  const auto failure = sim::search::first_failure(failed->loaded.scenario, failed->seed, context);
  if (context.stopped()) return;
  if (failure.none()) {
    return print_error(files.scenario +
                       " failed in the hunt but passes when rerun, so it is not deterministic");
  }
  ShrunkFile file{stem + ".min.json", failure, *failed};
  const auto is_minimal = shrink_to_file(file, *failed, failure, kShrinkRuns, context);
  context.clear();
  if (!is_minimal) return print_error(is_minimal.error().message);
  if (file.last()) files.shrunk = file.path();
  if (StopSignals::was_requested()) return;  // Writing the report has no time limit.
  if (context.stopped() && file.last()) {
    print_error("shrinking ran out of time; to continue: " +
                sim_command_line(target, "shrink " + shell_quote(file.path())));
  }
  if (write_shrunk_report(stem + ".html", *failed, file, failure, *is_minimal, context)) {
    files.page = stem + ".html";
  }
}

/// Saves and reports one kind of failure. Prints its reproduction command before shrinking, which
/// may take minutes.
FailureFiles save_failure_group(const Target& target, const sim::hunt::HuntTarget& hunt_target,
                                const FailureGroup& group, bool should_shrink,
                                SearchDriver& driver) {
  const auto print_line = [&](const std::string& line) { driver.print_text(line + '\n'); };
  const sim::ViolationKind kind = group.violation.kind;
  const std::string heading = kind == sim::ViolationKind::limit ? std::string{sim::kLimitHeading}
                              : is_verdict(kind) ? group.violation.property + " does not hold"
                                                 : "the test cannot run";
  print_line(fmt::format("run {}{}: {}: {}", group.run,
                         group.count == 1 ? "" : fmt::format(" and {} more", group.count - 1),
                         heading, group.violation.sentence));
  driver.print_text(target.system().checking->violation_notes(group.violation));
  FailureFiles files;
  if (!driver.saves_failures() || kind == sim::ViolationKind::mistake) return files;
  const std::string stem = failure_file_stem(group);
  const auto saved = driver.save_failure(stem + ".json", scenario_text(hunt_target, group.first));
  if (!saved) {
    print_error(saved.error().message);
    return files;
  }
  files.scenario = *saved;
  const std::string rerun_flags = fmt::format(" --seeds {0}..{0} --twice 100%", group.first.seed);
  print_line(fmt::format(
      "to repeat it: {}{}", sim_command_line(target, "run " + shell_quote(files.scenario)),
      exit_code_for_violation(group.violation) == Exit::nondeterminism ? rerun_flags : ""));
  // Do not shrink hangs (every attempt would time out) or nondeterminism (attempts are unreliable).
  const bool is_unshrinkable = group.violation.rule == sim::kHangRule ||
                               group.violation.rule.contains("of processor time") ||
                               kind == sim::ViolationKind::nondeterminism || !is_verdict(kind);
  if (should_shrink && !is_unshrinkable) {
    shrink_failure(target, driver.failure_path(stem), driver.options().jobs, files);
  }
  if (!files.shrunk.empty()) {
    print_line("the smallest scenario with the same failure: " + files.shrunk);
    print_line("to read its story: " +
               sim_command_line(target, "run " + shell_quote(files.shrunk)));
  }
  if (!files.page.empty()) print_line("to look at it: open " + shell_quote(files.page));
  return files;
}

void write_hunt_counts(const Target& target, const sim::hunt::HuntStatistics& hunt_stats,
                       trace::JsonWriter& json) {
  json.member("runs", hunt_stats.runs)
      .member("work", hunt_stats.work)
      .member("kept", hunt_stats.corpus_entries.size());
  json.member("states", hunt_stats.total_coverage_states()).key("signals").begin_object();
  for (const sim::hunt::Signal signal : sim::hunt::kCoverageSignals) {
    json.member(name_of(signal), hunt_stats.states[static_cast<std::size_t>(signal)]);
  }
  write_coverage_hits(target, hunt_stats.user_coverage_hits, json.end_object());
  json.key("methods").begin_array();
  for (const auto& method : hunt_stats.methods) {
    json.begin_object().member("name", method.name).member("protocol", method.nodes->is_raft_only);
    json.member("worlds", method.runs)
        .member("cost", method.work)
        .member("gain", method.states)
        .end_object();
  }
  json.end_array();
}

}  // namespace

Exit report_hunt(const Target& target, const sim::hunt::HuntTarget& hunt_target,
                 SearchDriver& driver, const sim::hunt::HuntStatistics& hunt_stats,
                 bool should_shrink) {
  Summary line;
  trace::JsonWriter& json = line.json();
  write_hunt_counts(target, hunt_stats, json);
  if (!driver.options().budget) json.member("digest", fmt::format("{:016x}", hunt_stats.digest));
  json.key("failures").begin_array();
  const u64 failed = driver.summary().failed;
  for (const FailureGroup& group : hunt_stats.failures) {
    const FailureFiles files =
        save_failure_group(target, hunt_target, group, should_shrink, driver);
    log_failure(
        {print(group.first), group.violation.property,
         fmt::format("{}\n{}\n{}", group.violation.sentence, files.scenario, files.shrunk)});
    json.begin_object()
        .member("property", group.violation.property)
        .member("sentence", group.violation.sentence)
        .member("notes", target.system().checking->violation_notes(group.violation));
    json.member("run", group.run).member("count", group.count).member("world", print(group.first));
    json.member("file", files.scenario)
        .member("shrunk", files.shrunk)
        .member("page", files.page)
        .end_object();
  }
  json.end_array();
  driver.print_text(coverage_hit_lines(target, hunt_stats.user_coverage_hits));
  line.text("runs", hunt_stats.runs)
      .text("failed", failed)
      .text("causes", hunt_stats.failures.size());
  line.text("states", hunt_stats.total_coverage_states())
      .text("kept", hunt_stats.corpus_entries.size());
  const Exit exit = driver.finish(line.words(scope_summary(hunt_target.scope)), false);
  if (driver.interrupted()) {
    print_error(failed == 0
                    ? "the hunt was stopped by a signal"
                    : "the hunt was stopped by a signal; use sim shrink to minimize its failures");
  }
  return exit;
}

}  // namespace snowflk::host
