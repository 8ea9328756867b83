// CRC32C with the instructions of x86 processors, and the choice between the implementations. ARM
// has crc32c_arm.cpp, and other machines have only the lookup tables.
//
// A CRC is a remainder modulo P over GF(2), so the CRCs of parts are joined by shifting: the CRC of
// `a` followed by n bytes is that of `a` times x^(8n). A product of two reflected words lies one
// bit too low, and reducing 64 bits by the instruction multiplies by x^32: hence the 33 in the
// exponents below. (V. Gopal et al., "Fast CRC Computation for iSCSI Polynomial Using CRC32
// Instruction" and "... Using PCLMULQDQ Instruction", Intel, 2011 and 2009.)
#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"

#if defined(__x86_64__)
#include <cpuid.h>
#include <immintrin.h>

#include <array>

namespace snowflk {
namespace {

/// x^exponent mod P, reflected: bit 31 is x^0.
constexpr u32 power_of_x(unsigned exponent) {
  u32 power = 0x80000000;
  for (; exponent > 0; --exponent) {
    power = (power >> 1) ^ ((power & 1) != 0 ? kCrc32cPolynomial : 0);
  }
  return power;
}
static_assert(power_of_x(32) == kCrc32cPolynomial);

// ---- CRC32 instruction, three interleaved streams ----------------------------------------------
// The instruction takes three cycles, but a new one can start in each cycle. Three independent
// streams use every cycle; a single one would use one in three.

constexpr std::size_t kCrcWordBytes = 8;
constexpr std::size_t kStreamWordsMax = 256;
constexpr std::size_t kThreeStreamBytesMin = 160;  // bytes; a single stream is faster below this

/// kCrcShiftFactors[n]: x^(64n - 33), the factor that moves a CRC forward by n words.
constexpr auto kCrcShiftFactors = [] {
  std::array<u32, 2 * kStreamWordsMax + 2> shift{};
  u32 power = power_of_x(64 - 33);
  for (std::size_t words = 1; words < shift.size(); ++words) {
    shift[words] = power;
    for (int bit = 0; bit < 64; ++bit) {
      power = (power >> 1) ^ ((power & 1) != 0 ? kCrc32cPolynomial : 0);
    }
  }
  return shift;
}();
static_assert(kCrcShiftFactors[1] == power_of_x(31) &&
              kCrcShiftFactors[3] == power_of_x(3 * 64 - 33));

struct CpuFeatures {
  bool has_crc_instruction = false;
  bool has_avx512_clmul = false;
};

/// XCR0: the registers that the operating system saves for a process. REQUIRES: OSXSAVE.
__attribute__((target("xsave"))) u64 os_saved_registers() { return static_cast<u64>(_xgetbv(0)); }

CpuFeatures detect_cpu_features() {
  constexpr unsigned kRequiredCpuidBits = bit_SSE4_2 | bit_PCLMUL;
  constexpr u64 kVectorRegisters = 0xe6;  // SSE, AVX, and the three parts of AVX-512
  unsigned eax = 0;
  unsigned ebx = 0;
  unsigned ecx = 0;
  unsigned edx = 0;
  CpuFeatures features;
  if (__get_cpuid(1, &eax, &ebx, &ecx, &edx) == 0) return features;
  features.has_crc_instruction = (ecx & kRequiredCpuidBits) == kRequiredCpuidBits;
  if (!features.has_crc_instruction || (ecx & bit_OSXSAVE) == 0) return features;
  if ((os_saved_registers() & kVectorRegisters) != kVectorRegisters) return features;
  if (__get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) == 0) return features;
  features.has_avx512_clmul = (ebx & bit_AVX512F) != 0 && (ecx & bit_VPCLMULQDQ) != 0;
  return features;
}
// All false before static initialisation, so a crc32c() call from another static initialiser falls
// back to the lookup tables.
const CpuFeatures kCpuFeatures = detect_cpu_features();

/// Returns the unreduced carry-less product of a CRC state and a power of x. The caller XORs the
/// product into an input word, which the CRC32 instruction then reduces.
__attribute__((target("sse4.2,pclmul"))) u64 shift_crc(u64 state, u32 power) {
  const __m128i product = _mm_clmulepi64_si128(_mm_cvtsi64_si128(static_cast<i64>(state)),
                                               _mm_cvtsi64_si128(static_cast<i64>(power)), 0);
  return static_cast<u64>(_mm_cvtsi128_si64(product));
}

/// Extends the CRC `state` over a short input, in a single stream.
__attribute__((target("sse4.2"))) u32 crc_one_stream(const std::byte* cursor, std::size_t size,
                                                     u64 state) {
  for (; size >= kCrcWordBytes; size -= kCrcWordBytes, cursor += kCrcWordBytes) {
    state = _mm_crc32_u64(state, load_le64(cursor));
  }
  u32 tail_crc = static_cast<u32>(state);
  if ((size & 4) != 0) {
    u32 word = 0;
    std::memcpy(&word, cursor, sizeof word);
    tail_crc = _mm_crc32_u32(tail_crc, word);
    cursor += sizeof word;
  }
  for (size &= 3; size > 0; --size, ++cursor) {
    tail_crc = _mm_crc32_u8(tail_crc, std::to_integer<u8>(*cursor));
  }
  return tail_crc;
}

/// Extends the CRC over an input of any length, in three interleaved streams.
__attribute__((target("sse4.2,pclmul"))) u32 crc_three_streams(const std::byte* cursor,
                                                               std::size_t size, u32 seed_state) {
  u64 state = seed_state;
  while (size >= kThreeStreamBytesMin) {
    // Process three equally long runs, then combine their CRCs in the following word.
    std::size_t words = (size - kCrcWordBytes) / (3 * kCrcWordBytes);
    if (words > kStreamWordsMax) words = kStreamWordsMax;
    const std::byte* const second = cursor + words * kCrcWordBytes;
    const std::byte* const third = second + words * kCrcWordBytes;
    const std::byte* const combining_word = third + words * kCrcWordBytes;
    u64 second_state = 0;
    u64 third_state = 0;
    for (std::size_t byte = 0; byte < words * kCrcWordBytes; byte += kCrcWordBytes) {
      state = _mm_crc32_u64(state, load_le64(cursor + byte));
      second_state = _mm_crc32_u64(second_state, load_le64(second + byte));
      third_state = _mm_crc32_u64(third_state, load_le64(third + byte));
    }
    const u64 shifted_crcs = shift_crc(state, kCrcShiftFactors[2 * words + 1]) ^
                             shift_crc(second_state, kCrcShiftFactors[words + 1]);
    state = _mm_crc32_u64(third_state, load_le64(combining_word) ^ shifted_crcs);
    size -= static_cast<std::size_t>(combining_word + kCrcWordBytes - cursor);
    cursor = combining_word + kCrcWordBytes;
  }
  return crc_one_stream(cursor, size, state);
}

// ---- Vectors ---------------------------------------------------------------------------------

constexpr std::size_t kVectorBytes = 64;
constexpr std::size_t kVectorizedBytesMin = 4 * kVectorBytes;

#define SNOWFLK_TARGET_AVX512 __attribute__((target("sse4.2,pclmul,avx512f,vpclmulqdq")))

/// The multipliers that shift a 16-byte vector lane by a fixed distance, one per 64-bit half.
struct FoldFactors {
  i64 first;
  i64 second;
};
constexpr FoldFactors fold_factors_for(unsigned bytes) {
  return {.first = power_of_x(8 * bytes + 64 - 33), .second = power_of_x(8 * bytes - 33)};
}
static_assert(fold_factors_for(16).first == 0xf20c0dfe &&
              fold_factors_for(16).second == 0x493c7d27);

SNOWFLK_TARGET_AVX512 __m512i load_vector(const std::byte* cursor) {
  return _mm512_loadu_si512(cursor);
}

SNOWFLK_TARGET_AVX512 __m512i broadcast_fold(FoldFactors fold) {
  return _mm512_set_epi64(fold.second, fold.first, fold.second, fold.first, fold.second, fold.first,
                          fold.second, fold.first);
}

/// Moves `lanes` forward by the distance of `fold`, and adds them to `addend`.
SNOWFLK_TARGET_AVX512 __m512i fold_lanes(__m512i lanes, __m512i fold, __m512i addend) {
  const __m512i first = _mm512_clmulepi64_epi128(lanes, fold, 0x00);
  const __m512i second = _mm512_clmulepi64_epi128(lanes, fold, 0x11);
  constexpr int kXorOfThree = 0x96;
  return _mm512_ternarylogic_epi64(first, second, addend, kXorOfThree);
}

/// Folds the four lanes into one and reduces it.
SNOWFLK_TARGET_AVX512 u64 reduce_lanes(__m512i lanes) {
  constexpr FoldFactors kFoldBy48 = fold_factors_for(48);
  constexpr FoldFactors kFoldBy32 = fold_factors_for(32);
  constexpr FoldFactors kFoldBy16 = fold_factors_for(16);
  const __m512i fold = _mm512_set_epi64(0, 0, kFoldBy16.second, kFoldBy16.first, kFoldBy32.second,
                                        kFoldBy32.first, kFoldBy48.second, kFoldBy48.first);
  const __m512i last = _mm512_maskz_mov_epi64(0xc0, lanes);  // the last lane needs no shift
  const __m512i folded = fold_lanes(lanes, fold, last);
  // The maskz intrinsics avoid a g++ 12 warning: the unmasked ones read an undefined vector.
  const __m256i half = _mm256_xor_si256(_mm512_maskz_extracti64x4_epi64(0xf, folded, 0),
                                        _mm512_maskz_extracti64x4_epi64(0xf, folded, 1));
  const __m128i lane =
      _mm_xor_si128(_mm256_castsi256_si128(half), _mm256_extracti128_si256(half, 1));
  const u64 state = _mm_crc32_u64(0, static_cast<u64>(_mm_extract_epi64(lane, 0)));
  return _mm_crc32_u64(state, static_cast<u64>(_mm_extract_epi64(lane, 1)));
}

/// Extends the CRC `state` over a long input. REQUIRES: size >= kVectorizedBytesMin.
SNOWFLK_TARGET_AVX512 u32 crc_vectorized(const std::byte* cursor, std::size_t size, u32 state) {
  // Keep these `constexpr`. Otherwise clang 19 computes them on every call, which takes three
  // quarters of the simulator's run time.
  constexpr FoldFactors kFoldBy256 = fold_factors_for(256);
  constexpr FoldFactors kFoldBy64 = fold_factors_for(64);
  const __m512i fold_by_256 = broadcast_fold(kFoldBy256);
  const __m512i fold_by_64 = broadcast_fold(kFoldBy64);
  __m512i a = _mm512_xor_si512(load_vector(cursor),
                               _mm512_zextsi128_si512(_mm_cvtsi32_si128(static_cast<int>(state))));
  __m512i b = load_vector(cursor + kVectorBytes);
  __m512i c = load_vector(cursor + 2 * kVectorBytes);
  __m512i d = load_vector(cursor + 3 * kVectorBytes);
  cursor += 4 * kVectorBytes;
  size -= 4 * kVectorBytes;
  for (; size >= 4 * kVectorBytes; size -= 4 * kVectorBytes, cursor += 4 * kVectorBytes) {
    a = fold_lanes(a, fold_by_256, load_vector(cursor));
    b = fold_lanes(b, fold_by_256, load_vector(cursor + kVectorBytes));
    c = fold_lanes(c, fold_by_256, load_vector(cursor + 2 * kVectorBytes));
    d = fold_lanes(d, fold_by_256, load_vector(cursor + 3 * kVectorBytes));
  }
  a = fold_lanes(fold_lanes(fold_lanes(a, fold_by_64, b), fold_by_64, c), fold_by_64, d);
  for (; size >= kVectorBytes; size -= kVectorBytes, cursor += kVectorBytes) {
    a = fold_lanes(a, fold_by_64, load_vector(cursor));
  }
  return crc_one_stream(cursor, size, reduce_lanes(a));
}

}  // namespace

