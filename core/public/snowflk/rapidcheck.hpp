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

#include <source_location>
#include <type_traits>

#include "snowflk/frameworks/rapidcheck.hpp"
#include "snowflk/testing.hpp"

namespace snowflk {

/// Generates clusters of one to eight nodes, with clients and network, disk, clock and process
/// faults. A world shrinks to fewer clients and operations, to rare faults, and then to none.
inline rc::Gen<SimWorld> worlds() {
  // Ignore RapidCheck's size parameter, so that even the first case uses the full range.
  const auto between = [](std::uint64_t low, std::uint64_t high) {
    return rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::uint64_t>(low, high + 1));
  };
  return rc::gen::exec([between] {
    // Another seed is a different world, so a smaller seed would not help.
    const std::uint64_t seed = *rc::gen::noShrink(between(1, 1'000'000'000));
    return choose_current_world(
        seed, [&](std::uint64_t low, std::uint64_t high) { return *between(low, high); });
  });
}

/// Runs `world` with watch(), and fails the current RapidCheck case unless `property` holds after
/// each event. `State` is your state machine or Raft class, or void for the key-value store. This
/// calls fork(); see testing.hpp for the restrictions on threads.
///
/// The property runs in a child process, on copies of the variables that it captures. A failure is
/// saved in `options.failures`, or else in snowflk-failures/FILE-LINE, and a command that shows it
/// is printed to standard error. When RapidCheck has finished, the files hold the shrunk world.
template <class State = void>
void always(const SimWorld& world, const SimProperty& property, SimOptions options = {},
            std::source_location caller = std::source_location::current()) {
  if (options.failures.empty()) {
    options.failures = detail::counterexample_directory(caller.file_name(), caller.line());
  }
  SimResult result;
  try {
    if constexpr (std::is_void_v<State>) {
      result = watch(nullptr, world, property, options);
    } else {
      result = watch<State>(world, property, options);
    }
  } catch (const detail::TestSkipped&) {
    RC_SUCCEED("the test is skipped");  // RapidCheck would count the exception as a failure.
  }
  if (result) return;
  const std::string message = detail::report_counterexample(result, std::is_void_v<State>);
  RC_FAIL(message);
}

}  // namespace snowflk

template <>
struct rc::Arbitrary<snowflk::SimWorld> {
  static Gen<snowflk::SimWorld> arbitrary() { return snowflk::worlds(); }
};
