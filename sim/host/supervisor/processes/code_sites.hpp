// The instructions of a program at which a breakpoint can let another thread overtake.
#pragma once

#include <map>
#include <vector>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// Only those of the executable itself, and none in Go's runtime.
struct CodeSites {
  std::vector<Address> locks;  // the compare-and-swap instructions, as in the locks of Go and Rust
  std::vector<Address> calls;
  std::map<Address, char> first_bytes;
};

/// Each executable is read once. REQUIRES: the first process that asks has no breakpoints.
const CodeSites& code_sites_of(const Thread& thread);

}  // namespace snowflk::supervisor
