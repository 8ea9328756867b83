// Runs one world of a hunt, and reports the new states that it reaches.
#pragma once

#include <string>
#include <vector>

#include "sim/check/checks.hpp"
#include "sim/hunt/reached.hpp"
#include "sim/hunt/recipe.hpp"
#include "sim/scenario/run/evidence.hpp"

namespace snowflk::sim::hunt {

/// A step before the healing that has reached a new state.
struct Moment {
  u64 event = 0;
  u32 node = 0;
  u32 ms = 0;
  SNOWFLK_STATE(event, node, ms);
};

struct Report {
  std::optional<Violation> violation;
  u64 work = 0;  // in the unit of work_of()
  u64 digest = 0;
  std::vector<u32> states;
  std::vector<Moment> moments;  // the last few
  StateCounts named;            // by a user's store
  scenario::Evidence evidence;
  SNOWFLK_STATE(violation, work, digest, states, moments, named, evidence);
};

/// A system's own coverage signal. It lives for one run.
class Coverage : public Polymorphic {
 public:
  /// After each event of a node. Adds new states to `reached` and to the report.
  virtual void observe(const World& world, const StepRecord& record, Reached& reached,
                       Report& report) = 0;
};

/// `reached` is the same afterwards.
Report scout(const Subject& subject, const Recipe& recipe, Reached& reached, bool with_digest);

/// Where the marks, and the calls of a traced build, report the places of the code.
struct CodeTap {
  Reached* reached = nullptr;  // null: no world of a hunt runs
  std::vector<u32> found{};
  /// A bug does not show whenever its code runs. So a place counts once in each of four classes of
  /// worlds.
  u64 class_offset = 0;
};
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): the calls take no argument.
inline CodeTap code_tap;

// The vector may grow by traced code, which must not report meanwhile.
[[gnu::noinline]] inline void reach_new_code(u32 state) {
  Reached* const reached = std::exchange(code_tap.reached, nullptr);
  reached->add(state, code_tap.found);
  code_tap.reached = reached;
}

inline void reach_code(u64 place) {
  const u32 state = Reached::state_of(Signal::code, place % (1 << 20) + code_tap.class_offset);
  if (code_tap.reached != nullptr && !code_tap.reached->has(state)) reach_new_code(state);
}

}  // namespace snowflk::sim::hunt
