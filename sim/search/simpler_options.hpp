// Finds which drawn faults a failure needs: runs the same seed with classes of faults switched off.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "sim/search/trial.hpp"

namespace snowflk::sim::search {

/// Something that disturbs a world, and how to switch it off: an option that brings faults, or all
/// options of the network, the nodes or the clocks. Each class of faults has its own random
/// streams, so switching one off does not change what the others draw.
struct Disturbance {
  std::string_view name;  // "loss", "pause": as reports of runs name it
  std::function<void(WorldOptions&)> switch_off;
};
std::span<const Disturbance> disturbances();

/// `options` with `gone` switched off; nothing if it was off before.
std::optional<WorldOptions> without(const WorldOptions& options, const Disturbance& gone);

/// `options` with as many disturbances off as possible, so that the run still fails like `failure`.
WorldOptions simpler_options(const scenario::Scenario& scenario, const WorldOptions& options,
                             const Failure& failure, Effort& effort);

}  // namespace snowflk::sim::search
