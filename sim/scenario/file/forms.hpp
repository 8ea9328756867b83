// The schema of scenario files: each object type and its allowed keys.
#pragma once

#include <string_view>

#include "sim/scenario/syntax/form.hpp"

namespace snowflk::sim::scenario {

const ObjectSchema& scenario_schema();
/// The schema of a script step, derived from verb_specs().
const ObjectSchema& step_schema();

/// The key of an option's field in a scenario: "loss" for "loss_ppm", "delay_min" for
/// "delay_min_ns".
constexpr std::string_view key_of_field(std::string_view field) {
  for (const std::string_view unit : {std::string_view{"_ppm"}, std::string_view{"_ns"}}) {
    if (field.ends_with(unit)) field.remove_suffix(unit.size());
  }
  return field;
}

}  // namespace snowflk::sim::scenario
