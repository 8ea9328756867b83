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

/// How long a node retains extra log for repair requests from peers, in maximum election timeouts.
inline constexpr i64 kRepairWaitTimeouts = 4;

}  // namespace snowflk::limits
