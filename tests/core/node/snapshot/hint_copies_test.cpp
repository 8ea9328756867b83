// A node rebuilds its hints from its own files.
#include <string>

#include "core/bitcask/compaction/hint_copies.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {
namespace {

constexpr u32 kCopiedKeys = 120;

/// Long enough that a hint file with all keys spans several chunks.
std::string copied_key(u32 number) { return std::to_string(number) + std::string(900, 'k'); }

/// Scanning the records alone would give wrong values, because of rejected writes and deletions.
BenchCluster with_copied_hints(u32 nodes) {
  BenchCluster cluster{nodes, 64ULL << 10, [](Host& host) { host.options.reserves = true; }};
  const u32 leader = cluster.elect();
  cluster.run(milliseconds(100));
  for (u32 i = 0; i < kCopiedKeys; ++i) cluster.ask(leader, {"SET", copied_key(i), "right"});
  for (u32 i = 0; i < kCopiedKeys; ++i) {
    cluster.ask(leader, {"SET", copied_key(i), "wrong", "NX"});
    if (i % 4 == 0) cluster.ask(leader, {"DEL", copied_key(i)});
  }
  cluster.run(seconds(3));
  return cluster;
}

void check_copied_keys(BenchCluster& cluster, u32 node) {
  CHECK(cluster.ask(node, {"DBSIZE"}) == ":90");
  for (u32 i = 0; i < kCopiedKeys; ++i) {
    if (i % 4 != 0) REQUIRE(cluster.ask(node, {"GET", copied_key(i)}) == bulk("right"));
  }
}

std::map<u64, std::string> files_of_kind(Host& host, bitcask::FileKind kind) {
  std::map<u64, std::string> files;
  for (const auto& [file, bytes] : host.disk.contents()) {
    if (file.kind == kind) files[file.number] = as_text(bytes);
  }
  return files;
}

bool each_hint_equals_its_copy(Host& host) {
  const auto hints = files_of_kind(host, bitcask::FileKind::hint);
  return !hints.empty() && hints == files_of_kind(host, bitcask::FileKind::hint_copy);
}

TEST_CASE("nodes that lose all their hints rebuild them without a peer") {
  const u32 nodes = GENERATE(1U, 3U);
  BenchCluster cluster = with_copied_hints(nodes);
  for (const std::string_view harm : {"removed", "flipped", "blank", "short"}) {
    CAPTURE(nodes, harm);
    for (u32 node = 1; node <= nodes; ++node) {
      auto& disk = cluster.host(node).disk.contents();
      for (const auto& hint : cluster.node(node).store().durable_manifest().hints) {
        const bitcask::FileId file{bitcask::FileKind::hint, hint.number};
        if (harm == "removed") disk.erase(file);
        if (harm == "flipped") disk.at(file)[20] ^= std::byte{1};
        if (harm == "blank") std::ranges::fill(disk.at(file), std::byte{0});
        if (harm == "short") disk.at(file).resize(100);
      }
      cluster.restart(node);
    }
    cluster.run(seconds(3));
    for (u32 node = 1; node <= nodes; ++node) {
      check_copied_keys(cluster, node);
      CHECK(events_of<node::WithdrewFromRaft>(cluster.host(node)) == 0);
      REQUIRE(each_hint_equals_its_copy(cluster.host(node)));
    }
  }
}

TEST_CASE("a node keeps one copy of each hint, and no other") {
  BenchCluster cluster = with_copied_hints(1);
  Host& host = cluster.host(1);
  CHECK(each_hint_equals_its_copy(host));
  const u64 first = cluster.node(1).store().durable_manifest().hints.front().number;
  host.disk.contents().at({bitcask::FileKind::hint_copy, first}).resize(100);
  host.disk.contents()[{bitcask::FileKind::hint_copy, 5000}].resize(4096);
  cluster.restart(1);
  cluster.run(seconds(1));
  CHECK(each_hint_equals_its_copy(host));
}

TEST_CASE("startup repairs the copy of a hint, and says so") {
  BenchCluster cluster = with_copied_hints(1);
  Host& host = cluster.host(1);
  for (const std::string_view harm : {"none", "removed", "flipped", "blank end", "short"}) {
    CAPTURE(harm);
    auto& disk = host.disk.contents();
    const bitcask::FileId copy{bitcask::FileKind::hint_copy,
                               cluster.node(1).store().durable_manifest().hints.front().number};
    const auto is_used = [](std::byte byte) { return byte != std::byte{0}; };
    auto& bytes = disk.at(copy);
    if (harm == "flipped") bytes[20] ^= std::byte{1};
    if (harm == "blank end") *std::find_if(bytes.rbegin(), bytes.rend(), is_used) = std::byte{0};
    if (harm == "short") bytes.resize(100);
    if (harm == "removed") disk.erase(copy);
    cluster.forget();
    cluster.restart(1);
    cluster.run(seconds(1));
    CHECK(each_hint_equals_its_copy(host));
    const auto told = std::ranges::count_if(host.events, [&](const node::Event& event) {
      const auto* mended = std::get_if<bitcask::FileRepaired>(std::get_if<bitcask::Event>(&event));
      return mended != nullptr && bitcask::FileId{mended->kind, mended->number} == copy;
    });
    CHECK(told == (harm == "none" ? 0 : 1));
  }
}

TEST_CASE("a part of a copy does not count after a crash") {
  BenchCluster cluster = with_copied_hints(1);
  Host& host = cluster.host(1);
  std::erase_if(host.disk.contents(),
                [](const auto& one) { return one.first.kind == bitcask::FileKind::hint_copy; });
  bitcask::Store store = cluster.node(1).store();
  bitcask::DiskRequests disk;
  std::vector<bitcask::Event> events;
  bitcask::HintCopies{}.make_progress(host.disk.files(), true, store, {disk, events});
  REQUIRE(disk.operations().size() == 1);
  const auto create = std::get<bitcask::Create>(disk.operations().front().action);
  host.disk.contents()[create.file].resize(create.size);
  CHECK_FALSE(files_of_kind(host, bitcask::FileKind::hint).contains(create.file.number));
  cluster.restart(1);
  cluster.run(seconds(1));
  CHECK(each_hint_equals_its_copy(host));
}

TEST_CASE("a hint that has lost its last chunks hides no keys") {
  const bool has_copy = GENERATE(true, false);
  BenchCluster cluster = with_copied_hints(1);
  auto& disk = cluster.host(1).disk.contents();
  const auto first_hint = [&](bitcask::FileKind kind) {
    return bitcask::FileId{kind, cluster.node(1).store().durable_manifest().hints.front().number};
  };
  disk.erase(first_hint(bitcask::FileKind::hint));  // The next one has all keys.
  cluster.restart(1);
  cluster.run(seconds(1));
  auto& bytes = disk.at(first_hint(bitcask::FileKind::hint));
  const MutableBytes rest = MutableBytes{bytes}.subspan(bitcask::kChunkHeaderBytes +
                                                        bitcask::load_le<u32>(bytes.data() + 4));
  REQUIRE_FALSE(all_zero(rest));
  std::ranges::fill(rest, std::byte{0});
  if (GENERATE(false, true)) {  // Before snowflk 0.3, chunks had no continuation flag.
    std::vector<std::byte> old;
    const u64 number = first_hint(bitcask::FileKind::hint).number;
    bitcask::HintEncoder encoder{number};
    bitcask::HintDecoder{number}.feed(
        bytes, [&](Bytes key, u64 place) { encoder.row(key, place, old); }, [](Bytes) {});
    encoder.finish(old);
    std::ranges::copy(old, bytes.begin());
  }
  if (!has_copy) disk.erase(first_hint(bitcask::FileKind::hint_copy));
  cluster.restart(1);
  cluster.run(seconds(1));
  if (has_copy) return check_copied_keys(cluster, 1);
  CHECK(cluster.ask(1, {"DBSIZE"}).starts_with("-MISCONF"));
}

}  // namespace
}  // namespace snowflk::test
