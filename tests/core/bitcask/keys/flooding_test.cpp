// The keydir and the value cache with entries that were chosen to collide.
#include <map>
#include <set>
#include <string>

#include "core/base/prng.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/keys/value_cache.hpp"
#include "sim/workload/commands/colliding_keys.hpp"
#include "tests/catch.hpp"
#include "tests/support/chosen_keys.hpp"

namespace snowflk::bitcask::flooding_test {
namespace {

using testing::key_with_hash;

/// Equal hashes, equal top halves, nearly equal top halves, and equal low halves.
constexpr u64 kPatterns = 4;
std::string chosen_key(u64 pattern, u64 number, u64 count) {
  if (pattern == 0) return sim::colliding_key(number, count);
  if (pattern == 1) return key_with_hash(~number);
  return key_with_hash((pattern == 2 ? number : number * 0x9e3779b9) << 32);
}

std::vector<std::string> keys_in_order(const Keydir& keydir) {
  std::vector<std::string> keys;
  keydir.for_each([&](Bytes key, u64) { keys.emplace_back(as_text(key)); });
  return keys;
}

TEST_CASE("the chosen keys of these tests have the intended hashes") {
  CHECK(hash64(as_bytes(key_with_hash(12345, 7)), 7) == 12345);
  CHECK(hash64(as_bytes(sim::colliding_key(0, 64)), 7) ==
        hash64(as_bytes(sim::colliding_key(45, 64)), 7));
}

TEST_CASE("chosen keys take as little memory as others, and their tables stay small") {
  constexpr u64 kKeys = 20'000;
  const u64 pattern = GENERATE(range(u64{0}, kPatterns));
  Keydir keydir;
  for (u64 i = 0; i < kKeys; ++i) keydir.put(as_bytes(chosen_key(pattern, i, kKeys)), i);
  CHECK(keydir.memory() <= keydir.key_bytes_bound() * 9 / 8 + 24 * kKeys);
  u64 found = 0;
  for (std::size_t table = 0; table < keydir.table_number_limit();) {
    const u64 before = found;
    table = keydir.for_each_in(
        table, [&](Bytes key, u64 value) { found += keydir.find(key) == value ? 1U : 0U; });
    CHECK(found - before < kProductionBounds.table_keys_max);
  }
  CHECK(found == kKeys);
}

TEST_CASE("long colliding keys can exceed what one table can address") {
  const auto key_of = [](u64 i) { return sim::colliding_key(i, 300) + std::string(65'000, 'k'); };
  Keydir keydir;
  for (u64 i = 0; i < 300; ++i) keydir.put(as_bytes(key_of(i)), i);
  for (u64 i = 0; i < 300; ++i) REQUIRE(keydir.erase(as_bytes(key_of(i))) == i);
}

TEST_CASE("a table splits even if all its keys have the same position") {
  // Found by brute force.
  const std::array hashes{878890U,  1216458U, 1335165U, 2347987U, 5473536U,
                          5587259U, 6125167U, 7773357U, 7940345U, 10701043U};
  Keydir keydir{0, 4};
  for (const u64 hash : hashes) keydir.put(as_bytes(key_with_hash(hash)), hash);
  CHECK(keydir.tables() > 3);
  for (const u64 hash : hashes) CHECK(keydir.find(as_bytes(key_with_hash(hash))) == hash);
  u64 visited = 0;
  keydir.for_each_in_range(KeyRange::around(0, kKeyPositionBits), [&](Bytes, u64) { ++visited; });
  CHECK(visited == hashes.size());
}

TEST_CASE("a window of keys that slides through the hashes leaves no tables behind") {
  Keydir keydir{0, 16};
  for (u64 i = 0; i < 20'000; ++i) {
    keydir.put(as_bytes(key_with_hash(i << 40)), i);
    if (i >= 64) keydir.erase(as_bytes(key_with_hash((i - 64) << 40)));
  }
  CHECK(keydir.size() == 64);
  CHECK(keydir.tables() <= 20);
}

TEST_CASE("a traversal misses no key while tables are split and joined") {
  for (u64 seed = 0; seed < 20; ++seed) {
    Prng prng(seed, 0, 0);
    Keydir keydir{0, 8};
    std::set<u64> unvisited;
    for (u64 i = 0; i < 400; ++i) keydir.put(as_bytes(key_with_hash(mix64(i))), i);
    for (u64 i = 0; i < 400; ++i) {
      if (!prng.chance({1, 5})) keydir.erase(as_bytes(key_with_hash(mix64(i))));
    }
    keydir.for_each([&](Bytes, u64 value) { unvisited.insert(value); });
    for (std::size_t table = 0; table < keydir.table_number_limit();) {
      table = keydir.for_each_in(table, [&](Bytes, u64 value) { unvisited.erase(value); });
      for (int i = 0; i < 2; ++i) keydir.put(as_bytes(key_with_hash(prng.next() >> 20)), 400);
    }
    CHECK(keydir.tables() < keydir.table_number_limit());
    CHECK(unvisited.empty());
  }
}

TEST_CASE("with chosen keys a keydir equals a map, and its order does not depend on the secret") {
  for (u64 seed = 0; seed < 20; ++seed) {
    Prng prng(seed, 0, 0);
    std::array keydirs{Keydir{0, 4 + seed, 1}, Keydir{0, 4 + seed, 2}};
    for (Keydir& keydir : keydirs) keydir.reserve(seed % 2 * 100, 8);
    std::map<std::string, u64> model;
    for (u64 step = 0; step < 3000; ++step) {
      const u64 pattern = prng.below(kPatterns);
      const std::string key = chosen_key(pattern, prng.below(100), 100);
      const bool erases = prng.chance({step / 500 % 2 == 0 ? 1U : 7U, 8});
      const auto before = model.extract(key);
      if (!erases) model[key] = step;
      for (Keydir& keydir : keydirs) {
        const auto got = erases ? keydir.erase(as_bytes(key)) : keydir.put(as_bytes(key), step);
        REQUIRE(got == (before ? std::optional{before.mapped()} : std::nullopt));
      }
    }
    CHECK(keys_in_order(keydirs[0]).size() == model.size());
    CHECK(keys_in_order(keydirs[0]) == keys_in_order(keydirs[1]));
  }
}

TEST_CASE("a table switches to SipHash for equal hashes or long probes, and only then") {
  const auto hardens = [](u64 secret, auto key_of) {
    KeydirTable table{0, secret};
    for (u64 i = 0; i < 3000; ++i) {
      table.put(hash64(as_bytes(key_of(i)), 0), as_bytes(key_of(i)), i);
    }
    u64 found = 0;
    table.for_each(
        [&](Bytes key, u64) { found += table.find(hash64(key, 0), key) == found ? 1U : 0U; });
    CHECK(found == 3000);
    return table.uses_siphash();
  };
  CHECK_FALSE(hardens(1, [](u64 i) { return std::to_string(i); }));
  CHECK(hardens(1, [](u64 i) { return sim::colliding_key(i % 32, 32) + std::to_string(i / 32); }));
  const auto for_one_slot = [mask = testing::unmix64(SlotHash{1}.of(0))](u64 i) {
    return key_with_hash(testing::unmix64(i << 24) ^ mask);
  };
  CHECK(hardens(1, for_one_slot));
  CHECK_FALSE(hardens(2, for_one_slot));
}

TEST_CASE("the value cache switches to SipHash for locations that were chosen with its secret") {
  const SlotHash known{1};
  std::vector<RecordLocation> locations;
  for (u64 offset = 0; locations.size() < 700; offset += 8) {
    const auto location = RecordLocation::of(1, offset, 64);
    if (known.of(location.pack()) % 1024 < 16) locations.push_back(location);
  }
  for (const u64 secret : {1U, 2U}) {
    ValueCache cache{1 << 20, secret};
    for (const RecordLocation& location : locations) cache.put(location, {});
    CHECK(cache.uses_siphash() == (secret == 1));
    for (const RecordLocation& location : locations) REQUIRE(cache.find(location).has_value());
  }
}

}  // namespace
}  // namespace snowflk::bitcask::flooding_test
