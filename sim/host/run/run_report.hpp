// The result of a run, and how it is printed: the verdict line, the JSON object, the command that
// repeats it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/trace/json.hpp"
#include "sim/checkers/outcomes.hpp"
#include "sim/host/base/exit_codes.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/verdict.hpp"
#include "sim/report/trace_file/trace_file.hpp"
#include "sim/scenario/coverage/ledger.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::host {

struct CompletedRun {
  sim::scenario::RunResult result;
  u64 wall_ns = 0;
  bool twice = false;                            // the seed was run twice
  std::optional<sim::Violation> rerun_mismatch;  // set if the two runs differ
  std::string nondeterminism_causes_hint;        // appended to a digest mismatch message
  std::string crash;                             // the assertion or signal that ended the run
  std::optional<sim::scenario::FaultCoverageCounts> fault_coverage;  // set only with --ledger
  std::string failure_file;            // the trace of a failure, if one was written
  std::string page;                    // the path of its HTML report
  std::string repro_command_override;  // empty: use the default command
  SNOWFLK_STATE(result, wall_ns, twice, rerun_mismatch, nondeterminism_causes_hint, crash,
                fault_coverage, failure_file, page, repro_command_override);
};

/// "pass", "inconclusive", "mistake", "safety", "liveness", "linearizability", "nondeterminism" or
/// "assertion".
std::string_view verdict_of(const CompletedRun& run);
/// Exit::pass if the run has no violation, even if it is inconclusive.
Exit exit_code_for(const CompletedRun& run);
/// Whether the run has no violation, but tested too little to pass.
bool is_inconclusive(const CompletedRun& run);
/// The name of the property that does not hold; empty on a pass.
std::string property_of(const CompletedRun& run);
std::string failure_message_of(const CompletedRun& run);
/// The lines that follow that message.
std::string violation_notes(const LoadedScenario& loaded, const CompletedRun& run);
/// Equal for failures of one kind: the same property and rule, or the same assertion.
std::string signature_of(const CompletedRun& run);
/// Whether the run failed because user code hung.
bool is_hung_run(const CompletedRun& run);
sim::Outcomes outcomes_of(const LoadedScenario& loaded, const CompletedRun& run);

/// Quotes `word` for the shell if necessary.
std::string shell_quote(std::string_view word);
/// "snowflk sim run FILE", with --node if a program is under test. `words` are quoted already.
std::string sim_command_line(const Target& target, std::string_view words);
/// The command that repeats a run: "snowflk sim run FILE --seed 7".
std::string repro_command(const LoadedScenario& loaded, u64 seed);
/// The reproduction command of a failed run. Adds --twice 100% for nondeterminism.
std::string repro_command(const LoadedScenario& loaded, const CompletedRun& run);
/// The line that says how to shrink the failure in `file`. Empty if a scenario's expectation
/// failed.
std::string shrink_hint_line(const Target& target, std::string_view property,
                             std::string_view file);
/// "verdict=pass seed=7 events=61234 virtual_s=60.0 digest=..."
std::string verdict_line(const CompletedRun& run);
/// The random faults of a run: "faults seed=7: nodes=5 loss=1.20% ...; injected: loss=12 ...".
std::string faults_line(const LoadedScenario& loaded, const CompletedRun& run);
/// The newline-terminated lines that describe a failure, printed before the verdict line.
std::string failure_lines(const LoadedScenario& loaded, const CompletedRun& run);
/// failure_lines() and the verdict line, or the JSON object, with a final line break.
std::string result_lines(const LoadedScenario& loaded, const CompletedRun& run, bool json);
std::string json_object(const LoadedScenario& loaded, const CompletedRun& run);

sim::trace_file::Identity identity_of(const LoadedScenario& loaded, u64 seed);
sim::trace_file::TraceFooter trace_footer_of(const CompletedRun& run);

/// Reports how often a user's store hit each of its coverage points, including those never hit.
void write_coverage_hits(const Target& target, const sim::StateCounts& reached,
                         trace::JsonWriter& json);
std::string coverage_hit_lines(const Target& target, const sim::StateCounts& reached);

/// Adds the run to the command's log if it has failed.
void log_if_failed(const LoadedScenario& loaded, const CompletedRun& run);
/// Finishes a single-run command: prints what was tested and the verdict, and returns the exit
/// code.
Exit report_single_run(const LoadedScenario& loaded, const CompletedRun& run, bool json,
                       Output& out);

}  // namespace snowflk::host
