// Parses a scenario's durations and probabilities without rounding.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/prng.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim::scenario {

/// Parses a duration such as "500ms". Returns nullopt if it is malformed or above 10,000 hours.
std::optional<Duration> parse_duration(std::string_view text);

/// Parses "1/400", "0.25" or "25%". Returns nullopt if the ratio is malformed or above 1.
std::optional<Ratio> parse_ratio(std::string_view text);

}  // namespace snowflk::sim::scenario
