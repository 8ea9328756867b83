// The set of recently changed keys that WATCH uses to detect conflicts.
#include "core/kv/changed_keys.hpp"

#include <algorithm>
#include <utility>

#include "core/base/prng.hpp"
#include "tests/catch.hpp"
#include "tests/support/chosen_keys.hpp"

namespace snowflk::kv {
namespace {

TEST_CASE("changed keys equal a list in the order of their last changes") {
  using List = std::vector<std::pair<u64, u64>>;
  for (u64 seed = 0; seed < 20; ++seed) {
    Prng prng(seed, 0, 0);
    ChangedKeys keys{seed};
    List model;
    const u64 hashes = 1 + prng.below(80);
    for (u64 last_write = 1; last_write < 1000; ++last_write) {
      const u64 hash = prng.below(hashes);
      const auto known = std::ranges::find(model, hash, &List::value_type::first);
      REQUIRE(keys.last_write_of(hash) == (known == model.end() ? 0 : known->second));
      if (known != model.end()) model.erase(known);
      model.emplace_back(hash, last_write);
      keys.put({hash, last_write});
      REQUIRE(keys.size() == model.size());
      if (model.size() <= 1 + 2 * seed) continue;
      REQUIRE(keys.pop_oldest().last_write == model.front().second);
      model.erase(model.begin());
    }
    List listed;
    keys.for_each(
        [&](ChangedKeys::KeyWrite row) { listed.emplace_back(row.hash, row.last_write); });
    CHECK(listed == model);
  }
}

TEST_CASE("changed keys switch to SipHash for hashes that were chosen with their secret") {
  const u64 mask = testing::unmix64(bitcask::SlotHash{1}.of(0));
  const auto chosen = [&](u64 i) { return testing::unmix64(i << 32) ^ mask; };
  for (const u64 secret : {1U, 2U}) {
    ChangedKeys keys{secret};
    keys.clear();  // Must preserve the hash secret.
    for (u64 i = 1; i <= 100; ++i) keys.put({chosen(i), i});
    CHECK(keys.uses_siphash() == (secret == 1));
    for (u64 i = 1; i <= 100; ++i) REQUIRE(keys.last_write_of(chosen(i)) == i);
  }
}

}  // namespace
}  // namespace snowflk::kv
