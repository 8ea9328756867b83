// The table that tells a torn write from rot. Recovery and `snowflk inspect` both use it.
//
// A piece of a segment is a batch, or a hole where one should be. Three things choose exactly one
// row for it: its head units, its body, and its standing.
#pragma once

#include <span>
#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::bitcask {

/// What the rest of the log proves about a piece.
enum class Standing : u8 {
  dead,         // beyond what a later incarnation kept, or after a batch that is dropped
  witnessed,    // a later batch, or a later incarnation, says that it was durable
  unwitnessed,  // nothing says so: perhaps its sync never ended
};
enum class HeadState : u8 {
  both,     // header and trailer are good
  one,      // only one of them is good
  blank,    // neither is good; the header's place is all zero
  garbage,  // neither is good; the header's place holds other bytes
};
enum class PieceBody : u8 {
  intact,
  unwritten,  // every unit that is wrong is still zero
  rotten,     // some unit is neither what was written nor zero, or the tables contradict themselves
  empty,      // no head, and only zeros up to the next batch or the end
  unknown,    // no head, and some bytes that are not zero
};
enum class Verdict : u8 {
  ok,      // part of the log
  end,     // nothing was ever written here
  torn,    // cut off before it was durable: dropped
  rotten,  // durable data is damaged, or no crash explains the damage: never dropped
  dead,    // no part of the log, whatever it holds
};

SNOWFLK_NAMES(Standing, dead, witnessed, unwitnessed);
SNOWFLK_NAMES(HeadState, both, one, blank, garbage);
SNOWFLK_NAMES(PieceBody, intact, unwritten, rotten, empty, unknown);
SNOWFLK_NAMES(Verdict, ok, end, torn, rotten, dead);

struct Classification {
  Verdict verdict = Verdict::rotten;
  std::string_view rule;  // the row's name
};

/// Whether a piece can have this head and this body. `empty` and `unknown` are for pieces without a
/// good head unit, and a piece that begins with garbage is not empty.
[[nodiscard]] constexpr bool can_be(HeadState head, PieceBody body) {
  const bool headless = head == HeadState::blank || head == HeadState::garbage;
  if (headless) {
    return body == PieceBody::unknown || (body == PieceBody::empty && head == HeadState::blank);
  }
  return body != PieceBody::empty && body != PieceBody::unknown;
}

/// REQUIRES: can_be(head, body).
Classification classify(Standing standing, HeadState head, PieceBody body);

namespace rules {
/// For one piece: a batch is missing, although the log proves that it was durable.
inline constexpr std::string_view kWitnessedLost = "witnessed-but-lost";
// For the log as a whole: the names of its other kinds of damage.
inline constexpr std::string_view kSegmentMissing = "listed-segment-missing";
inline constexpr std::string_view kSegmentSize = "segment-has-another-size";
inline constexpr std::string_view kSegmentHeader = "segment-header-lost";
inline constexpr std::string_view kUnlisted = "unlisted-segment-holds-bytes";
inline constexpr std::string_view kManifest = "manifest-lost";
inline constexpr std::string_view kDropped = "dropped-for-room";  // data_drop.hpp
inline constexpr std::string_view kSequence = "batch-out-of-sequence";
inline constexpr std::string_view kChain = "chain-broken";
inline constexpr std::string_view kKeptMissing = "kept-batch-missing";
inline constexpr std::string_view kGap = "gap-in-the-log";
inline constexpr std::string_view kCommitFloor = "committed-entry-missing";
inline constexpr std::string_view kTwoVotes = "two-votes-in-a-term";
inline constexpr std::string_view kReadBack = "read-back-differs";
/// No file shows this damage: the other members have another state
/// (core/node/audit/comparison.hpp).
inline constexpr std::string_view kStateDiffers = "state-differs";
}  // namespace rules

}  // namespace snowflk::bitcask
