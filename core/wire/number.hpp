// Parses integers by Redis' rules: lengths in the protocol, and values that INCR counts.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::wire {

/// Reads all of `text` as an integer: an optional minus, then digits without a leading zero.
/// Nothing if it has blanks or a plus, is "-0", or does not fit in 64 bits.
inline std::optional<i64> parse_integer(std::string_view text) {
  const std::string_view digits = text.starts_with('-') ? text.substr(1) : text;
  if (digits.empty() || digits.size() > 19) return std::nullopt;
  if (digits.front() == '0' && text != "0") return std::nullopt;
  i64 number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

}  // namespace snowflk::wire
