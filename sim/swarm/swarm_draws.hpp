// How the swarm draws a strength, evenly over octaves, and whether a class of faults is on.
//
// Frozen since the first generator version: a change would change what old seeds draw.
#pragma once

#include <algorithm>
#include <optional>
#include <span>

#include "sim/base/random.hpp"
#include "sim/swarm/swarm.hpp"

namespace snowflk::sim {

/// A number in [low, high], its octave drawn first. REQUIRES: 0 < low <= high.
inline u64 octaves(Prng& prng, u64 low, u64 high) {
  u64 octave_count = 1;
  while (low << octave_count <= high) octave_count += 1;
  const u64 floor = low << prng.below(octave_count);
  const u64 ceiling = std::min(high, floor * 2 - 1);
  return floor + prng.below(ceiling - floor + 1);
}

inline Duration octaves(Prng& prng, Duration low, Duration high) {
  const u64 drawn = octaves(prng, static_cast<u64>(low.value), static_cast<u64>(high.value));
  return Duration{static_cast<i64>(drawn)};
}

// A class that is off makes its draws too, so that later draws stay as they are.
inline Duration maybe_every(Prng& prng, Duration low, Duration high) {
  const bool on = prng.chance({1, 2});
  const Duration drawn = octaves(prng, low, high);
  return on ? drawn : Duration{0};
}

inline u32 maybe_ppm(Prng& prng, u32 low, u32 high) {
  const bool on = prng.chance({1, 2});
  const u32 drawn = static_cast<u32>(octaves(prng, low, high));
  return on ? drawn : 0;
}

/// The world without its faults: delays, disks' times, clients and the nodes' own times stay.
WorldOptions calmed(WorldOptions options);

/// Some worlds are of a special kind, which looks for one sort of bug and has few other faults.
/// Returns the number of that kind. A world of fewer than three nodes has no kind, because it has
/// no minority that may fail.
std::optional<std::size_t> kind_of(u64 seed, u32 nodes);
/// The options of the seed's special kind; if it has no kind, `options` unchanged.
WorldOptions draw_kind(u64 seed, const WorldOptions& options);

/// Whether generator version 9 may put a world of one of its own kinds in the place of this one.
bool may_be_of_ninth_kind(u64 seed);
/// What generator version 9 makes of the world `options` of version 8. `calm`: it has no faults.
WorldOptions draw_ninth(u64 seed, WorldOptions options, bool calm);
void damage_a_lone_node(Prng prng, WorldOptions& options);

/// A kind of version 9: the disks of some members stay small or slow.
void weaken_members(Prng prng, WorldOptions& options);

/// A kind of generator version 9: a type's state has a small bound, and travels in pieces.
void bound_state(Prng prng, WorldOptions& options);

/// Sets the options that must come together to show one sort of bug.
using Focus = void (*)(Prng prng, WorldOptions& options);
/// Those that generator versions 8 and 9 have added.
std::span<const Focus> eighth_focuses();
std::span<const Focus> ninth_focuses();

/// What generator version 10 makes of the world `options` of version 8 before it has a kind.
WorldOptions draw_tenth(u64 seed, WorldOptions options, bool calm);

/// What generator version 11 makes of the world `options` of version 10.
WorldOptions draw_eleventh(u64 seed, WorldOptions options);

/// What generator version 12 makes of the world `options` of version 11.
WorldOptions draw_twelfth(u64 seed, WorldOptions options);
/// The model does not know the keys in doubt of a single voter with damage (core/kv/damage.hpp). So
/// such a world has no commands that lead to them.
void avoid_keys_in_doubt(WorldOptions& options);

/// Few and mild faults in a small world that is soon over.
WorldOptions draw_lite(u64 seed, u32 generator);

WorldOptions draw_protocol(u64 seed);

}  // namespace snowflk::sim
