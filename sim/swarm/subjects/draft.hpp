// A world while it is drawn.
#pragma once

#include "sim/base/octaves.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {

/// The minor of most worlds since generator 9. A later minor needs a draw of a new generator.
inline constexpr u32 kModernMinor = 5;

struct Draft {
  WorldOptions options;
  u32 generator = 0;

  // What a draw leaves for later ones.
  bool is_calm = false;  // The world has no faults.
  bool has_reliable_disks = false;
  bool has_lone_focus = false;  // The world has one focus, and no other fault.
  bool has_lost_all_faults = false;
  u32 focuses = 0;  // how many are mixed with the other faults
  u32 readers = 0;  // how many clients only read, if any do

  // What the table gives to the draw whose turn it is.
  Ratio share;
  Stream stream = Stream::swarm;
  Prng prng;

  /// True in the draw's share of the worlds.
  bool toss() { return prng.chance(share); }
  bool toss_high() { return chance_high(prng, share); }

  /// A strength in the draw's share of the worlds, and zero in the others.
  Duration maybe(Duration low, Duration high) { return maybe_every(prng, low, high, share); }
  u32 maybe(u32 low, u32 high) { return maybe_ppm(prng, low, high, share); }

  /// A stream for one draw alone. REQUIRES: no other draw of its version has this `number` > 0.
  [[nodiscard]] Prng side_stream(u64 number) const {
    return stream_of(options.seed, number, stream);
  }
};

}  // namespace snowflk::sim::swarm
