// Compares a value that a scenario expects with a reply, or with a field of a state.
//
// A list must have the same elements in the same order, and an object the same keys in any order.
// All other values are compared by their texts, so 5 and "5" are equal.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

/// Returns nullopt if the RESP2 reply `resp` matches, or else the reply in scenario syntax.
/// `is_user_type` is true for a user-defined state machine, whose strings may hold JSON.
std::optional<std::string> reply_mismatch(const Value& expected, std::string_view resp,
                                          bool is_user_type);

/// Whether a field's text encoding (snowflk/text.hpp) matches `expected`.
bool encoded_field_matches(const Value& expected, std::string_view word);

/// Formats a value for an error message: "\"5\"", "nil", "[1, 2]".
std::string print(const Value& value);

}  // namespace snowflk::sim::scenario
