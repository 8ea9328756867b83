// A world's random number streams. Each purpose has its own, so that consuming a number for one
// purpose does not affect the others.
//
// A stream is keyed by (seed, entity, purpose). Changing a purpose's id changes every run that uses
// it.
#pragma once

#include <algorithm>
#include <bit>

#include "core/base/prng.hpp"

namespace snowflk::sim {

enum class Stream : u8 {
  schedule = 1,  // the order of events at one instant
  entropy = 2,   // the seed passed to a booting node
  clock = 3,     // offset, drift, jumps
  loss = 10,     // This stream and those up to `shuffle` exist once per link.
  duplicate = 11,
  reorder = 12,
  delay = 13,
  queue = 14,
  flip = 15,
  shuffle = 16,
  stream_delay = 17,  // per pair of peers
  client_delay = 18,  // per client
  straggler = 19,     // per link
  late_answer = 25,   // per link
  impossible = 26,    // per link
  disk_latency = 20,  // This stream and those up to `rot` exist once per node.
  disk_error = 21,
  disk_crash = 22,
  disk_writeback = 23,
  rot = 24,
  fault_time = 30,  // The three fault streams exist once per fault class.
  fault_location = 31,
  fault_length = 32,
  restart = 33,       // per node
  client_think = 40,  // These four streams exist once per client.
  client_node = 41,
  client_command = 42,
  client_value = 43,
  healing = 34,  // per run: which nodes stay faulty
  swarm = 50,    // per step of the generator
  swarm_lite = 51,
  swarm_beyond_fault_model = 52,
  swarm_protocol = 66,
  swarm_server = 67,
  swarm_maelstrom = 68,
  services = 69,             // per node
  swarm_option_ranges = 93,  // per option
  settings = 94,             // per start of a node
  hunt = 95,
  swarm_type_versions = 90,
  fault_targeter = 35,  // per run: which events trigger a targeted fault
  priorities = 60,      // per run
  crash_points = 61,    // per event
};

/// Returns the random stream for `purpose` of the node, link or client with the id `entity`.
constexpr Prng stream_of(u64 seed, u64 entity, Stream purpose) {
  return Prng{seed, entity, static_cast<u64>(purpose)};
}

inline constexpr u64 kMillion = 1'000'000;

/// Returns true with probability `ppm` / 10^6. Consumes no random number if `ppm` is 0, so disabled
/// faults cost nothing. Flattening lets the compiler divide by a constant.
[[gnu::flatten]] constexpr bool chance_ppm(Prng& prng, u32 ppm) {
  return ppm != 0 && prng.chance(Ratio{.numerator = ppm, .denominator = kMillion});
}

/// Returns a roughly exponential delay with the given mean, at most 44 times as long. It is a
/// geometric sample plus a uniform fraction, in integer arithmetic. REQUIRES: 0 <= mean.
[[gnu::flatten]] constexpr Duration geometric(Prng& prng, Duration mean) {
  SNOWFLK_ASSERT(mean.value >= 0);
  if (mean.value == 0) return Duration{0};
  const u64 coin_toss_bits = prng.next();
  const u64 fraction = prng.next() >> 48;  // in units of 1/65536
  const u64 consecutive_tails = static_cast<u64>(std::countr_zero(coin_toss_bits | (1ULL << 63)));
  const u64 units = (consecutive_tails << 16) + fraction;  // in 1/65536 of a toss; below 2^22
  constexpr u64 kUnitsPerMean = 3 * u64{32768};
  const u64 whole = static_cast<u64>(mean.value) / kUnitsPerMean * units;
  const u64 rest = static_cast<u64>(mean.value) % kUnitsPerMean * units / kUnitsPerMean;
  return Duration{static_cast<i64>(whole + rest)};
}

// Log-uniform sampling for the world generator.
//
// Do not change these functions: existing seeds would generate different worlds.

/// Returns an approximately log-uniform number in [low, high]: picks a range [x, 2x) uniformly,
/// then a number within it. REQUIRES: 0 < low <= high.
inline u64 log_uniform(Prng& prng, u64 low, u64 high) {
  u64 octave_count = 1;
  while (low << octave_count <= high) octave_count += 1;
  const u64 floor = low << prng.below(octave_count);
  const u64 ceiling = std::min(high, floor * 2 - 1);
  return floor + prng.below(ceiling - floor + 1);
}

inline Duration log_uniform(Prng& prng, Duration low, Duration high) {
  const u64 sample = log_uniform(prng, static_cast<u64>(low.value), static_cast<u64>(high.value));
  return Duration{static_cast<i64>(sample)};
}

// Returns a sample with probability `probability`, else zero. Always samples, so that later random
// numbers do not depend on the outcome.
inline Duration random_interval_or_zero(Prng& prng, Duration low, Duration high,
                                        Ratio probability = {1, 2}) {
  const bool enabled = prng.chance(probability);
  const Duration sample = log_uniform(prng, low, high);
  return enabled ? sample : Duration{0};
}

inline u32 random_ppm_or_zero(Prng& prng, u32 low, u32 high, Ratio probability = {1, 2}) {
  const bool enabled = prng.chance(probability);
  const u32 sample = static_cast<u32>(log_uniform(prng, low, high));
  return enabled ? sample : 0;
}

}  // namespace snowflk::sim
