// The sum of INCRBYFLOAT, computed with whole numbers, so that it is the same on every machine.
//
// The digits are those of Redis on x86-64: each number and the sum are rounded to 64 significant
// bits, ties to even, and the sum is printed with at most 17 decimals.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace snowflk::kv {

/// A number is decimal, has at most 512 letters, and is 0 or has a size from 1e-400 to below 1e400.
/// The error is the text of a reply.
std::expected<std::string, std::string_view> float_sum(std::string_view left,
                                                       std::string_view right);

}  // namespace snowflk::kv
