// Decides whether a data directory holds every write that its cluster has acknowledged.
#pragma once

#include "real/admin/copy_source.hpp"

namespace snowflk::real {

/// Whether no other node can have acknowledged a write, as for a single node or an embedded store.
bool is_only_member(const CopySource& source);

/// Waits until the node that runs on the directory `path` has every write acknowledged before the
/// call, and returns an index that covers them. Fails if no node runs, or none confirms in time.
AdminResult<LogIndex> wait_until_current(const std::string& path);

}  // namespace snowflk::real
