// Truncates a scenario's script at a point in its run, so that new steps can be appended.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::play {

/// A position on the viewer's timeline: after `event`, and before the annotation at index `notes`.
struct ViewerPosition {
  u32 event = 0;
  u32 notes = 0;
  u64 microseconds = 0;
};

/// The position of a run at a boundary between script steps.
struct StepBoundary {
  VirtualTime at;
  u32 events = 0;
  u32 notes = 0;
  u64 operations = 0;  // client operations invoked so far
  bool holds_messages = false;
  bool has_chaos = false;
};

/// Whether the step only lets time pass.
bool is_plain_run(const scenario::Step& step);
/// Whether the scenario can be extended: no healing or final expectation follows its script.
bool is_extensible(const scenario::Scenario& scenario);

/// The script steps up to `position`, as JSON, but not beyond the end of the fault phase.
std::vector<std::string> steps_until(const scenario::Scenario& scenario,
                                     std::span<const StepBoundary> step_boundaries,
                                     const ViewerPosition& position);
/// All script steps as JSON, followed by running for `span`.
std::vector<std::string> steps_extended_by(const scenario::Scenario& scenario, Duration span);
std::string run_step(Duration span);

/// Returns `scenario` as text, with `steps` as its script and no healing or final expectations.
std::string with_script(const scenario::Scenario& scenario, std::span<const std::string> steps);

}  // namespace snowflk::sim::play
