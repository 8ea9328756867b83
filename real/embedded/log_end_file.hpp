// Updates LOG_END, the file that records the last durable batch, without stepping the node. The
// embedded store has no timer between calls, and after a fork() another process may have advanced
// both the log and this file.
#pragma once

#include <optional>

#include "core/bitcask/format/log_end.hpp"
#include "real/disk/file_table.hpp"

namespace snowflk::real {

enum class LogEndWriteMode : u8 {
  cached,  // unsynced, and only if the file exists; survives a process crash
  durable,
};

/// Writes `record`, unless the file already names a later batch of the same incarnation. The caller
/// holds the directory's lock. REQUIRES: the batch is durable.
std::optional<Failure> record_log_end(FileTable& files, const bitcask::LogEndRecord& record,
                                      LogEndWriteMode mode);

}  // namespace snowflk::real
