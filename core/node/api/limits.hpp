// All bounds of a node, and the relations that must hold between them.
#pragma once

#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/machine/limits.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::limits {

/// Requests that wait for a leader, for a stream to it, or for room in the log.
inline constexpr std::size_t kParkedRequestsMax = 4096;
/// A command buffer up to this size is reused for the next command that is forwarded or parked.
inline constexpr std::size_t kKeptCommandBytesMax = 16U << 10;
/// Requests that wait for an index, for apply or for a value from disk.
inline constexpr std::size_t kPendingReadsMax = 16384;
/// Uncommitted bytes in the leader's log. At this bound it takes no more proposals.
inline constexpr u64 kUncommittedBytesMax = 64ULL << 20;
/// Bytes of computed values that are not durable yet. At this bound the log takes no more entries.
inline constexpr u64 kPendingDerivedBytesMax = 64ULL << 20;
/// The largest values that Options may have for the work of one step.
inline constexpr u32 kAppliesPerStepMax = 1024;
inline constexpr u64 kReplyBytesPerStepMax = 1ULL << 20;
/// Entries whose payloads are read from the disk before it is their turn.
inline constexpr u32 kApplyReadAheadMax = 64;
/// If this many entries wait to be applied, this many are read ahead, adjacent ones in one read.
inline constexpr u32 kManyEntries = 1024;
inline constexpr u32 kReadAtOnceMax = 256U << 10;
/// Reading ahead stops at this many bytes.
inline constexpr u64 kApplyReadAheadBytesMax = 8ULL << 20;
/// Appends to one peer that wait for payloads from the disk. More are dropped; Raft sends them
/// again.
inline constexpr std::size_t kPendingSendsMax = 2;

// A peer can send every command that a client may ask for, and every node can store what it sends.
static_assert(machine::kCommandBytesMax <= wire::kEntryBytesMax);
static_assert(wire::kEntryBytesMax <= bitcask::kBatchBytesMax);

/// For this many maximum election timeouts, a node expects that a peer may ask for a repair.
inline constexpr i64 kRepairWaitTimeouts = 4;

}  // namespace snowflk::limits