bool has_crc32c_instruction() { return kCpuFeatures.has_crc_instruction; }
bool has_crc32c_avx512() { return kCpuFeatures.has_avx512_clmul; }

u32 crc32c(Bytes bytes, u32 seed) {
  if (!kCpuFeatures.has_crc_instruction) return crc32c_by_table(bytes, seed);
  if (bytes.size() < kThreeStreamBytesMin) {
    return ~crc_one_stream(bytes.data(), bytes.size(), ~seed);
  }
  if (bytes.size() < kVectorizedBytesMin || !kCpuFeatures.has_avx512_clmul) {
    return ~crc_three_streams(bytes.data(), bytes.size(), ~seed);
  }
  return ~crc_vectorized(bytes.data(), bytes.size(), ~seed);
}

u32 crc32c_by_instruction(Bytes bytes, u32 seed) {
  SNOWFLK_ASSERT(has_crc32c_instruction());
  return ~crc_three_streams(bytes.data(), bytes.size(), ~seed);
}

u32 crc32c_by_avx512(Bytes bytes, u32 seed) {
  SNOWFLK_ASSERT(has_crc32c_avx512());
  if (bytes.size() < kVectorizedBytesMin) {
    return ~crc_three_streams(bytes.data(), bytes.size(), ~seed);
  }
  return ~crc_vectorized(bytes.data(), bytes.size(), ~seed);
}

}  // namespace snowflk

#else

namespace snowflk {

bool has_crc32c_avx512() { return false; }
u32 crc32c_by_avx512(Bytes, u32) {
  assert_failed("crc32c_by_avx512() requires an x86-64 CPU", __FILE__, __LINE__);
}

#if !defined(__aarch64__)
bool has_crc32c_instruction() { return false; }
u32 crc32c(Bytes bytes, u32 seed) { return crc32c_by_table(bytes, seed); }
u32 crc32c_by_instruction(Bytes, u32) {
  assert_failed("crc32c_by_instruction() requires an x86-64 or ARM CPU", __FILE__, __LINE__);
}
#endif

}  // namespace snowflk

#endif
