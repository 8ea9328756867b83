// `snowflk sim replay --find`: prints the events that match all search words, like the search box
// of the HTML report.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sim/host/base/output.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::host::cli {

/// Prints the events that contain all `words`. `run` executes the run with the given watcher
/// attached.
Exit find_events(std::string_view words, const std::function<void(sim::scenario::Watcher*)>& run);

}  // namespace snowflk::host::cli
