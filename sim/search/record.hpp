// Turns a failed run into a recording that fails in the same way.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// Records the run that ended in `failure` and verifies that the recording reproduces it. Returns
/// an error message if it does not.
std::expected<RecordedRun, std::string> record_failure(const scenario::Scenario& scenario,
                                                       const WorldOptions& options,
                                                       const Failure& failure,
                                                       SearchContext& context);

/// Converts a scenario written by `sim shrink` back to a recording: relative waits become absolute
/// times, and messages are identified by content hash instead of queue position. Returns nullopt
/// for other scenarios, or if the result does not reproduce `failure`.
std::optional<RecordedRun> recording_from_shrunk_file(const scenario::Scenario& scenario,
                                                      const WorldOptions& options,
                                                      const Failure& failure,
                                                      SearchContext& context);

}  // namespace snowflk::sim::search
