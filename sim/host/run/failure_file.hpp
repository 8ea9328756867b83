// What a run that failed leaves behind: its trace, as a file that `sim replay` reads.
#pragma once

#include <filesystem>
#include <string>

#include "sim/host/run/run_report.hpp"

namespace snowflk::host {

/// How the names of a run's files begin: "snowflk-fig8-seed1". If the scenario's file has such a
/// name with this seed already, that name is kept.
std::string file_name_of(const Loaded& loaded, u64 seed);

/// Runs the seed of `run`, which failed, once more in a process of its own and writes its trace to
/// `path`, which appears there whole. A run that ends in an assertion leaves every event before it.
///
/// Writes an HTML report of the run beside it (write_html_report).
///
/// Sets the names of both in `run`, and the digest of this second run if it differs. Returns false
/// if there is no file: it could not be written, which is printed, only one of the two runs ended
/// in an assertion, or a signal left no time.
bool write_failure_trace(const Loaded& loaded, const std::string& path, Finished& run);
/// Runs `seed` in a process of its own and writes an HTML report of it to `path`, which appears
/// there whole. `run`: how the run ended. Returns false if there is no report; why is printed.
bool write_html_report(const Loaded& loaded, u64 seed, const std::string& path,
                       const Finished& run);
/// Creates `directory` if needed, and returns the path of `name` in it.
std::filesystem::path path_in(const std::string& directory, const std::string& name);

}  // namespace snowflk::host
