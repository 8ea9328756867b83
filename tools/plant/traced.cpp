// The -fsanitize-coverage callbacks of snowflk_traced. They tell the coverage-guided fuzzer (the
// hunt) which control-flow edges ran, and which comparisons were at their boundary.
#include <cstdint>
#include <utility>

#include "sim/search/hunt/coverage_run.hpp"

namespace {

using snowflk::u64;
using snowflk::sim::hunt::record_code_coverage;

/// A code address that is independent of the program's load address.
u64 code_offset(const void* code) {
  return reinterpret_cast<std::uintptr_t>(code) - reinterpret_cast<std::uintptr_t>(&code_offset);
}

void record_comparison(const void* code, u64 lhs, u64 rhs) {
  // A call instruction is five bytes long, so each of the five outcomes gets its own address.
  const u64 comparison_outcome = lhs - rhs + 1 <= 2 ? lhs - rhs + 1 : lhs < rhs ? 3 : 4;
  record_code_coverage(code_offset(code) - comparison_outcome);
}

}  // namespace

// NOLINTBEGIN(*-reserved-identifier, *-identifier-naming, *-use-internal-linkage)
#pragma GCC diagnostic ignored "-Wmissing-declarations"
extern "C" {

void __sanitizer_cov_trace_pc() {
  constexpr u64 kLocalJumpBytesMax = 2048;  // An edge from further away is a call or a return.
  static u64 previous_block_offset = 0;
  const u64 block_offset = code_offset(__builtin_return_address(0));
  const u64 biased_jump_distance =
      block_offset - std::exchange(previous_block_offset, block_offset) + kLocalJumpBytesMax;
  record_code_coverage(block_offset + (biased_jump_distance < 2 * kLocalJumpBytesMax
                                           ? biased_jump_distance % 64 * 4099
                                           : 0));
}

#define SNOWFLK_TRACE(bytes, Type)                                  \
  void __sanitizer_cov_trace_cmp##bytes(Type lhs, Type rhs) {       \
    record_comparison(__builtin_return_address(0), lhs, rhs);       \
  }                                                                 \
  void __sanitizer_cov_trace_const_cmp##bytes(Type lhs, Type rhs) { \
    record_comparison(__builtin_return_address(0), lhs, rhs);       \
  }
SNOWFLK_TRACE(1, std::uint8_t)
SNOWFLK_TRACE(2, std::uint16_t)
SNOWFLK_TRACE(4, std::uint32_t)
SNOWFLK_TRACE(8, std::uint64_t)

void __sanitizer_cov_trace_switch(std::uint64_t /*value*/, void* /*cases*/) {}
}
// NOLINTEND(*-reserved-identifier, *-identifier-naming, *-use-internal-linkage)
