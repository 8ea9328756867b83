// CRC32C with the instructions of 64-bit ARM processors. They are optional before ARMv8.1.
#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"

#if defined(__aarch64__)
#include <arm_acle.h>

#if !defined(__ARM_FEATURE_CRC32)
#include <sys/auxv.h>
#endif

namespace snowflk {
namespace {

#if defined(__ARM_FEATURE_CRC32)
constexpr bool kHasCrcInstruction = true;
#else
// A CRC computed before this is initialised uses the lookup tables.
const bool kHasCrcInstruction = (::getauxval(AT_HWCAP) & HWCAP_CRC32) != 0;
#endif

__attribute__((target("+crc"))) u32 extend_crc_by_instruction(u32 state, Bytes bytes) {
  std::size_t offset = 0;
  for (; offset + sizeof(u64) <= bytes.size(); offset += sizeof(u64)) {
    state = __crc32cd(state, load_le64(bytes.data() + offset));
  }
  for (; offset < bytes.size(); ++offset) {
    state = __crc32cb(state, std::to_integer<u8>(bytes[offset]));
  }
  return state;
}

}  // namespace

bool has_crc32c_instruction() { return kHasCrcInstruction; }

u32 crc32c(Bytes bytes, u32 seed) {
  return kHasCrcInstruction ? crc32c_by_instruction(bytes, seed) : crc32c_by_table(bytes, seed);
}

u32 crc32c_by_instruction(Bytes bytes, u32 seed) {
  SNOWFLK_ASSERT(has_crc32c_instruction());
  return ~extend_crc_by_instruction(~seed, bytes);
}

}  // namespace snowflk

#endif
