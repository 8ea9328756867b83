// Shares the descriptors of a server among its parts, so that none can take those of another.
#pragma once

#include "core/base/types.hpp"
#include "real/config/config.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// How many descriptors a part may have, besides those of the clients.
struct DescriptorShares {
  u64 files = 0;      // of the directory
  u64 strangers = 0;  // see Limits::strangers_max
};

/// Raises the limit of open files as far as needed. If it cannot be raised so far, the shares are
/// smaller.
Result<DescriptorShares> reserve_descriptors(const Limits& limits);

}  // namespace snowflk::real
