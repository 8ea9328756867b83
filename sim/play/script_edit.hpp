// Cuts the script of a run at a moment, and lets it go on otherwise.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::play {

/// A moment as a page names it: after `event`, and before the note at the place `notes`.
struct Moment {
  u32 event = 0;
  u32 notes = 0;
  u64 microseconds = 0;
};

/// Where a run stood before a step of its script, or after the last one.
struct StepMark {
  VirtualTime at;
  u32 events = 0;
  u32 notes = 0;
  bool holds_messages = false;
  bool has_chaos = false;
};

/// Whether the step only lets time pass.
bool is_plain_run(const scenario::Step& step);
/// Whether the run ends with its script, and expects nothing there. Then it can go on.
bool is_open(const scenario::Scenario& scenario);

/// The steps that lead to `moment`, as JSON. If that lies in the healing, they lead to its start.
std::vector<std::string> steps_until(const scenario::Scenario& scenario,
                                     std::span<const StepMark> marks, const Moment& moment);
/// All steps, and then `span` passes.
std::vector<std::string> steps_with_more(const scenario::Scenario& scenario, Duration span);
std::string run_step(Duration span);

/// The text of an open scenario with the world of `scenario`, and with these steps.
std::string with_script(const scenario::Scenario& scenario, std::span<const std::string> steps);

}  // namespace snowflk::sim::play
