#include "sim/report/play/script_edit.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::play {
namespace {

using scenario::Scenario;
using scenario::Step;
using scenario::Verb;

u64 microseconds_of(VirtualTime at) { return static_cast<u64>(at.value) / 1000; }

/// Marks deferred faults as optional, because an edit may remove the event that triggers them.
std::string text_of_step(const Scenario& source, std::size_t at) {
  const scenario::Value& value = source.file.find("script")->items[at];
  std::string text = json_of(value);
  const bool is_waiting_step =
      source.script[at].is_deferred_crash() || source.script[at].verb == Verb::fail;
  if (is_waiting_step && value.find("optional") == nullptr) text.insert(1, R"("optional": true, )");
  return text;
}

bool step_started_before(const Step& step, const StepBoundary& start_boundary,
                         const ViewerPosition& position) {
  if (microseconds_of(start_boundary.at + step.after) > position.microseconds) return false;
  if (start_boundary.events != position.event) return start_boundary.events < position.event;
  return start_boundary.notes + (step.note.empty() ? 0 : 1) < position.notes;
}

bool is_at_or_before(const StepBoundary& boundary, const ViewerPosition& position) {
  return boundary.events <= position.event && microseconds_of(boundary.at) <= position.microseconds;
}

}  // namespace

bool is_plain_run(const Step& step) {
  return step.verb == Verb::run && step.note.empty() && step.after == Duration{0};
}

bool is_extensible(const Scenario& scenario) {
  return !scenario.heal && scenario.expect.empty() && !scenario.verdict &&
         !scenario.deviations.crash_point;
}

std::string run_step(Duration span) { return fmt::format(R"({{"run": "{}"}})", print(span)); }

std::vector<std::string> steps_until(const Scenario& scenario,
                                     std::span<const StepBoundary> step_boundaries,
                                     const ViewerPosition& position) {
  std::vector<std::string> steps;
  std::size_t at = 0;
  for (; at < scenario.script.size() && at < step_boundaries.size(); ++at) {
    const Step& step = scenario.script[at];
    if (!step_started_before(step, step_boundaries[at], position)) break;
    const bool is_waiting_step = step.verb == Verb::run || step.verb == Verb::until;
    if (is_waiting_step &&
        (at + 1 == step_boundaries.size() || !is_at_or_before(step_boundaries[at + 1], position))) {
      break;
    }
    steps.push_back(text_of_step(scenario, at));
  }
  if (at == step_boundaries.size()) return steps;
  const StepBoundary& boundary = step_boundaries[at];
  if (boundary.events >= position.event && microseconds_of(boundary.at) >= position.microseconds) {
    return steps;
  }
  // The viewer rounds times down, so run to the end of this microsecond.
  VirtualTime end{static_cast<i64>(position.microseconds + 1) * 1000};
  if (at == scenario.script.size()) {
    end = std::min(end, VirtualTime{run_options(scenario, scenario.seed).chaos.value});
  }
  if (end > boundary.at) steps.push_back(run_step(end - boundary.at));
  return steps;
}

std::vector<std::string> steps_extended_by(const Scenario& scenario, Duration span) {
  std::vector<std::string> steps;
  for (std::size_t at = 0; at < scenario.script.size(); ++at) {
    steps.push_back(text_of_step(scenario, at));
  }
  if (!steps.empty() && is_plain_run(scenario.script.back())) {
    span = span + scenario.script.back().args<scenario::IntervalArgs>().interval;
    steps.pop_back();
  }
  steps.push_back(run_step(span));
  return steps;
}

std::string with_script(const Scenario& scenario, std::span<const std::string> steps) {
  constexpr auto kEndOfRunKeys = std::to_array<std::string_view>(
      {"$schema", "script", "heal", "expect", "verdict", "property", "crash_point"});
  // Write out all options: adding a script would change the generated ones and the default
  // duration.
  const scenario::Value file = scenario.script.empty()
                                   ? *scenario::parse_json(write_with_options(
                                         scenario, run_options(scenario, scenario.seed)))
                                   : scenario.file;
  std::string text = "{\n";
  for (std::size_t at = 0; at < file.keys.size(); ++at) {
    if (std::ranges::count(kEndOfRunKeys, file.keys[at]) != 0) continue;
    text += fmt::format("  {}: {},\n", scenario::json_text(file.keys[at]), json_of(file.items[at]));
  }
  return text + fmt::format("  \"heal\": false,\n  \"script\": [\n    {}\n  ]\n}}\n",
                            fmt::join(steps, ",\n    "));
}

}  // namespace snowflk::sim::play
