// Turns a failed run into the smallest scenario that fails in the same way, and into its page.
#pragma once

#include <expected>
#include <string>

#include "sim/host/run/failed_run.hpp"
#include "sim/host/shrink/shrunk_file.hpp"

namespace snowflk::tools {

/// "snowflk-swarm-seed4.min.json"
std::string shrunk_file_name(const FailedRun& run);

/// Shrinks the run as far as it can, and writes the result to `file`. Returns whether it is
/// minimal.
std::expected<bool, FileProblem> shrink_into(ShrunkFile& file, const FailedRun& failed,
                                             const sim::search::Failure& failure, u64 runs_max,
                                             sim::search::Effort& effort);

/// Writes a page of the scenario, with its needed steps marked, and of the run it was made from.
/// After a signal the page has one run: the smallest so far.
bool leave_shrunk_page(const std::string& path, const FailedRun& original, const ShrunkFile& file,
                       const sim::search::Failure& failure, bool minimal,
                       sim::search::Effort& effort);

}  // namespace snowflk::tools
