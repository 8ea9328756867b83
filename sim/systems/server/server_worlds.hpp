// Generates the worlds in which a user's server runs.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::server {

/// The election timeout that generated worlds assume without --time-scale.
inline constexpr Duration kServerTimeScale = seconds(1);

inline Duration time_scale_of(const Scope& scope) {
  return scope.time_scale == Duration{0} ? kServerTimeScale : scope.time_scale;
}

/// Replaces the sizes, delays and faults of `options`. Their scope must be set.
void draw_server_world(WorldOptions& options);

}  // namespace snowflk::sim::server
