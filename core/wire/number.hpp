// Parses integers by Redis' rules, for RESP lengths and for values used by INCR.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::wire {

/// Parses all of `text` as an optional minus sign followed by digits without a leading zero.
/// Returns nullopt for anything else, for "-0", and on overflow.
inline std::optional<i64> parse_integer(std::string_view text) {
  const std::string_view digits = text.starts_with('-') ? text.substr(1) : text;
  if (digits.empty() || digits.size() > 19) return std::nullopt;
  if (digits.front() == '0' && text != "0") return std::nullopt;
  u64 number = 0;  // 19 digits cannot overflow a u64.
  for (const char digit : digits) {
    if (digit < '0' || digit > '9') return std::nullopt;
    number = number * 10 + static_cast<u64>(digit - '0');
  }
  const bool is_negative = digits.size() < text.size();
  if (number > u64{INT64_MAX} + (is_negative ? 1 : 0)) return std::nullopt;
  return static_cast<i64>(is_negative ? 0 - number : number);
}

}  // namespace snowflk::wire
