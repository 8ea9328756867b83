// Properties of simulated clusters, with RapidCheck (docs/build-on/TESTING.md). A program that
// includes this header links RapidCheck itself: snowflk's library does not need it.
//
//   rc::check("no term passes 1000", [](const snowflk::SimWorld& world) {
//     snowflk::always(world, [](const snowflk::RunView& run) {
//       for (const auto& node : run.nodes) RC_ASSERT(node.term <= 1000U);
//     });
//   });
#pragma once

#include <rapidcheck.h>

#include <sstream>
#include <stdexcept>
#include <type_traits>

#include "snowflk/testing.hpp"

namespace snowflk {

/// Clusters of one to eight nodes, with clients and with faults of networks, disks, clocks and
/// processes. A world shrinks to fewer clients and operations, to rare faults, and then to none.
inline rc::Gen<SimWorld> worlds() {
  // A small world is not simpler to judge, so the first case has RapidCheck's full size already.
  const auto between = [](std::uint64_t low, std::uint64_t high) {
    return rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::uint64_t>(low, high + 1));
  };
  return rc::gen::exec([between] {
    // Another seed is a different world, so a smaller seed would not help.
    const std::uint64_t seed = *rc::gen::noShrink(between(1, 1'000'000'000));
    return choose_world(seed,
                        [&](std::uint64_t low, std::uint64_t high) { return *between(low, high); });
  });
}

/// Fails the running case unless `property` holds after each event of `world`, as watch() runs it.
/// The property may use RC_ASSERT and RC_FAIL. `State`: what the nodes replicate, if that is not
/// the key-value store; or a Raft of yours.
template <class State = void>
void always(const SimWorld& world, const SimProperty& property, const SimOptions& options = {}) {
  const auto asserting = [&](const RunView& run) {
    try {
      property(run);
    } catch (const rc::detail::CaseResult& failed) {
      throw std::runtime_error{failed.description};
    }
  };
  SimResult result;
  if constexpr (std::is_void_v<State>) {
    result = watch(nullptr, world, asserting, options);
  } else {
    result = watch<State>(world, asserting, options);
  }
  if (result) return;
  result.scenario.clear();  // RapidCheck prints the world.
  std::ostringstream text;
  text << result;
  RC_FAIL(text.str());
}

}  // namespace snowflk

template <>
struct rc::Arbitrary<snowflk::SimWorld> {
  static Gen<snowflk::SimWorld> arbitrary() { return snowflk::worlds(); }
};
