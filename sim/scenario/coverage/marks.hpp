// This file measures condition coverage. It records which marks of the core (SNOWFLK_MAYBE) a run
// reached, and the ways that each went. A way is an outcome of the condition: true or false.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "core/base/maybe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim::scenario {

/// Returns all marks of this program. A mark's index in this span identifies it.
std::span<const Mark> all_marks();

/// These bits record that a mark's condition was false, or true, at least once.
inline constexpr u8 kWentFalse = 1;
inline constexpr u8 kWentTrue = 2;
/// Reports list the two ways in this order.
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

/// Returns a line for each way that a mark never went, such as
/// "core/raft/raft.cpp:80 never holds: now >= heartbeat_deadline_".
std::vector<std::string> ways_never_gone(const MarkWays& ways);

}  // namespace snowflk::sim::scenario
