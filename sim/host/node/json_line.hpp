// Validates the JSON output of a --node program. All functions throw `NodeProtocolError` on invalid
// input.
#pragma once

#include <initializer_list>
#include <stdexcept>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include <chrono>
#include "core/base/types.hpp"

namespace snowflk::host::program {

using Json = nlohmann::json;

/// A protocol error. The message completes a sentence that starts with "the program".
struct NodeProtocolError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline constexpr const char* kOneLinePerInputHint =
    " (answer each input with exactly one line, and do not answer \"stop\")";

/// Throws an error that says that `value`, described as `name`, must be `expected_description`.
[[noreturn]] void throw_invalid_value(const Json& value, std::string_view name,
                                      std::string_view expected_description);

/// Parses one JSON object. Use sim::dump_exact_json() to print its values without loss.
Json parse_json_object(std::string_view line);
void reject_unknown_keys(const Json& object, std::initializer_list<std::string_view> keys);
const Json& expect_member(const Json& object, std::string_view key);
u64 expect_number(const Json& value, std::string_view name, u64 max_value = (u64{1} << 53) - 1);
u32 expect_node_id(const Json& value, std::string_view name);
bool expect_bool(const Json& value, std::string_view name);
/// Reads a number of microseconds.
std::chrono::nanoseconds expect_duration(const Json& value, std::string_view name);
/// Returns whether `call`, a JSON array [NAME, ...], is named `name`. If so, throws unless it has
/// one argument for each item of the comma-separated list `arguments`, such as "TERM, VOTE".
bool is_call(const Json& call, std::string_view name, std::string_view arguments);
const std::string& expect_string(const Json& value, std::string_view name);
/// Accepts null as an empty list, because Go encodes a nil slice that way.
const Json& expect_list(const Json& value, std::string_view name);
const Json& expect_list(Json&& value, std::string_view name) = delete;

}  // namespace snowflk::host::program
