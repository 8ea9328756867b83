// Divides the file descriptor limit among a server's components, so that none can starve another.
#pragma once

#include "core/base/types.hpp"
#include "real/config/config.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// Descriptor budgets, in addition to those for client connections.
struct DescriptorBudget {
  u64 files = 0;        // for files in the data directory
  u64 non_members = 0;  // for peer port connections from non-members
};

/// Raises the open file limit as needed. If the hard limit is too low, shrinks the budgets, and
/// fails if even the minimum does not fit.
Result<DescriptorBudget> reserve_descriptors(const Config& config);

/// For a server embedded in an application: takes a small fraction of the current limit without
/// raising it.
DescriptorBudget embedded_descriptor_budget(Config& config);

}  // namespace snowflk::real
