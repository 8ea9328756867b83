// Applies the whole log of a data directory, and takes a snapshot of the result.
//
// It runs a real node as the only voter, which also activates the newest protocol version. The
// node's clocks stand still, so the resulting state depends on the directory alone.
#pragma once

#include "core/machine/machine.hpp"
#include "real/admin/data_directory.hpp"
#include "real/disk/file_table.hpp"

namespace snowflk::real {

/// Returns the term in which the node led. Files that the final manifest does not list may remain.
/// REQUIRES: `files` belongs to `directory`, whose only member is `identity`.
AdminResult<Term> replay_log(const Directory& directory, FileTable& files,
                             bitcask::Identity identity, const machine::Type& type);

}  // namespace snowflk::real
