// An idle node keeps no requests, and no files or bytes that it does not need.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

/// No member keeps a request or a stray file.
void keeps_nothing(QuiescentProbe& probe);
/// The directory has what its manifest lists, and its size is bounded by that of the live data.
void stays_small(QuiescentProbe& probe, NodeId id);
/// Deletes keys. Then all directories must be small again.
void gives_space_back(QuiescentProbe& probe);

}  // namespace snowflk::sim
