// Updates LOG_END when an embedded store closes. The node is not stepped for that: after a fork(),
// another process may have advanced the log and this file.
#pragma once

#include <optional>

#include "core/bitcask/format/log_end.hpp"
#include "real/disk/file_table.hpp"

namespace snowflk::real {

/// Makes `record` durable, unless the file already names a later batch of the same incarnation. The
/// caller holds the directory's lock. REQUIRES: the batch is durable.
std::optional<Failure> record_log_end(FileTable& files, const bitcask::LogEndRecord& record);

}  // namespace snowflk::real
