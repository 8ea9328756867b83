// Keeps the files of a node that a majority has outvoted, because the majority may be wrong.
#pragma once

#include <string>

#include "real/disk/directory.hpp"

namespace snowflk::real {

/// The path of the copy: a subdirectory of the data directory.
std::string diverged_copy_path(const Directory& directory);

/// Replaces the copy with the directory's current files, in the form of a backup. Fails if the disk
/// would then lack the space for a rebuild. REQUIRES: the node has no disk operation in flight.
Result<void> keep_diverged_copy(const Directory& directory);

}  // namespace snowflk::real
