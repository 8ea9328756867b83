#include "core/base/siphash.hpp"

#include <vector>

#include "tests/catch.hpp"

namespace snowflk {
namespace {

// The expected values are from `openssl mac SIPHASH` with c-rounds:1 and d-rounds:3.
TEST_CASE("SipHash-1-3 agrees with OpenSSL") {
  const auto hash_of = [](unsigned size) {
    std::vector<std::byte> bytes;
    for (unsigned i = 0; i < size; ++i) bytes.push_back(static_cast<std::byte>(i));
    return siphash13(bytes, 0x0706050403020100, 0x0f0e0d0c0b0a0908);
  };
  CHECK(hash_of(0) == 0xabac0158050fc4dc);
  CHECK(hash_of(7) == 0xd3927d989bb11140);
  CHECK(hash_of(8) == 0x369095118d299a8e);
  CHECK(hash_of(15) == 0xd320d86d2a519956);
  CHECK(hash_of(63) == 0x9d199062b7bbb3a8);
}

}  // namespace
}  // namespace snowflk
