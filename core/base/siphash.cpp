#include "core/base/siphash.hpp"

#include <bit>

#include "core/base/hash.hpp"

namespace snowflk {
namespace {

struct SipState {
  u64 v0 = 0;
  u64 v1 = 0;
  u64 v2 = 0;
  u64 v3 = 0;

  void round() {
    v0 += v1;
    v2 += v3;
    v1 = std::rotl(v1, 13) ^ v0;
    v3 = std::rotl(v3, 16) ^ v2;
    v0 = std::rotl(v0, 32) + v3;
    v2 += v1;
    v1 = std::rotl(v1, 17) ^ v2;
    v3 = std::rotl(v3, 21) ^ v0;
    v2 = std::rotl(v2, 32);
  }
  void add(u64 word) {
    v3 ^= word;
    round();
    v0 ^= word;
  }
};

}  // namespace

u64 siphash13(Bytes bytes, u64 key_low, u64 key_high) {
  SipState state{.v0 = key_low ^ 0x736f6d6570736575ULL,
                 .v1 = key_high ^ 0x646f72616e646f6dULL,
                 .v2 = key_low ^ 0x6c7967656e657261ULL,
                 .v3 = key_high ^ 0x7465646279746573ULL};
  for (std::size_t offset = 0; offset + 8 <= bytes.size(); offset += 8) {
    state.add(load_le64(bytes.data() + offset));
  }
  state.add(load_tail(bytes) | u64{bytes.size()} << 56);
  state.v2 ^= 0xff;
  for (int i = 0; i < 3; ++i) state.round();
  return state.v0 ^ state.v1 ^ state.v2 ^ state.v3;
}

}  // namespace snowflk
