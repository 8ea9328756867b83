// A parallel-for for sim/search, which starts no threads itself. A failed assertion aborts only its
// piece of work, not the process.
#pragma once

#include "sim/search/exhaustive/search.hpp"

namespace snowflk::host {

/// Each call of the result runs `jobs` threads and waits for them.
sim::exhaustive::Workers worker_threads(u32 jobs);

}  // namespace snowflk::host
