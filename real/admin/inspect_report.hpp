// The output of `snowflk inspect`: each batch, file and record, how recovery classifies it (intact,
// torn, corrupt and so on), and the rule that applied.
#pragma once

#include <string>

#include "core/bitcask/recovery/recovery.hpp"
#include "real/admin/snapshot_report.hpp"

namespace snowflk::real {

// REQUIRES: `recovery` has finished, successfully or not, and `log_analysis` covers all that it
// read.
std::string inspect_as_json(bitcask::Recovery& recovery, const bitcask::LogAnalysis& log_analysis,
                            const SnapshotReport& snapshot = {});
/// Returns several lines, without a trailing newline.
std::string inspect_as_text(bitcask::Recovery& recovery, const bitcask::LogAnalysis& log_analysis,
                            const SnapshotReport& snapshot = {});

}  // namespace snowflk::real
