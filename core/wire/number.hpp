// Parses integers by Redis' rules: lengths in the protocol, and values that INCR counts.
#pragma once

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
  u64 number = 0;  // It holds any 19 digits.
  for (const char digit : digits) {
    if (digit < '0' || digit > '9') return std::nullopt;
    number = number * 10 + static_cast<u64>(digit - '0');
  }
  const bool is_negative = digits.size() < text.size();
  if (number > u64{INT64_MAX} + (is_negative ? 1 : 0)) return std::nullopt;
  return static_cast<i64>(is_negative ? 0 - number : number);
}

}  // namespace snowflk::wire
