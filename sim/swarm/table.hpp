// The rows of the tables from which the modes `swarm` and `beyond` draw their worlds.
#pragma once

#include <span>

#include "sim/swarm/subjects/draft.hpp"

namespace snowflk::sim::swarm {

inline constexpr Ratio kAll{1, 1};

struct DrawRow {
  void (*draw)(Draft& draft) = nullptr;
  /// How many of the worlds get it. A draw of several faults tosses for each of them.
  Ratio share;
  bool (*among)(const Draft& draft) = nullptr;  // the worlds that can get it
  u32 since = 0;                                // the first generator version that has it
  u32 until = 0;                                // the last one
  u32 turn = 0;  // its place among the draws with the same `since`, from 1
};

/// A focus sets the options that must come together to show one sort of bug.
struct FocusRow {
  void (*focus)(Prng prng, WorldOptions& options) = nullptr;
  /// All focuses are picked equally often. Since version 10, only this share of the picks stands,
  /// and the others are made once more.
  Ratio kept;
  u32 since = 0;
  u32 turn = 0;
};

/// The focuses that this generator version has, ordered by `since` and `turn`.
std::span<const FocusRow> focuses_of(u32 generator);

/// Makes the draws that this generator version has, on a world that has only its seed and type.
void draw_by_table(u32 generator, WorldOptions& options);

}  // namespace snowflk::sim::swarm
