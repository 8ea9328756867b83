// The BACKUP file of a finished backup names the last index of its log. That covers the entries in
// PENDING, whose loss recovery would take for a torn write.
#pragma once

#include <string>

#include "real/admin/data_directory.hpp"
#include "real/disk/directory.hpp"

namespace snowflk::real {

Result<void> record_backup_end(const Directory& backup, LogIndex last_index);

/// Fails if `path` is a backup whose log was longer than `last_index` when it was taken.
AdminResult<void> check_backup_end(const std::string& path, LogIndex last_index);

}  // namespace snowflk::real
