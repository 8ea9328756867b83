// Which marks of the core (SNOWFLK_MAYBE) a run reached, and which way each went: whether its
// condition was true, false, or both.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "core/base/maybe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim::scenario {

/// All marks of this program, in the order in which they are stored. A mark is identified by its
/// place.
std::span<const Mark> all_marks();

/// A mark's ways, as bits: its condition was seen false, or true.
inline constexpr u8 kWentFalse = 1;
inline constexpr u8 kWentTrue = 2;
/// In the order in which they are reported.
inline constexpr std::array kWaysOfMark{kWentTrue, kWentFalse};

/// The ways that each mark went, in the order of all_marks().
using MarkWays = std::vector<u8>;

/// Notes all marks that are reached while this object lives. Only one may live at a time.
class MarkNotes {
 public:
  MarkNotes();
  MarkNotes(const MarkNotes&) = delete;
  MarkNotes& operator=(const MarkNotes&) = delete;
  ~MarkNotes();
  [[nodiscard]] const MarkWays& ways() const { return ways_; }

 private:
  MarkWays ways_;
};

/// "core/raft/raft.cpp:80 never holds: now >= heartbeat_deadline_": a line for each way that was
/// never taken.
std::vector<std::string> ways_never_gone(const MarkWays& ways);

}  // namespace snowflk::sim::scenario
