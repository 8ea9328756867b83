// Which version each simulated node runs, and what that means for its frames.
//
// A version is how many minors of the wire format a node is ahead of `base`, the minor of its world
// (NodeTimes::minor). The core can play an earlier minor, which lacks all that came later:
// commands, frames, ids of directories (node::Options::version). A minor after this build's is this
// build with a higher number. Each version above 0 also adds two kinds of frames that no earlier
// one knows, and ignores them itself.
#pragma once

#include <vector>

#include "core/trace/codec.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::sim {

/// How far from ours a node of a world may be, either way.
inline constexpr i64 kVersionsAway = 2;
static_assert(wire::kFrameMinor >= kVersionsAway, "there is no minor below 0");

inline constexpr std::size_t kMinorOffset = 6;  // in a frame

/// "Two versions that differ by one can talk."
constexpr bool understand(i64 one, i64 other) { return one - other <= 1 && other - one <= 1; }

/// The minor of the wire format that a node of `version` speaks.
constexpr u16 minor_of(u32 base, i64 version) { return static_cast<u16>(i64{base} + version); }

/// Whether a node of this minor stores the ids of directories, repairs damage and keeps a reserve.
constexpr bool has_ids(u16 minor) { return minor >= wire::kSinceOf<wire::Introduction>; }

/// The version of the frame's sender. 0 if there is no header.
inline i64 version_of_sender(u32 base, Bytes frame) {
  if (frame.size() < wire::kFrameHeaderBytes) return 0;
  return i64{trace::loaded<u16>(frame.data() + kMinorOffset)} - i64{base};
}

/// The version that has added the kind of this frame; -kVersionsAway: all versions know it, or none
/// does. Only the kind in the header is read.
i64 version_of_kind(u32 base, Bytes frame);

/// Appends a valid frame of one of the two kinds that `version` added: of the first if `number` is
/// odd, else of the second. It has the minor of `sender`. REQUIRES: 0 < version <= kVersionsAway.
void append_future_frame(wire::Sender sender, i64 version, u64 number, std::vector<std::byte>& out);

/// A node of a newer version sends such a frame before its first frame and before each eleventh
/// after that: a prime, so that all peers get some.
inline constexpr u64 kFramesPerFutureFrame = 11;

}  // namespace snowflk::sim
