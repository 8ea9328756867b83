// A node at rest keeps no requests, and no files or bytes that it does not need.
#pragma once

#include "sim/systems/full/probes/rest_trial.hpp"

namespace snowflk::sim {

/// No member keeps a request or a stray file.
void keeps_nothing(RestTrial& trial);
/// The directory has what its manifest lists, and its size is bounded by that of the live data.
void stays_small(RestTrial& trial, NodeId id);
/// Deletes keys. Then all directories must be small again.
void gives_space_back(RestTrial& trial);

}  // namespace snowflk::sim
