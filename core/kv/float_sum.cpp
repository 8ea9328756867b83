#include "core/kv/float_sum.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"
#include "core/kv/command_table.hpp"

namespace snowflk::kv {
namespace {

constexpr std::size_t kFloatCharsMax = 512;
constexpr i64 kDecimalExponentMax = 400;
constexpr i64 kSignificantBits = 64;
constexpr i64 kPrintedDecimals = 17;

/// An arbitrary-precision unsigned integer.
class BigUnsigned {
 public:
  [[nodiscard]] i64 bits() const {
    return limbs_.empty() ? 0 : 32 * std::ssize(limbs_) - std::countl_zero(limbs_.back());
  }
  bool operator<(const BigUnsigned& other) const {
    if (bits() != other.bits()) return bits() < other.bits();
    return std::lexicographical_compare(limbs_.rbegin(), limbs_.rend(), other.limbs_.rbegin(),
                                        other.limbs_.rend());
  }
  void multiply_add(u32 factor, u64 carry) {
    SNOWFLK_ASSERT(factor != 0);  // The highest limb is never zero.
    for (u32& limb : limbs_) {
      carry += u64{limb} * factor;
      limb = static_cast<u32>(carry);
      carry >>= 32;
    }
    if (carry != 0) limbs_.push_back(static_cast<u32>(carry));
  }
  /// Returns the remainder.
  u32 divide(u32 divisor) {
    SNOWFLK_ASSERT(divisor != 0);
    u64 partial_remainder = 0;
    for (std::size_t index = limbs_.size(); index-- > 0;) {
      partial_remainder = partial_remainder << 32 | limbs_[index];
      limbs_[index] = static_cast<u32>(partial_remainder / divisor);
      partial_remainder %= divisor;
    }
    trim();
    return static_cast<u32>(partial_remainder);
  }
  /// Multiplies by base^exponent, rounding down. Returns true if the result is inexact.
  bool scale(u32 base, i64 exponent) {
    SNOWFLK_ASSERT(base >= 2);
    bool is_inexact = false;
    for (i64 left = std::max(exponent, -exponent); left > 0;) {
      u32 power = 1;
      for (; left > 0 && power <= UINT32_MAX / base; --left) power *= base;
      if (exponent > 0) multiply_add(power, 0);
      if (exponent < 0) is_inexact = divide(power) != 0 || is_inexact;
    }
    return is_inexact;
  }
  /// Divides by 2^count, and rounds to the nearest, ties to even.
  void shift_right_rounded(i64 count) {
    const bool sticky_bit = scale(2, 1 - count);
    const bool round_bit = divide(2) != 0;
    const bool is_odd = !limbs_.empty() && limbs_[0] % 2 != 0;
    if (round_bit && (sticky_bit || is_odd)) multiply_add(1, 1);
  }
  /// Adds `sign` * `other`, where `sign` is 1 or -1. REQUIRES: other <= *this.
  void add(const BigUnsigned& other, i64 sign) {
    SNOWFLK_ASSERT(sign == 1 || sign == -1);
    SNOWFLK_ASSERT(!(*this < other));
    limbs_.push_back(0);
    i64 carry = 0;
    for (std::size_t index = 0; index < limbs_.size(); ++index) {
      carry += limbs_[index] + (index < other.limbs_.size() ? sign * other.limbs_[index] : 0);
      limbs_[index] = static_cast<u32>(carry);
      carry >>= 32;
    }
    SNOWFLK_ASSERT(carry == 0);
    trim();
  }

 private:
  void trim() {
    while (!limbs_.empty() && limbs_.back() == 0) limbs_.pop_back();
  }

  std::vector<u32> limbs_;  // least significant first
};

/// sign * mantissa * 2^exponent
struct BigFloat {
  i64 sign = 1;
  BigUnsigned mantissa{};
  i64 exponent = 0;
  bool is_infinite = false;

