// Threads for sim/search, which has none of its own. A search is done in pieces; an assertion that
// fails in a piece ends that piece, not the process.
#pragma once

#include "sim/search/exhaustive/search.hpp"

namespace snowflk::host {

/// Each call of the result runs `jobs` threads and waits for them.
sim::exhaustive::Workers worker_threads(u32 jobs);

}  // namespace snowflk::host
