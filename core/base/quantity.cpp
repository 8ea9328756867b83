#include "core/base/quantity.hpp"

#include <algorithm>
#include <array>
#include <numeric>

#include "core/base/assert.hpp"

namespace snowflk {
namespace {

struct Unit {
  std::string_view name;
  u64 nanoseconds;
};
// Largest first, because print() picks the first unit that represents the value exactly.
constexpr std::array<Unit, 6> kUnits{{{"h", 3'600'000'000'000},
                                      {"m", 60'000'000'000},
                                      {"s", 1'000'000'000},
                                      {"ms", 1'000'000},
                                      {"us", 1'000},
                                      {"ns", 1}}};
constexpr std::size_t kDigitsMax = 18;  // 10^18 fits in 64 bits

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return c >= 'a' && c <= 'z'; }

/// Returns count * unit, in nanoseconds. Returns nullopt if that is fractional or exceeds
/// `max_nanoseconds`.
std::optional<u64> scale_to_nanoseconds(const Decimal& count, u64 unit, u64 max_nanoseconds) {
  // The common factor of denominator and unit is cancelled first. Then the result is whole if the
  // rest of the denominator divides the numerator, and no product overflows 64 bits.
  const u64 common_factor = std::gcd(count.denominator, unit);
  const u64 divisor = count.denominator / common_factor;
  const u64 factor = unit / common_factor;
  SNOWFLK_ASSERT(divisor > 0 && factor > 0);  // Both are positive numbers divided by their gcd.
  if (count.numerator % divisor != 0) return std::nullopt;
  const u64 integer_part = count.numerator / divisor;
  if (integer_part > max_nanoseconds / factor) return std::nullopt;
  return integer_part * factor;
}

}  // namespace

std::optional<Decimal> parse_decimal(std::string_view text) {
  const auto point_index = text.find('.');
  const std::string_view integer_part = text.substr(0, point_index);
  const std::string_view fraction_part =
      point_index == std::string_view::npos ? std::string_view{} : text.substr(point_index + 1);
  if (integer_part.empty() || (point_index != std::string_view::npos && fraction_part.empty())) {
    return std::nullopt;
  }
  if (integer_part.size() + fraction_part.size() > kDigitsMax) return std::nullopt;
  if (!std::ranges::all_of(integer_part, is_digit) ||
      !std::ranges::all_of(fraction_part, is_digit)) {
    return std::nullopt;
  }
  Decimal decimal;
  for (const char c : integer_part) {
    decimal.numerator = decimal.numerator * 10 + static_cast<u64>(c - '0');
  }
  for (const char c : fraction_part) {
    decimal.numerator = decimal.numerator * 10 + static_cast<u64>(c - '0');
    decimal.denominator *= 10;
  }
  return decimal;
}

std::optional<Duration> parse_duration(std::string_view text, Duration max_duration) {
  SNOWFLK_ASSERT(max_duration >= Duration{0});
  const auto number_length =
      static_cast<std::size_t>(std::ranges::find_if(text, is_letter) - text.begin());
  const auto unit = std::ranges::find(kUnits, text.substr(number_length), &Unit::name);
  const auto decimal = parse_decimal(text.substr(0, number_length));
  if (unit == kUnits.end() || !decimal) return std::nullopt;
  const auto value =
      scale_to_nanoseconds(*decimal, unit->nanoseconds, static_cast<u64>(max_duration.value));
  if (!value) return std::nullopt;
  return Duration{static_cast<i64>(*value)};
}

std::string print(Duration duration) {
  const bool negative = duration < Duration{0};
  const u64 value =
      negative ? 0 - static_cast<u64>(duration.value) : static_cast<u64>(duration.value);
  if (value == 0) return "0s";
  // Pick the largest unit that needs at most three decimals, as in 1.5s. Minutes and hours are used
  // only without decimals.
  const auto unit = std::ranges::find_if(kUnits, [&](const Unit& u) {
    const u64 subdivisions =
        u.nanoseconds <= 1'000'000'000 ? std::min<u64>(u.nanoseconds, 1000) : 1;
    return value >= u.nanoseconds && value % (u.nanoseconds / subdivisions) == 0;
  });
  SNOWFLK_ASSERT(unit != kUnits.end());
  std::string text = negative ? "-" : "";
  text += std::to_string(value / unit->nanoseconds);
  u64 fraction_ns = value % unit->nanoseconds;
  if (fraction_ns != 0) text += '.';
  for (u64 place_value = unit->nanoseconds / 10; fraction_ns != 0; place_value /= 10) {
    text += static_cast<char>('0' + fraction_ns / place_value);
    fraction_ns %= place_value;
  }
  text += unit->name;
  return text;
}

}  // namespace snowflk
