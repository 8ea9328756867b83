#include "sim/host/run/run_report.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/base/random.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/target.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/scenario/run/twice.hpp"

namespace snowflk::host {
namespace {

std::string virtual_seconds(sim::VirtualTime end) {
  const i64 tenths = end.value / 100'000'000;
  return fmt::format("{}.{}", tenths / 10, tenths % 10);
}

/// Writes the world's options, and the number of injected faults per class.
void write_faults(const LoadedScenario& loaded, const CompletedRun& run, trace::JsonWriter& json) {
  const sim::WorldOptions options = sim::scenario::run_options(loaded.scenario, run.result.seed);
  json.key("faults").begin_object();
  json.member("nodes", options.nodes).member("chaos_ns", options.chaos.value);
  json.key("network").begin_object().members(options.network).end_object();
  json.key("disk").begin_object().members(options.disk).end_object();
  json.key("clock").begin_object().members(options.clock).end_object();
  json.key("drawn").begin_object().members(options.faults).end_object();
  json.key("workload").begin_object().members(options.workload).end_object();
  json.key("node").begin_object().members(options.node).end_object();
  json.key("came").begin_object();
  for (std::size_t at = 0; at < run.result.faults.size(); ++at) {
    json.member(sim::scenario::fault_counter_name(at), run.result.faults[at]);
  }
  json.end_object();
  json.end_object();
}

/// Adds a 0 for each declared state that was never reached.
sim::StateCounts with_unreached_states(const Target& target, sim::StateCounts reached) {
  if (const auto* states = sim::declared_states(target.user_code)) {
    for (const std::string& name : *states) reached.try_emplace(name, 0);
  }
  return reached;
}

}  // namespace

std::string shell_quote(std::string_view word) {
  const auto is_shell_safe = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view{"/._-+=:,@"}.find(c) != std::string_view::npos;
  };
  if (!word.empty() && std::ranges::all_of(word, is_shell_safe)) return std::string{word};
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string{"'\\''"} : std::string{c};
  return quoted + "'";
}

std::string sim_command_line(const Target& target, std::string_view words) {
  std::string line = fmt::format("{} sim {}", program_name(), words);
  for (const std::string& word : target.node_arguments) line += ' ' + shell_quote(word);
  return line;
}

void write_coverage_hits(const Target& target, const sim::StateCounts& reached,
                         trace::JsonWriter& json) {
  if (sim::declared_states(target.user_code) == nullptr) return;
  json.key("reached").begin_array();
  for (const auto& [name, count] : with_unreached_states(target, reached)) {
    json.begin_object().member("name", name).member("count", count).end_object();
  }
  json.end_array();
}

std::string coverage_hit_lines(const Target& target, const sim::StateCounts& reached) {
  std::string reached_text;
  std::string unreached_text;
  for (const auto& [name, count] : with_unreached_states(target, reached)) {
    if (count == 0) {
      unreached_text += (unreached_text.empty() ? "never reached: " : ", ") + sim::printable(name);
    }
    if (count != 0) {
      reached_text += fmt::format("{}{} ({})", reached_text.empty() ? "reached: " : ", ",
                                  sim::printable(name), count);
    }
  }
  return reached_text + (reached_text.empty() ? "" : "\n") + unreached_text +
         (unreached_text.empty() ? "" : "\n");
}

std::string_view verdict_of(const CompletedRun& run) {
  if (!run.crash.empty()) return "assertion";
  if (run.rerun_mismatch) return "nondeterminism";
  if (run.result.violation) return name_of(run.result.violation->kind);
  return is_inconclusive(run) ? "inconclusive" : "pass";
}

bool is_inconclusive(const CompletedRun& run) {
  return exit_code_for(run) == Exit::pass && !assess(run.result.evidence).inconclusive.empty();
}

Exit exit_code_for(const CompletedRun& run) {
  if (!run.crash.empty()) return Exit::assertion;
  if (run.rerun_mismatch) return Exit::nondeterminism;
  return run.result.violation ? static_cast<Exit>(run.result.violation->kind) : Exit::pass;
}

std::string property_of(const CompletedRun& run) {
  if (!run.crash.empty()) return "assertion";
  if (run.rerun_mismatch) return run.rerun_mismatch->property;
  return run.result.violation ? run.result.violation->property : std::string{};
}

std::string signature_of(const CompletedRun& run) {
  std::string signature = fmt::format("{}/{}", verdict_of(run), property_of(run));
  const auto& violation = run.result.violation;
  if (violation && !violation->rule.empty()) signature += "/" + violation->rule;
  return run.crash.empty() ? signature : fmt::format("{}: {}", signature, run.crash);
}

bool is_hung_run(const CompletedRun& run) {
  return run.result.violation && run.result.violation->rule == sim::kHangRule;
}

sim::Outcomes outcomes_of(const LoadedScenario& loaded, const CompletedRun& run) {
  return sim::outcomes_of(run.result.property_checks,
                          sim::scenario::run_options(loaded.scenario, run.result.seed),
                          property_of(run));
}

