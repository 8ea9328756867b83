// The parts that hold values in memory: the cache, the operands of a command, and the computed
// values that are not on disk yet.
#include "core/bitcask/keys/value_cache.hpp"

#include <map>
#include <string>

#include "core/base/prng.hpp"
#include "core/bitcask/keys/operands.hpp"
#include "core/bitcask/keys/pending_derived.hpp"
#include "tests/catch.hpp"
#include "tests/support/allocations.hpp"

namespace snowflk::bitcask {
namespace {

bitcask::RecordLocation location_of(u64 number) {
  return bitcask::RecordLocation::of(1 + number / 1000, 8 * (number % 1000), 64);
}

TEST_CASE("the cache returns only values that were put, and never exceeds its limit") {
  for (u64 seed = 0; seed < 40; ++seed) {
    Prng prng(seed, 0, 0);
    const u64 bytes_max = 100 + prng.below(3000);
    ValueCache cache(bytes_max);
    std::map<u64, std::string> all;
    u64 hits = 0;
    for (u64 step = 0; step < 2000; ++step) {
      const u64 number = prng.below(300);
      std::string& value = all[number];
      if (value.empty()) value.assign(1 + prng.below(200), static_cast<char>('a' + number % 26));
      cache.put(location_of(number), as_bytes(value));
      const bool fits = 16 + (value.size() + 7) / 8 * 8 <= bytes_max / 4;
      REQUIRE(cache.find(location_of(number)).has_value() == fits);  // Kept only if it fits.
      u64 held = 0;
      for (const auto& [other, text] : all) {
        const auto found = cache.find(location_of(other));
        if (!found) continue;
        REQUIRE(as_text(*found) == text);
        held += text.size();
        hits += 1;
      }
      REQUIRE(held <= bytes_max);
    }
    CHECK(hits > 2000);
  }
}

TEST_CASE("the cache evicts the oldest value first") {
  ValueCache cache(4 * 32);
  for (u64 i = 0; i < 5; ++i) cache.put(location_of(i), as_bytes("0123456789abcdef"));
  CHECK(!cache.find(location_of(0)));
  for (u64 i = 1; i < 5; ++i) CHECK(cache.find(location_of(i)));
  CHECK(cache.size() == 4);
}

TEST_CASE("a cached value follows its record when a merge moves it") {
  ValueCache cache(4 * 32);
  cache.put(location_of(0), as_bytes("0123456789abcdef"));
  cache.put(location_of(1), as_bytes("a damaged value."));
  cache.relocate(location_of(0), location_of(7));
  cache.relocate(location_of(2), location_of(8));
  cache.relocate(location_of(1), kCorruptValueLocation);
  CHECK(as_text(cache.find(location_of(7)).value()) == "0123456789abcdef");
  CHECK(!cache.find(location_of(0)));
  CHECK(!cache.find(location_of(8)));
  CHECK(!cache.find(kCorruptValueLocation));
  for (u64 i = 10; i < 14; ++i) cache.put(location_of(i), as_bytes("0123456789abcdef"));
  CHECK(!cache.find(location_of(7)));
  CHECK(cache.size() == 4);
}

TEST_CASE("reads of more data than fits keep only a sample, until writes have made up for them") {
  constexpr u64 kCapacity = 100;
  ValueCache cache(kCapacity * 32);
  u64 next = 0;
  const auto kept_of = [&](u64 count) {
    u64 kept = 0;
    for (; count > 0; --count, ++next) {
      cache.offer(location_of(next), as_bytes("0123456789abcdef"));
      if (cache.find(location_of(next))) kept += 1;
    }
    return kept;
  };
  CHECK(kept_of(2 * kCapacity) == 2 * kCapacity);
  const u64 sample = kept_of(900);
  CHECK((sample >= 99 && sample <= 101));
  for (u64 i = 0; i <= 50; ++i) cache.put(location_of(next++), as_bytes("0123456789abcdef"));
  CHECK(kept_of(50) == 50);
}

TEST_CASE("a cache of size zero keeps nothing") {
  ValueCache cache(0);
  cache.put(location_of(1), as_bytes("x"));
  cache.put(location_of(1), {});
  CHECK(!cache.find(location_of(1)));
  CHECK(cache.size() == 0);
}

TEST_CASE("a copy of a cache has the same values and is independent of it") {
  ValueCache cache(1000);
  cache.put(location_of(1), as_bytes("one"));
  ValueCache copy = cache;
  copy.put(location_of(2), as_bytes("two"));
  CHECK(as_text(*copy.find(location_of(1))) == "one");
  CHECK(!cache.find(location_of(2)));
}

TEST_CASE("operands are found by their location until they are cleared") {
  FetchedValues operands;
  CHECK(!operands.find(location_of(1)));
  for (u64 i = 0; i < 500; ++i) operands.add(location_of(i), as_bytes(std::to_string(i)));
  operands.add(location_of(7), as_bytes("7"));  // Adding a record again changes nothing.
  for (u64 i = 0; i < 500; ++i) {
    REQUIRE(as_text(*operands.find(location_of(i))) == std::to_string(i));
  }
  CHECK(!operands.find(location_of(500)));
  operands.clear();
  CHECK(operands.bytes() == 0);
  CHECK(!operands.find(location_of(1)));
  operands.add(location_of(1), {});
  CHECK(operands.find(location_of(1))->empty());
}

TEST_CASE("the slot of a pending value keeps a small buffer, but no large one") {
  constexpr u64 kValues = 100;
  PendingDerivedRecords pending;
  u64 index = 0;
  const auto allocations_for = [&](const std::string& value) {
    const u64 before = testing::allocations();
    for (u64 count = 0; count < kValues; ++count) {
      pending.done(pending.add(LogIndex{++index}, 0, as_bytes("key"), as_bytes(value)));
    }
    return testing::allocations() - before;
  };
  allocations_for("small");
  CHECK(allocations_for("small") == 0);
  CHECK(allocations_for(std::string(8000, 'v')) >= kValues);
}

TEST_CASE("pending values are found until they are done, in any order") {
  for (u64 seed = 0; seed < 20; ++seed) {
    Prng prng(seed, 0, 0);
    PendingDerivedRecords pending;
    std::map<u64, u64> handles;  // by index
    u64 index = 0;
    for (int step = 0; step < 1000; ++step) {
      if (handles.empty() || prng.chance({1, 2})) {
        index += 1 + prng.below(3);
        handles[index] =
            pending.add(LogIndex{index}, 0, as_bytes("key"), as_bytes(std::to_string(index)));
      } else {
        auto is_merge_input = handles.begin();
        std::advance(is_merge_input, prng.below(handles.size()));
        pending.done(is_merge_input->second);
        REQUIRE(!pending.find(LogIndex{is_merge_input->first}, 0));
        handles.erase(is_merge_input);
      }
      for (const auto& [at, handle] : handles) {
        REQUIRE(pending.find(LogIndex{at}, 0) == handle);
        REQUIRE(as_text(pending.key(handle)) == "key");
        REQUIRE(as_text(pending.value(handle)) == std::to_string(at));
      }
    }
    CHECK(!pending.find(LogIndex{index}, 1));
    CHECK(!pending.find(LogIndex{index + 1}, 0));
    for (const auto& [at, handle] : handles) pending.done(handle);
    CHECK(pending.size() == 0);
    CHECK(pending.bytes() == 0);
  }
}

}  // namespace
}  // namespace snowflk::bitcask
