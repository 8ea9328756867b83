// `snowflk sim check -w`: checks a recorded history of one of Maelstrom's workloads.
#pragma once

#include "sim/host/base/output.hpp"
#include "sim/systems/maelstrom/test_options.hpp"

namespace snowflk::host::cli {

/// Prints the verdict. REQUIRES: `test` has a workload, for which `history` was read.
Exit check_workload(const sim::History& history, sim::maelstrom::TestOptions test, bool json);

}  // namespace snowflk::host::cli
