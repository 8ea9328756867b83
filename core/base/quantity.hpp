// Parses and prints human-readable durations and decimals exactly, without floating point.
//
// Shared by scenario files and the server configuration. Callers check the range of each setting.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk {

/// A decimal number, as an exact fraction.
struct Decimal {
  u64 numerator = 0;
  u64 denominator = 1;  // a power of ten
};

/// Parses "7" or "0.25". A decimal point needs digits on both sides. Returns nullopt for malformed
/// text or more than 18 digits.
std::optional<Decimal> parse_decimal(std::string_view text);

/// Parses "250us", "1.5s", "2m" or "1h"; the units are ns, us, ms, s, m and h. Returns nullopt for
/// malformed text, a fraction of a nanosecond, or a value above `max_duration`. REQUIRES:
/// `max_duration` >= 0.
std::optional<Duration> parse_duration(std::string_view text, Duration max_duration);

/// The inverse of parse_duration(), for example "1.5s". A negative duration gets a minus sign,
/// which parse_duration() rejects.
std::string print(Duration duration);

}  // namespace snowflk
