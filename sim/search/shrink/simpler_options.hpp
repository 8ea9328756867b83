// Finds which random faults a failure needs, by rerunning the seed with fault classes disabled.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// A source of faults that can be disabled: a single fault option, or all network, node or clock
/// options. Each fault class has its own random streams, so disabling one does not change the
/// random choices of the others.
struct FaultSource {
  std::string_view name;  // as shown in run reports, such as "loss" or "pause"
  std::function<void(WorldOptions&)> disable_in;
};
std::span<const FaultSource> fault_sources();

/// Returns `options` with `source` disabled, or nullopt if it already was.
std::optional<WorldOptions> without(const WorldOptions& options, const FaultSource& source);

/// Disables as many fault sources as possible while the run still reproduces `failure`.
WorldOptions simpler_options(const scenario::Scenario& scenario, const WorldOptions& options,
                             const Failure& failure, SearchContext& context);

}  // namespace snowflk::sim::search
