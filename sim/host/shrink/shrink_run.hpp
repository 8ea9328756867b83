// Turns a failed run into the smallest scenario that fails in the same way, and into its HTML
// report.
#pragma once

#include <expected>
#include <string>

#include "sim/host/run/load_scenario.hpp"
#include "sim/host/shrink/shrunk_file.hpp"

namespace snowflk::host {

/// "snowflk-swarm-seed4.min.json"
std::string shrunk_file_name(const LoadedRun& run);

/// Shrinks the failed run and writes the result to `file`. Returns true if no further step can be
/// removed.
std::expected<bool, FileError> shrink_to_file(ShrunkFile& file, const LoadedRun& failed_run,
                                              const sim::search::Failure& failure, u64 runs_max,
                                              sim::search::SearchContext& context);

/// Writes an HTML report that compares the shrunk scenario, with its necessary steps marked, to the
/// original run. If shrinking was interrupted, the report shows only the smallest run so far.
bool write_shrunk_report(const std::string& path, const LoadedRun& original, const ShrunkFile& file,
                         const sim::search::Failure& failure, bool minimal,
                         sim::search::SearchContext& context);

}  // namespace snowflk::host
