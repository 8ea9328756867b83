// CRC32C from lookup tables, for any machine.
#include "core/base/crc32c.hpp"

#include <array>

#include "core/base/hash.hpp"

namespace snowflk {
namespace {

constexpr unsigned kTableCount = 8;  // slicing-by-8: one table per byte of an input word

using CrcTables = std::array<std::array<u32, 256>, kTableCount>;

constexpr CrcTables make_tables() {
  CrcTables tables{};
  for (u32 byte = 0; byte < 256; ++byte) {
    u32 crc = byte;
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) != 0 ? kCrc32cPolynomial : 0);
    tables[0][byte] = crc;
  }
  for (std::size_t table = 1; table < kTableCount; ++table) {
    for (std::size_t byte = 0; byte < 256; ++byte) {
      const u32 previous_crc = tables[table - 1][byte];
      tables[table][byte] = (previous_crc >> 8) ^ tables[0][previous_crc & 0xff];
    }
  }
  return tables;
}

constexpr CrcTables kCrcTables = make_tables();
static_assert(kCrcTables[0][1] == 0xf26b8303);  // the published CRC32C table value for byte 1

u32 extend_crc_by_byte(u32 state, std::byte byte) {
  return (state >> 8) ^ kCrcTables[0][(state ^ std::to_integer<u32>(byte)) & 0xff];
}

}  // namespace

u32 crc32c_by_table(Bytes bytes, u32 seed) {
  u32 state = ~seed;
  std::size_t offset = 0;
  for (; offset + 8 <= bytes.size(); offset += 8) {
    const u64 word = load_le64(bytes.data() + offset) ^ state;
    state = 0;
    for (unsigned byte = 0; byte < kTableCount; ++byte) {
      state ^= kCrcTables[kTableCount - 1 - byte][(word >> (8 * byte)) & 0xff];
    }
  }
  for (; offset < bytes.size(); ++offset) state = extend_crc_by_byte(state, bytes[offset]);
  return ~state;
}

}  // namespace snowflk
