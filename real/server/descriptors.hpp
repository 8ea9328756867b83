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
Result<DescriptorShares> reserve_descriptors(const Config& config);

/// For a server in a user's process. It takes a part of the limit as it is, and leaves most to the
/// program and to its other servers.
DescriptorShares borrow_descriptors(Config& config);

}  // namespace snowflk::real
