// Converts a recording to a scenario file. The file uses relative waits instead of absolute times,
// and selects messages by queue position instead of content hash.
#pragma once

#include <string>
#include <string_view>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// Converts absolute times to waits, and selects each message as the oldest, newest or Nth of its
/// type on its link. This costs one run. If the search is stopped, the result may no longer fail.
RecordedRun to_scenario_file_steps(const RecordedRun& recording, SearchContext& context);

/// Rounds the waits up to the coarsest unit that still reproduces `failure`.
RecordedRun with_rounded_waits(const RecordedRun& recording, const Failure& failure,
                               SearchContext& context);

/// Annotates each step that elects a leader, unless the script is too long.
RecordedRun with_election_notes(const RecordedRun& recording, SearchContext& context);

/// Returns the text of the scenario file. Its description gives the failure and `origin`, such as
/// "seed 7 of FILE".
std::string shrunk_scenario_text(const RecordedRun& recording, const Failure& failure,
                                 std::string_view origin);

}  // namespace snowflk::sim::search
