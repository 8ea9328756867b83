// How many cores this process may use.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::tools {

/// The cores that this process may run on, or fewer if a control group limits its CPU time, as a
/// container's does. At least 1.
u32 usable_cores();

}  // namespace snowflk::tools
