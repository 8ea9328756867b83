// The short form of a long text in a scenario: {"text": "a", "padded_to": 4} is "a...".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

/// Replaces each short form in `file` with its text. Returns the first error.
std::optional<ParseError> expand_padded(Value& file);
/// Appends `word` as JSON, in the short form if it ends in many dots.
void put_padded(std::string_view word, std::string& out);

}  // namespace snowflk::sim::scenario