  void round() {
    const i64 excess_bits = mantissa.bits() - kSignificantBits;
    if (excess_bits <= 0) return;
    mantissa.shift_right_rounded(excess_bits);
    exponent += excess_bits;
    SNOWFLK_ASSERT(mantissa.bits() <= kSignificantBits + 1);  // Rounding up may carry.
  }
};

i64 consume_sign(std::string_view& text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative ? -1 : 1;
}

/// Removes an exponent suffix such as "e-3" from `text` and returns its value.
std::optional<i64> consume_exponent(std::string_view& text) {
  const std::size_t index = text.find_first_of("eE");
  if (index == std::string_view::npos) return 0;
  std::string_view digits = text.substr(index + 1);
  text = text.substr(0, index);
  const i64 sign = consume_sign(digits);
  u32 power = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), power);
  if (error != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
  return sign * power;
}

std::optional<BigFloat> parse_float(std::string_view text) {
  if (text.size() > kFloatCharsMax) return std::nullopt;
  BigFloat number{.sign = consume_sign(text)};
  number.is_infinite =
      equals_ignore_case(as_bytes(text), "inf") || equals_ignore_case(as_bytes(text), "infinity");
  if (number.is_infinite) return number;
  const auto explicit_exponent = consume_exponent(text);
  if (!explicit_exponent || text.empty() || text == ".") return std::nullopt;
  i64 power = *explicit_exponent;
  i64 digits = 0;
  bool is_fraction = false;
  for (const char letter : text) {
    if (letter == '.' && !std::exchange(is_fraction, true)) continue;
    if (letter < '0' || letter > '9') return std::nullopt;
    number.mantissa.multiply_add(10, static_cast<u64>(letter - '0'));
    if (number.mantissa.bits() != 0) digits += 1;
    if (is_fraction) power -= 1;
  }
  if (digits == 0) return number;
  if (digits + power > kDecimalExponentMax || digits + power <= -kDecimalExponentMax) {
    return std::nullopt;
  }
  // For correct rounding, compute guard bits and a sticky bit that records any remainder.
  const i64 guard_bits = kSignificantBits + 2 + 4 * std::max(-power, i64{0});
  number.mantissa.scale(2, guard_bits);
  const bool is_inexact = number.mantissa.scale(10, power);
  number.mantissa.multiply_add(2, is_inexact ? 1 : 0);
  number.exponent = -guard_bits - 1;
  number.round();
  return number;
}

std::string print_float(BigFloat number) {
  SNOWFLK_ASSERT(!number.is_infinite);
  number.mantissa.scale(10, kPrintedDecimals);
  number.mantissa.shift_right_rounded(-number.exponent);
  if (number.mantissa.bits() == 0) return "0";
  std::string text;
  for (i64 place = -kPrintedDecimals; place <= 0 || number.mantissa.bits() != 0; ++place) {
    const u32 digit = number.mantissa.divide(10);
    if (place == 0 && !text.empty()) text += '.';
    if (place >= 0 || digit != 0 || !text.empty()) text += static_cast<char>('0' + digit);
  }
  if (number.sign < 0) text += '-';
  return {text.rbegin(), text.rend()};
}

}  // namespace

std::expected<std::string, std::string_view> float_sum(std::string_view left,
                                                       std::string_view right) {
  constexpr std::string_view kNotFiniteText = "ERR increment would produce NaN or Infinity";
  auto sum = parse_float(left);
  auto other = parse_float(right);
  if (!sum || !other) return std::unexpected{"ERR value is not a valid float"};
  if (sum->is_infinite || other->is_infinite) return std::unexpected{kNotFiniteText};
  const i64 exponent = std::min(sum->exponent, other->exponent);
  sum->mantissa.scale(2, sum->exponent - exponent);
  other->mantissa.scale(2, other->exponent - exponent);
  if (sum->mantissa < other->mantissa) std::swap(*sum, *other);
  sum->mantissa.add(other->mantissa, sum->sign * other->sign);
  sum->exponent = exponent;
  sum->round();
  std::string text = print_float(*sum);
  if (!parse_float(text)) return std::unexpected{kNotFiniteText};
  return text;
}

}  // namespace snowflk::kv
