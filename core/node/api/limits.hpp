// Node constants and consistency checks between format limits. The tunable limits are in
// core/base/bounds.hpp.
#pragma once

#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/machine/limits.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::limits {

// Every valid command must fit in a replicated entry, and every entry in a log batch.
static_assert(machine::kCommandBytesMax <= wire::kEntryBytesMax);
static_assert(wire::kEntryBytesMax <= bitcask::kBatchBytesMax);

/// How long a node delays log compaction in case a corrupt peer asks for copies of old entries, as
/// a multiple of the maximum election timeout.
inline constexpr i64 kRepairWaitElectionTimeouts = 4;

}  // namespace snowflk::limits
