// The decision table that distinguishes torn writes from corruption ("rotten"). Both recovery and
// `snowflk inspect` use it.
//
// A segment is divided into regions, each a batch or a gap with no readable batch. Three inputs
// select exactly one row for a region: the state of its header and trailer, the state of its body,
// and whether the rest of the log proves that it was durable ("witnessed").
#pragma once

#include <span>
#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::bitcask {

/// What the rest of the log proves about the durability of a region.
enum class DurabilityProof : u8 {
  dead,         // discarded by an earlier recovery, or located after a torn batch
  witnessed,    // proven durable, for example by a later batch
  unwitnessed,  // not proven durable; its sync may never have completed
};
enum class BatchHeaderState : u8 {
  both,     // header and trailer are intact
  one,      // only one of header and trailer is intact
  blank,    // neither is intact; the header sector is all zero
  garbage,  // neither is intact; the header sector is not all zero
};
enum class RegionBody : u8 {
  intact,
  unwritten,  // every bad sector is all zero
  rotten,     // corrupt: a bad sector is not all zero, or the tables are inconsistent
  empty,      // no header, and only zeros up to the next batch or the end of the file
  unknown,    // no header, and some nonzero bytes
};
enum class Verdict : u8 {
  ok,      // part of the log
  end,     // nothing was ever written here
  torn,    // interrupted before it was durable; discarded
  rotten,  // corrupt: it was durable, or no crash explains the damage; never discarded
  dead,    // not part of the log, regardless of its contents
};

SNOWFLK_NAMES(DurabilityProof, dead, witnessed, unwitnessed);
SNOWFLK_NAMES(BatchHeaderState, both, one, blank, garbage);
SNOWFLK_NAMES(RegionBody, intact, unwritten, rotten, empty, unknown);
SNOWFLK_NAMES(Verdict, ok, end, torn, rotten, dead);

struct Classification {
  Verdict verdict = Verdict::rotten;
  std::string_view rule;  // name of the matching table row
};

/// Whether a scan can produce this combination. `empty` and `unknown` apply only to regions without
/// an intact header or trailer, and a region that starts with garbage is not empty.
[[nodiscard]] constexpr bool is_valid_combination(BatchHeaderState head, RegionBody body) {
  const bool lacks_header = head == BatchHeaderState::blank || head == BatchHeaderState::garbage;
  if (lacks_header) {
    return body == RegionBody::unknown ||
           (body == RegionBody::empty && head == BatchHeaderState::blank);
  }
  return body != RegionBody::empty && body != RegionBody::unknown;
}

/// REQUIRES: is_valid_combination(head, body).
Classification classify(DurabilityProof durability, BatchHeaderState head, RegionBody body);

namespace rules {
/// A batch that is proven durable is missing.
inline constexpr std::string_view kDurableBatchLost = "witnessed-but-lost";
// Names of the other kinds of corruption, which concern the log as a whole.
inline constexpr std::string_view kSegmentMissing = "listed-segment-missing";
inline constexpr std::string_view kSegmentSizeMismatch = "segment-has-another-size";
inline constexpr std::string_view kSegmentHeaderLost = "segment-header-lost";
inline constexpr std::string_view kUnlistedSegmentHasData = "unlisted-segment-holds-bytes";
inline constexpr std::string_view kManifestLost = "manifest-lost";
inline constexpr std::string_view kDataDropped = "dropped-for-room";  // data_discarder.hpp
inline constexpr std::string_view kBatchOutOfSequence = "batch-out-of-sequence";
inline constexpr std::string_view kHashChainBroken = "chain-broken";
inline constexpr std::string_view kRetainedBatchMissing = "kept-batch-missing";
inline constexpr std::string_view kLogGap = "gap-in-the-log";
inline constexpr std::string_view kCommittedEntryMissing = "committed-entry-missing";
inline constexpr std::string_view kConflictingVotes = "two-votes-in-a-term";
inline constexpr std::string_view kReadBackMismatch = "read-back-differs";
/// The files are intact, but the state has diverged from the other members'
/// (core/node/audit/comparison.hpp).
inline constexpr std::string_view kStateDiffers = "state-differs";
}  // namespace rules

}  // namespace snowflk::bitcask
