// The HTML report of a failing script, with each step marked as needed for the failure or not.
#pragma once

#include <optional>
#include <string>

#include "sim/host/run/loaded_run.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/search/explain.hpp"

namespace snowflk::host {

/// Returns the HTML report of a completed run. Temporary files are created beside `path`.
std::optional<std::string> render_html_report(const LoadedScenario& loaded, CompletedRun run,
                                              const std::string& path);

/// Writes the HTML report of `run` to `path`, annotating each script step. If `original` is not
/// null, the report also includes that unshrunk run. Prints an error and returns false on failure.
bool write_explained_report(const std::string& path, LoadedRun run,
                            const sim::search::Failure& failure,
                            const sim::search::Explanation& explanation, const LoadedRun* original);

}  // namespace snowflk::host
