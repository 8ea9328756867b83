// Formats the steps of a failing schedule for `sim explain`.
#pragma once

#include <string>
#include <string_view>

#include "sim/host/run/load_scenario.hpp"
#include "sim/search/explain.hpp"

namespace snowflk::host {

/// Whether the run failed because a script step could not be executed, rather than from a bug.
bool is_script_error(const sim::search::Failure& failure);
/// How the run ends once a step or a fault class is removed: "passes", "fails alike" (the same
/// failure), "fails otherwise" (a different one) or "cannot go on" (later steps need it). These
/// strings are part of the JSON output.
std::string_view describe_removal_outcome(const sim::search::Failure& failure_after_removal,
                                          const sim::search::Failure& failure);
/// The step as JSON, without its note. Steps with conditions are copied from the file's text.
std::string step_text(const LoadedScenario& loaded, std::size_t at);
/// The beginning of a long step, which may hold a value of many kilobytes.
std::string truncate_step_text(const std::string& text);

}  // namespace snowflk::host
