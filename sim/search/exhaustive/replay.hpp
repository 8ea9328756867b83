// Replays a counterexample for display. The search renumbers nodes in every state for symmetry
// reduction; the replay keeps node ids fixed.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "sim/search/exhaustive/search.hpp"
#include "sim/search/exhaustive/stepper.hpp"

namespace snowflk::sim::exhaustive {

struct ReplayStep {
  Action action;  // uses fixed, 0-based node ids
  ModelState before;
  ModelState after;
  std::vector<SentMessage> sent;
};

struct Replay {
  std::vector<ReplayStep> steps;
  std::string property;  // "assertion" for a failed assertion
  std::string sentence;
};

/// Returns nullopt if the counterexample does not reproduce with fixed node ids. That means
/// symmetry reduction was unsound: the core's behaviour depends on node ids.
std::optional<Replay> replay(const Bounds& bounds, const Counterexample& counterexample);
/// Describes one step of the counterexample, such as "n1 sends heartbeats".
std::string describe_step(const ReplayStep& step);

/// Returns the scenario file's text, or an error message if no script can express the
/// counterexample.
std::expected<std::string, std::string> scenario_of(const Bounds& bounds, const Replay& replay);

}  // namespace snowflk::sim::exhaustive
