// Properties of generated worlds. Each world runs in its own process, so that a failed
// assertion of the core counts as a failure of that world and shrinks like any other.
//
// The scenario of a failing world is written to failures/ in the build directory, and the failure
// says how to run it alone. RapidCheck overwrites the file until it has found the smallest one.
#pragma once

#include <functional>
#include <string>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Runs a world with these options. Returns the violation message, or an empty string.
using Judge = std::function<std::string(const WorldOptions& options)>;

/// The number of generated worlds per property in the default suite.
inline constexpr int kWorldCases = 300;

/// Fails the test case if `judge` finds anything wrong in one of `cases` generated worlds. `name`:
/// the name of the scenario file.
void check_worlds(const std::string& sentence, const std::string& name, int cases,
                  const Judge& judge);

/// How long a world continues to run after its faults are over.
inline constexpr Duration kCalm = seconds(2);

/// Runs a world through its fault phase and `kCalm` of recovery, passing every node step to
/// `check`. Returns the first violation.
template <class Check>
std::string watched_by(const WorldOptions& options, Check check) {
  World world{options};
  const VirtualTime chaos_ends{options.chaos.value};
  for (const VirtualTime limit : {chaos_ends, chaos_ends + kCalm}) {
    while (const auto record = world.step(limit)) {
      if (!record->stepped) continue;
      if (const Finding finding = check.observe(world.view(*record))) {
        return finding->property + ": " + finding->sentence;
      }
    }
    if (limit == chaos_ends) world.heal();
  }
  return {};
}

}  // namespace snowflk::sim
