// Runs a hunt (coverage-guided search) or a corpus minimization on the search driver.
#pragma once

#include <string>

#include "sim/host/hunt/corpus_files.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/search/hunt/hunt.hpp"

namespace snowflk::host {

/// Searches until the driver stops or a limit in `options` is reached. Saves the scenario of each
/// new failure at once, and the corpus periodically, so that even SIGKILL loses little.
sim::hunt::HuntStatistics run_hunt(SearchDriver& driver, const sim::hunt::HuntTarget& hunt_target,
                                   sim::hunt::HuntOptions options, CorpusWriter& corpus);

/// The base name of a failure's files, from a hash of its world and its message.
std::string failure_file_stem(const sim::hunt::FailureGroup& group);

/// Minimizes the corpus `worlds` by coverage, writes the result to `file`, and prints a summary.
Exit write_minimized_corpus(const std::string& file, const sim::hunt::HuntTarget& hunt_target,
                            const Corpus& worlds, u32 jobs);

Exit exit_code_for_violation(const sim::Violation& violation);

/// Returns the exit code of the hunt.
Exit report_hunt(const Target& target, const sim::hunt::HuntTarget& hunt_target,
                 SearchDriver& driver, const sim::hunt::HuntStatistics& hunt_stats,
                 bool should_shrink);

}  // namespace snowflk::host
