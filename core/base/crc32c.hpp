// CRC32C (Castagnoli; RFC 3720, appendix B.4): the checksum of all data on disk and wire.
//
// Three implementations give the same result: lookup tables, for any machine; the processor's CRC32
// instruction in three streams; carry-less multiplication of vectors, for long input. The choice is
// made once, at start. Tests and benchmarks can call each of them by name.
#pragma once

#include "core/base/types.hpp"

namespace snowflk {

/// The polynomial 0x1edc6f41, its bits reversed.
inline constexpr u32 kCrc32cPolynomial = 0x82f63b78;

/// Returns the CRC of `bytes`. Pass the CRC of the preceding bytes as `seed` to extend it:
/// crc32c(b, crc32c(a)) == crc32c(a followed by b). Returns `seed` for empty input.
[[nodiscard]] u32 crc32c(Bytes bytes, u32 seed = 0);

/// Portable implementation of crc32c() with lookup tables.
[[nodiscard]] u32 crc32c_by_table(Bytes bytes, u32 seed = 0);

/// Whether the CPU has the CRC32 instruction. On x86 that means SSE4.2, and also PCLMULQDQ to
/// combine partial CRCs.
[[nodiscard]] bool has_crc32c_instruction();

/// Implements crc32c() with the CRC32 instruction. REQUIRES: has_crc32c_instruction().
[[nodiscard]] u32 crc32c_by_instruction(Bytes bytes, u32 seed = 0);

/// Whether this machine has carry-less multiplication of 64-byte vectors (AVX-512, VPCLMULQDQ), and
/// its operating system saves their registers.
[[nodiscard]] bool has_crc32c_avx512();

/// Implements crc32c() with AVX-512, falling back to the CRC32 instruction for short input.
/// REQUIRES: has_crc32c_avx512().
[[nodiscard]] u32 crc32c_by_avx512(Bytes bytes, u32 seed = 0);

}  // namespace snowflk
