// Presents which steps a failure needs.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/search/explain.hpp"

namespace snowflk::host {

// Formats the steps of a failing schedule for `sim explain`.

/// Whether the run failed because a script step could not be executed, rather than from a bug.
bool is_script_error(const sim::search::Failure& failure);
/// How the run ends once a step or a fault class is removed: "passes", "fails alike" (the same
/// failure), "fails otherwise" (a different one) or "cannot go on" (later steps need it). These
/// strings are part of the JSON output.
std::string_view describe_removal_outcome(const sim::search::Failure& failure_after_removal,
                                          const sim::search::Failure& failure);
/// The step as JSON, without its note. Steps with conditions are copied from the file's text.
std::string step_text(const LoadedScenario& loaded, std::size_t at);
/// The beginning of a long step, which may hold a value of many kilobytes.
std::string truncate_step_text(const std::string& text);

// The HTML report of a failing script, with each step marked as needed for the failure or not.

/// Returns the HTML report of a completed run. Temporary files are created beside `path`.
std::optional<std::string> render_html_report(const LoadedScenario& loaded, CompletedRun run,
                                              const std::string& path);

/// Writes the HTML report of `run` to `path`, annotating each script step. If `original` is not
/// null, the report also includes that unshrunk run. Prints an error and returns false on failure.
bool write_explained_report(const std::string& path, LoadedRun run,
                            const sim::search::Failure& failure,
                            const sim::search::Explanation& explanation, const LoadedRun* original);

}  // namespace snowflk::host
