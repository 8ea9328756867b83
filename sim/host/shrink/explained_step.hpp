// The steps of a schedule that fails, as `sim explain` reports them.
#pragma once

#include <string>
#include <string_view>

#include "sim/host/run/load_scenario.hpp"
#include "sim/search/explain.hpp"

namespace snowflk::host {

/// The script asks for something impossible, so the run says nothing about the core.
bool is_script_error(const sim::search::Failure& failure);
/// How the run ends without a step or a class of faults, in a few words.
std::string_view outcome_without(const sim::search::Failure& without,
                                 const sim::search::Failure& failure);
/// The step without its note. If it waits for something or expects something, the file's own words
/// are kept.
std::string step_text(const Loaded& loaded, std::size_t at);
/// The beginning of a long step, which may hold a value of many kilobytes.
std::string beginning_of(const std::string& text);

}  // namespace snowflk::host
