// Parses and prints JSON without losing information. nlohmann::json::parse() rounds wide numbers,
// keeps only the last value of a repeated key, and stops at a NUL byte.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "core/base/types.hpp"
#include "sim/base/text/json_reader.hpp"

namespace snowflk::sim {

/// Values are copied and printed recursively, so their depth is bounded.
inline constexpr std::size_t kJsonDepthMax = 64;

/// A number that 64 bits would round is stored as text: see high_precision_number_text(). If the
/// root is an array, `element_lines` receives the line on which each element starts.
std::expected<nlohmann::json, JsonError> parse_exact_json(
    std::string_view text, std::vector<u64>* element_lines = nullptr);

/// The original text of `value`, if it is a number that 64 bits would round.
std::optional<std::string> high_precision_number_text(const nlohmann::json& value);

/// Use this instead of dump(), which cannot print wide numbers.
std::string dump_exact_json(const nlohmann::json& value);

}  // namespace snowflk::sim
