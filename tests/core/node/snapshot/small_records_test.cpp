// With many small records, disk usage including hint files stays within the documented bound.
#include <string>

#include "core/base/prng.hpp"
#include "core/bitcask/format/hint.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"
#include "tests/core/node/snapshot/old_hints.hpp"

namespace snowflk::test {
namespace {

constexpr u64 kTinySegment = 64ULL << 10;

/// A single node whose keys and values all have the same sizes.
class SmallRecords {
 public:
  SmallRecords(u32 key_bytes, u32 value_bytes)
      : cluster{1, kTinySegment, [](Host& host) { host.options.reserves = true; }},
        key_bytes_(key_bytes),
        value_(value_bytes, 'v') {
    cluster.elect();
  }

  [[nodiscard]] std::string key(u64 number) const {
    const std::string digits = std::to_string(number);
    return std::string(key_bytes_ - digits.size(), 'k') + digits;
  }
  /// Sets or deletes `tenths`/10 of the first `count` keys.
  void change(std::string_view name, u32 count, u64 tenths) {
    std::vector<std::string> keys;
    for (u32 number = 0; number < count; ++number) {
      if (random_.below(10) < tenths) keys.push_back(key(number));
      if (keys.size() < 200 && number + 1 < count) continue;
      std::vector<std::string_view> words{name};
      for (const std::string& one : keys) {
        words.emplace_back(one);
        if (name == "MSET") words.emplace_back(value_);
      }
      REQUIRE_FALSE(cluster.ask(1, words).starts_with("-"));
      keys.clear();
    }
  }
  void rest() {
    cluster.run(milliseconds(300));
    REQUIRE_FALSE(cluster.node(1).is_compacting());
  }
  void restart() {
    cluster.boot(1);
    cluster.elect();
    rest();
  }
  [[nodiscard]] u64 keys() { return cluster.node(1).replica().records().size(); }
  [[nodiscard]] u64 live() { return keys() * bitcask::record_bytes(key_bytes_, value_.size()); }
  /// The disk usage bound from docs/run/STORAGE.md.
  [[nodiscard]] u64 bound() { return 3 * (live() + keys() * key_bytes_) + 4 * kTinySegment; }
  /// The size of all files but the reserve, including the copies of the hints.
  [[nodiscard]] u64 used() {
    u64 bytes = 0;
    for (const bitcask::FoundFile& found : cluster.host(1).disk.files()) {
      if (found.file.kind != bitcask::FileKind::reserve) bytes += found.size;
    }
    return bytes;
  }

  /// Restarts on hints as releases before 0.2 wrote them, without the sizes of small records.
  void restart_with_unsized_hints() {
    REQUIRE(hints_are_sized());
    const auto without_size = [](u64 place) {
      return place == bitcask::HintEncoder::kErased ? place : place & ~u64{0xff};
    };
    rewrite_hints(cluster.host(1).disk, without_size, [](Bytes state) { return state; });
    restart();
  }

  /// Whether any hint file stores the size of a small record.
  bool hints_are_sized() {
    bool sized = false;
    for (const auto& [file, bytes] : cluster.host(1).disk.contents()) {
      if (file.kind != bitcask::FileKind::hint) continue;
      const auto take_row = [&](Bytes, u64 place) {
        sized = sized || bitcask::RecordLocation::unpack(place).is_sized();
      };
      REQUIRE(bitcask::HintDecoder{file.number}.feed(bytes, take_row, [](Bytes) {}));
    }
    return sized;
  }

  BenchCluster cluster;

 private:
  u32 key_bytes_;
  std::string value_;
  Prng random_{1, 0, 0};
};

TEST_CASE("an idle directory keeps its bound with records of every size") {
  const auto [count, key_bytes, value_bytes] = GENERATE(
      table<u32, u32, u32>({{12'000, 8, 0}, {10'000, 10, 6}, {4'000, 12, 100}, {2'000, 200, 0}}));
  CAPTURE(key_bytes, value_bytes);
  SmallRecords store{key_bytes, value_bytes};
  store.change("MSET", count, 10);
  for (int round = 0; round < 3; ++round) store.change("MSET", count, 4);
  store.rest();
  CHECK(store.used() <= store.bound());
  if (key_bytes == 10) CHECK(store.used() <= 3 * store.live() + 4 * kTinySegment);
  store.restart();
  store.change("DEL", count, 7);
  store.rest();
  CHECK(store.used() <= store.bound());
}

TEST_CASE("records that a hint has without their sizes are measured, and copied only if need be") {
  SmallRecords store{10, 70};
  store.change("MSET", 6'000, 10);
  store.rest();
  store.restart();
  const auto merged = store.cluster.node(1).store().manifest().merged;
  store.restart_with_unsized_hints();
  for (const auto& file : merged) {
    CHECK(store.cluster.host(1).disk.contents().contains({bitcask::FileKind::merged, file.number}));
  }
  CHECK(store.cluster.ask(1, {"STRLEN", store.key(17)}) == ":70");

  SmallRecords smaller{10, 6};
  smaller.change("MSET", 20'000, 10);
  smaller.rest();
  smaller.restart_with_unsized_hints();
  smaller.change("DEL", 20'000, 8);
  smaller.rest();
  CHECK(smaller.used() <= smaller.bound());
}

}  // namespace
}  // namespace snowflk::test
