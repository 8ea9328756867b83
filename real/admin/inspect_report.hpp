// What `snowflk inspect` prints: each batch, file and record, its class, and the rule that decided
// it.
#pragma once

#include <string>

#include "core/bitcask/recovery/recovery.hpp"
#include "real/admin/snapshot_report.hpp"

namespace snowflk::real {

// `recovery` has finished, successfully or not. `classes` covers everything that it has read.
std::string inspect_as_json(bitcask::Recovery& recovery, const bitcask::LogJudgement& classes,
                            const SnapshotReport& snapshot = {});
/// Returns several lines, without a trailing newline.
std::string inspect_as_text(bitcask::Recovery& recovery, const bitcask::LogJudgement& classes,
                            const SnapshotReport& snapshot = {});

}  // namespace snowflk::real
