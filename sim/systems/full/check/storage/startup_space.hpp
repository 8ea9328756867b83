// Property "space_for_startup": a node that lacks the disk space to start does not keep files that
// it no longer needs. Otherwise a crash on a full disk would leave it down until an operator acts.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {

/// REQUIRES: a full node.
Finding check_space_for_startup(const StepView& view, const Disk& disk);

}  // namespace snowflk::sim
