// The constants of a node, and the relations between the limits of its formats. Its bounds are in
// core/base/bounds.hpp.
#pragma once

#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/machine/limits.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::limits {

// A peer can send every command that a client may ask for, and every node can store what it sends.
static_assert(machine::kCommandBytesMax <= wire::kEntryBytesMax);
static_assert(wire::kEntryBytesMax <= bitcask::kBatchBytesMax);

/// For this many maximum election timeouts, a node expects that a peer may ask for a repair.
inline constexpr i64 kRepairWaitTimeouts = 4;

}  // namespace snowflk::limits
