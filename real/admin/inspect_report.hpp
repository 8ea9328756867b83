// What `snowflk inspect` prints: each batch, file and record, its class, and the rule that decided
// it.
#pragma once

#include <string>

#include "core/bitcask/recovery/recovery.hpp"
#include "real/admin/snapshot_report.hpp"

namespace snowflk::real {

// `recovery` has ended, with or without success. `judgement` is of everything that it had read.
std::string inspect_as_json(bitcask::Recovery& recovery, const bitcask::LogJudgement& judgement,
                            const SnapshotReport& snapshot = {});
/// Several lines; the last has no end of line.
std::string inspect_as_text(bitcask::Recovery& recovery, const bitcask::LogJudgement& judgement,
                            const SnapshotReport& snapshot = {});

}  // namespace snowflk::real