std::string failure_message_of(const CompletedRun& run) {
  if (!run.crash.empty()) return run.crash;
  if (run.rerun_mismatch) {
    const bool needs_nondeterminism_hint =
        run.rerun_mismatch->details.empty() &&
        property_of(run) == sim::scenario::kDigestMismatchProperty;
    return run.rerun_mismatch->sentence +
           (needs_nondeterminism_hint ? run.nondeterminism_causes_hint : "");
  }
  return run.result.violation ? run.result.violation->sentence : std::string{};
}

std::string violation_notes(const LoadedScenario& loaded, const CompletedRun& run) {
  const auto& violation = run.rerun_mismatch ? run.rerun_mismatch : run.result.violation;
  return violation ? loaded.target.system().checking->violation_notes(*violation) : "";
}

std::string repro_command(const LoadedScenario& loaded, u64 seed) {
  if (!loaded.trace.empty()) {
    return sim_command_line(loaded.target, "replay " + shell_quote(loaded.trace));
  }
  if (loaded.name == "swarm") {
    std::string command = fmt::format("swarm --seeds {0}..{0}", seed);
    const sim::scenario::Scenario& scenario = loaded.scenario;
    if (scenario.mode != loaded.target.swarm_mode(sim::Mode::swarm)) {
      command += fmt::format(" --mode {}", name_of(scenario.mode));
    }
    return sim_command_line(loaded.target, command + scope_flags(scenario.scope));
  }
  return sim_command_line(loaded.target, fmt::format("run {} --seed {}{}", shell_quote(loaded.name),
                                                     seed, scope_flags(loaded.scenario.scope)));
}

std::string repro_command(const LoadedScenario& loaded, const CompletedRun& run) {
  if (!run.repro_command_override.empty()) return run.repro_command_override;
  const u64 seed = run.result.seed;
  std::string command = repro_command(loaded, seed);
  if (!run.rerun_mismatch) return command;
  if (loaded.name != "swarm") {
    command = sim_command_line(
        loaded.target, fmt::format("run {0} --seeds {1}..{1}{2}", shell_quote(loaded.name), seed,
                                   scope_flags(loaded.scenario.scope)));
  }
  return command + " --twice 100%";
}

std::string shrink_hint_line(const Target& target, std::string_view property,
                             std::string_view file) {
  if (property == "expectation") return {};
  return fmt::format("to shrink it: {}\n", sim_command_line(target, "shrink " + shell_quote(file)));
}

std::string verdict_line(const CompletedRun& run) {
  std::string line = fmt::format("verdict={} seed={}", verdict_of(run), run.result.seed);
  if (const std::string property = property_of(run); !property.empty()) {
    line += fmt::format(" property={}", property);
  }
  if (run.result.search_hit_limit) line += " undecided=1";
  if (!run.result.waived.empty()) line += " waived=" + run.result.waived;
  if (!run.result.unreached_deviation.empty()) line += " missed=1";
  if (!run.crash.empty()) return line;  // A crashed run has no statistics.
  return line + fmt::format(" events={} virtual_s={} digest={}", run.result.events,
                            virtual_seconds(run.result.end), sim::digest_text(run.result.digest));
}

std::string faults_line(const LoadedScenario& loaded, const CompletedRun& run) {
  return fmt::format("faults seed={}: mode={} {}; injected: {}", run.result.seed,
                     name_of(loaded.scenario.mode),
                     sim::scenario::format_generated_options(
                         sim::scenario::run_options(loaded.scenario, run.result.seed)),
                     sim::scenario::format_fault_counts(run.result.faults));
}

namespace {

/// The `sim bisect` command for this seed. Empty if bisection is unreliable for the target, or if a
/// random world left no trace file.
std::string bisect_command(const LoadedScenario& loaded, const CompletedRun& run) {
  if (!loaded.target.system().traits.bisect_caveat.empty()) return {};
  if (!run.failure_file.empty()) {
    return fmt::format("{} sim bisect {}", program_name(), shell_quote(run.failure_file));
  }
  if (loaded.name == "swarm") return {};
  return fmt::format("{} sim bisect {} --seed {}", program_name(), shell_quote(loaded.name),
                     run.result.seed);
}

}  // namespace

