// Floating-point addition for INCRBYFLOAT, in integer arithmetic so that all replicas agree.
//
// The digits are those of Redis on x86-64: each number and the sum are rounded to 64 significant
// bits, ties to even, and the sum is printed with at most 17 decimals.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace snowflk::kv {

/// Adds two decimal numbers. Each has at most 512 characters, and is 0 or has a magnitude in
/// [1e-400, 1e400). On failure, returns the error message for the client.
std::expected<std::string, std::string_view> float_sum(std::string_view left,
                                                       std::string_view right);

}  // namespace snowflk::kv
