// Log indexes are divided into epochs. A restored cluster starts in a later epoch than any that its
// source has reached, so that it repeats no index, nor any token that is derived from one.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::machine {

/// apply() ignores epochs before this protocol version, which a restore activates.
inline constexpr u16 kEpochsMinVersion = 7;
inline constexpr u64 kEpochIndexBits = 40;
/// Indexes stay below 2^52 and WATCH tokens below 2^53, because some clients store them in doubles.
inline constexpr u64 kEpochCount = u64{1} << (52 - kEpochIndexBits);

constexpr u64 epoch_of(LogIndex index) { return index.value >> kEpochIndexBits; }
constexpr LogIndex first_index_of_epoch(u64 epoch) { return {epoch << kEpochIndexBits}; }

}  // namespace snowflk::machine
