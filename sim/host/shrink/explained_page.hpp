// The HTML report of a schedule in which each step says whether the failure needs it.
#pragma once

#include <optional>
#include <string>

#include "sim/host/run/failed_run.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/search/explain.hpp"

namespace snowflk::host {

/// The HTML report of a run that has ended as `run` says. `path`: the names of temporary files
/// are made from it.
std::optional<std::string> html_of_finished(const Loaded& loaded, Finished run,
                                            const std::string& path);

/// Writes the HTML report of `run` to `path`, with the steps of its script as the notes of the
/// story. `original`: the run that the schedule was made from, which the report can show too; null:
/// none. Returns false, after printing why, if there is no report.
bool write_explained_report(const std::string& path, FailedRun run,
                            const sim::search::Failure& failure,
                            const sim::search::Explanation& explanation, const FailedRun* original);

}  // namespace snowflk::host
