// Writes the trace and the HTML report of a failed run.
#pragma once

#include <filesystem>
#include <string>

#include "sim/host/run/run_report.hpp"

namespace snowflk::host {

/// The base name of a run's files: "snowflk-fig8-seed1". A scenario file that is already named this
/// way keeps its base name.
std::string file_name_of(const LoadedScenario& loaded, u64 seed);

/// Reruns the failed `run` in a child process, and atomically writes its trace to `path` and an
/// HTML report beside it. After an assertion failure, the trace has all preceding events.
///
/// Stores both paths in `run`, and records nondeterminism if the rerun's digest differs. Returns
/// false if no trace was written: after an I/O error (which is printed), if only one of the two
/// runs crashed, or if the shutdown grace period expired.
bool write_failure_trace(const LoadedScenario& loaded, const std::string& path, CompletedRun& run);
/// Reruns `seed` in a child process, and atomically writes its HTML report to `path`. `run`
/// supplies the verdict. Returns false if no report was written.
bool write_html_report(const LoadedScenario& loaded, u64 seed, const std::string& path,
                       const CompletedRun& run);
/// Creates `directory` if needed, and returns the path of `name` in it.
std::filesystem::path path_in(const std::string& directory, const std::string& name);

}  // namespace snowflk::host
