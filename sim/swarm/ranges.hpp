// The range of each option of a world. The swarm and the hunt draw options anew from these, so any
// option can meet any other.
//
// A new switch, share, bound or class of faults has a range by its kind. Any other option needs a
// row in ranges.cpp, and a test fails until it has one.
#pragma once

#include <string_view>

#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {

/// Draws this share of the options anew. The result needs fit_to_model().
void redraw_options(u64 seed, Ratio share, WorldOptions& options);
/// Likewise, but they get the values of `other`.
void borrow_options(u64 seed, Ratio share, const WorldOptions& other, WorldOptions& options);

}  // namespace snowflk::sim::swarm
