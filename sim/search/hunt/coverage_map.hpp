// The coverage map of a hunt. Each coverage state is an integer id that belongs to one signal.
#pragma once

#include <bit>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"

namespace snowflk::sim::hunt {

/// A node's state is abstracted to a bitset of flags.
inline constexpr u32 kStateFlagWords = 20;
inline constexpr u32 kStateFlagCount = 64 * kStateFlagWords;
using StateFlagBits = std::array<u64, kStateFlagWords>;

SNOWFLK_ENUM(Signal,
             code,  // coverage point outcomes; in an instrumented build also edges and comparisons
             cluster,  // how the roles, terms and logs of all nodes relate
             inputs,   // a step's input, command or fault trigger, paired with a state flag
             changes   // a state flag that changed, paired with another flag
);
inline constexpr std::array kCoverageSignals{Signal::code, Signal::cluster, Signal::inputs,
                                             Signal::changes};

/// The weight of a new state, by signal. New code coverage is worth far more than a new flag pair.
inline constexpr std::array<u64, kCoverageSignals.size()> kCoverageSignalWeights{100, 1, 2, 1};

/// A bitmap. `code` and `cluster` states are hashed; the other signals index it by (cause, flag).
class CoverageMap {
 public:
  static constexpr u32 kCauseIdsMax = 4096;
  static constexpr u32 kStatesPerSignal = kCauseIdsMax * kStateFlagCount;
  static Signal signal_of(u32 state) { return static_cast<Signal>(state / kStatesPerSignal); }

  /// Returns false if the state was already covered.
  bool insert(u32 state) {
    u64& word = words_[state / 64];
    const u64 bit = u64{1} << (state % 64);
    if ((word & bit) != 0) return false;
    word |= bit;
    return true;
  }
  void erase(u32 state) { words_[state / 64] &= ~(u64{1} << (state % 64)); }

  [[nodiscard]] bool has(u32 state) const { return (words_[state / 64] >> (state % 64) & 1) != 0; }
  /// Maps nearby numbers to nearby bits, for cache locality.
  static u32 state_of(Signal signal, u64 number) {
    return first_state_of(signal) + static_cast<u32>(number % (1 << 22));
  }

  // Both overloads mark states as covered, and append the newly covered ones to `new_states`.
  void add(u32 state, std::vector<u32>& new_states) {
    if (insert(state)) new_states.push_back(state);
  }
  void add(Signal signal, std::size_t cause, const StateFlagBits& flags,
           std::vector<u32>& new_states) {
    const u32 first =
        first_state_of(signal) + static_cast<u32>(cause % kCauseIdsMax) * kStateFlagCount;
    u64* const covered_words = &words_[first / 64];
    u64 new_bits = 0;
    for (u32 at = 0; at < kStateFlagWords; ++at) new_bits |= flags[at] & ~covered_words[at];
    for (u32 at = 0; new_bits != 0 && at < kStateFlagWords; ++at) {
      for (u64 bits = flags[at] & ~covered_words[at]; bits != 0; bits &= bits - 1) {
        new_states.push_back(first + 64 * at + static_cast<u32>(std::countr_zero(bits)));
      }
      covered_words[at] |= flags[at];
    }
  }

 private:
  static u32 first_state_of(Signal signal) { return static_cast<u32>(signal) * kStatesPerSignal; }

  std::vector<u64> words_ = std::vector<u64>(kCoverageSignals.size() * kStatesPerSignal / 64);
};

}  // namespace snowflk::sim::hunt
