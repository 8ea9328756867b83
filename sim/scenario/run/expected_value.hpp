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

/// Nothing if the reply is as expected; else the reply as a scenario would write it. `resp` is
/// RESP2, as in the history. `of_type`: a user's type has answered, so its texts may be JSON.
std::optional<std::string> other_reply(const Value& expected, std::string_view resp, bool of_type);

/// Whether the word of a field (snowflk/text.hpp) is as expected.
bool is_word_of(const Value& expected, std::string_view word);

/// For a sentence: "\"5\"", "nil", "[1, 2]".
std::string print(const Value& value);

}  // namespace snowflk::sim::scenario
