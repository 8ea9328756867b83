// Normalizes hand-edited JSON: strips comments and trailing commas, and checks the encoding.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

/// `file` with spaces in place of its comments and of needless commas: lines and columns stay.
/// Refuses a text that is not UTF-8, and names its encoding as far as it can be told.
std::expected<std::string, ParseError> plain_json(std::string_view file);

}  // namespace snowflk::sim::scenario
