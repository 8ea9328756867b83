// Converts a recording to a scenario file. The file uses relative waits instead of absolute times,
// and selects messages by queue position instead of content hash.
#pragma once

#include <string>
#include <string_view>

#include "sim/search/trial.hpp"

namespace snowflk::sim::search {

/// Converts absolute times to waits, and selects each message as the oldest, newest or Nth of its
/// type on its link. This costs one run. If the search is stopped, the result may no longer fail.
Recording as_written(const Recording& recording, Effort& effort);

/// Rounds the waits up to the coarsest unit that still reproduces `failure`.
Recording with_round_waits(const Recording& recording, const Failure& failure, Effort& effort);

/// Annotates each step that elects a leader, unless the script is too long.
Recording with_leaders_named(const Recording& recording, Effort& effort);

/// Returns the text of the scenario file. Its description gives the failure and `origin`, such as
/// "seed 7 of FILE".
std::string file_of(const Recording& recording, const Failure& failure, std::string_view origin);

}  // namespace snowflk::sim::search
