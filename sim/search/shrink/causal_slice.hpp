// A shrinker pass that finds many needless steps with one run, by following causes back from the
// failure. Delta debugging needs a run for each of them, because they lie between needed steps.
#pragma once

#include "sim/search/shrink/shrink_state.hpp"

namespace snowflk::sim::search {

/// Removes the steps outside the failure's causal past, and idle steps such as heartbeats. Nodes
/// have hidden state, so each cut is kept only if the failure still reproduces.
void slice_by_causes(ShrinkState& best);

}  // namespace snowflk::sim::search