std::string failure_lines(const LoadedScenario& loaded, const CompletedRun& run) {
  if (exit_code_for(run) == Exit::pass) return {};
  if (exit_code_for(run) == Exit::usage) {
    return fmt::format("{}: {} (seed {})\n{}", loaded.name, failure_message_of(run),
                       run.result.seed, run.result.violation->details);
  }
  if (exit_code_for(run) == Exit::unfinished) {
    return fmt::format("{}: {}\n{}to repeat it: {}\n", sim::kLimitHeading, failure_message_of(run),
                       run.result.violation->details, repro_command(loaded, run));
  }
  std::string lines = fmt::format("{} does not hold: {}\n{}", property_of(run),
                                  failure_message_of(run), violation_notes(loaded, run));
  if (!run.failure_file.empty()) {
    const std::string file = shell_quote(run.failure_file);
    lines += fmt::format("its trace: {} ({})\n", run.failure_file,
                         sim_command_line(loaded.target, "replay " + file));
    if (!is_hung_run(run)) {
      lines += shrink_hint_line(loaded.target, property_of(run), run.failure_file);
    }
  }
  if (!run.page.empty()) lines += fmt::format("to look at it: open {}\n", shell_quote(run.page));
  if (const std::string command = bisect_command(loaded, run);
      property_of(run) == sim::scenario::kDigestMismatchProperty && !command.empty()) {
    lines += fmt::format("to find the first event and field that differ: {}\n", command);
  }
  return lines + fmt::format("to repeat it: {}\n", repro_command(loaded, run));
}

std::string result_lines(const LoadedScenario& loaded, const CompletedRun& run, bool json) {
  return (json ? json_object(loaded, run) : failure_lines(loaded, run) + verdict_line(run)) + '\n';
}

std::string json_object(const LoadedScenario& loaded, const CompletedRun& run) {
  std::string out;
  trace::JsonWriter json{out};
  json.begin_object()
      .member("seed", run.result.seed)
      .member("verdict", verdict_of(run))
      .member("property", property_of(run))
      .member("sentence", failure_message_of(run))
      .member("excuse", run.result.convergence_skip_reason)
      .member("missed", run.result.unreached_deviation)
      .member("undecided", run.result.search_hit_limit)
      .member("events", run.result.events)
      .member("virtual_ns", run.result.end.value)
      .member("wall_ns", run.wall_ns)
      .member("digest", sim::digest_text(run.result.digest))
      .member("build", build_id())
      .member("scenario", loaded.name)
      .member("scenario_hash", fmt::format("{:016x}", loaded.scenario.hash))
      .member("mode", loaded.scenario.swarm ? name_of(loaded.scenario.mode) : "scenario")
      .member("failure_file", run.failure_file)
      .member("page", run.page)
      .member("repro", repro_command(loaded, run));
  // Depends on the kind of node: the released format has these keys only for a user's nodes.
  if (!loaded.target.provides(RequiredTarget::built_in_raft)) {
    json.member("notes", violation_notes(loaded, run)).member("waived", run.result.waived);
  }
  write_coverage_hits(loaded.target, run.result.reached, json);
  write_faults(loaded, run, json);
  write_evidence(run.result.evidence, json);
  if (const Assessment assessment = assess(run.result.evidence);
      exit_code_for(run) == Exit::pass && assessment != Assessment{}) {
    write_assessment(assessment, json);
  }
  json.key("properties").begin_object();
  const sim::Outcomes outcomes = outcomes_of(loaded, run);
  for (std::size_t at = 0; at < outcomes.size(); ++at) {
    json.member(sim::kCoverageTrackedProperties[at]->name, outcomes[at]);
  }
  json.end_object();
  json.end_object();
  return out;
}

sim::trace_file::Identity identity_of(const LoadedScenario& loaded, u64 seed) {
  const std::string text = loaded.scenario.swarm ? reproducible_text(loaded, seed) : loaded.text;
  return sim::trace_file::Identity{.build = program_id(loaded.target),
                                   .scenario = loaded.name,
                                   .scenario_text = text,
                                   .scenario_hash = sim::scenario::hash_of_text(text),
                                   .seed = seed};
}

sim::trace_file::TraceFooter trace_footer_of(const CompletedRun& run) {
  return sim::trace_file::TraceFooter{.verdict = std::string{verdict_of(run)},
                                      .property = property_of(run),
                                      .sentence = failure_message_of(run),
                                      .events = run.result.events,
                                      .digest = sim::digest_text(run.result.digest)};
}

void log_if_failed(const LoadedScenario& loaded, const CompletedRun& run) {
  if (exit_code_for(run) == Exit::pass) return;
  log_failure(
      {fmt::format("seed {}", run.result.seed), property_of(run), failure_lines(loaded, run)});
}

Exit report_single_run(const LoadedScenario& loaded, const CompletedRun& run, bool json,
                       Output& out) {
  out.flush();
  log_if_failed(loaded, run);
  const bool passed = exit_code_for(run) == Exit::pass;
  const Exit exit = passed ? report_assessment(assess(run.result.evidence)) : exit_code_for(run);
  Summary evidence_line;
  add_evidence(run.result.evidence, evidence_line.words(" tested:"));
  const std::string verdict = verdict_line(run);
  log_summary(evidence_line.line(false) + '\n' + verdict);
  if (!json && run.crash.empty()) out.line(evidence_line.line(false));
  if (!json && !run.result.unreached_deviation.empty()) {
    out.line("the run did not reach the situation under test: " + run.result.unreached_deviation);
  }
  out.line(json ? json_object(loaded, run) : failure_lines(loaded, run) + verdict);
  return out.finish(exit);
}

}  // namespace snowflk::host
