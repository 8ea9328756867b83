// Corrupted nodes repair their data from peers, and never serve corrupt data.
#include <cstdio>
#include <string>

#include "core/base/prng.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"
#include "tests/support/property.hpp"

namespace snowflk::test {
namespace {

using bitcask::FileKind;

std::string key_number(u32 number) { return "key" + std::to_string(number); }
std::string value_number(u32 number) {
  return "<" + std::to_string(number) + ">" + std::string(700, 'v');
}

/// Nodes that keep no values in memory.
BenchCluster with_values(u32 count, u32 nodes = 3, Duration scrub = Duration{0}) {
  BenchCluster cluster{nodes, 64ULL << 10, [&](Host& host) {
                         host.options.value_cache_bytes = 0;
                         host.options.scrub_interval = scrub;
                         host.options.reserves = true;  // for the copies of hints
                       }};
  const u32 leader = cluster.elect();
  cluster.run(milliseconds(100));
  for (u32 i = 0; i < count; ++i) {
    REQUIRE(cluster.ask(leader, {"SET", key_number(i), value_number(i)}) == "+OK");
  }
  cluster.run(milliseconds(200));
  return cluster;
}

void check_values(BenchCluster& cluster, u32 node, u32 count) {
  cluster.elect();
  CHECK(cluster.ask(node, {"DBSIZE"}) == ":" + std::to_string(count));
  for (u32 i = 0; i < count; ++i) {
    REQUIRE(cluster.ask(node, {"GET", key_number(i)}) == bulk(value_number(i)));
  }
}

/// The first byte of a value in the node's files.
std::byte& stored_value(BenchCluster& cluster, u32 node, u32 number) {
  const std::string key = key_number(number);
  const auto place = cluster.node(node).replica().records().find(as_bytes(key)).location;
  auto& file = cluster.host(node).disk.contents().at(bitcask::data_file(place.segment));
  return file.at(place.offset + bitcask::kRecordHeaderBytes + key.size());
}

auto first_file(Host& host, FileKind kind) {
  const auto found = host.disk.contents().lower_bound({kind, 0});
  REQUIRE((found != host.disk.contents().end() && found->first.kind == kind));
  return found;
}

u64 sent_by_all(BenchCluster& cluster, std::string_view kind) {
  return cluster.host(1).sent[kind] + cluster.host(2).sent[kind] + cluster.host(3).sent[kind];
}

/// Corrupts entry e of node n if bit 4n + e of `pattern` is set. Returns the cluster's outcome.
std::string_view after_corruption(BenchCluster cluster, u32 pattern) {
  for (u32 bit = 0; bit < 12; ++bit) {
    if ((pattern >> bit & 1U) != 0) stored_value(cluster, 1 + bit / 4, bit % 4) ^= std::byte{1};
  }
  for (u32 node = 1; node <= 3; ++node) cluster.restart(node);
  cluster.run(seconds(2));
  u32 right = 0;
  u32 refused = 0;
  for (u32 bit = 0; bit < 12; ++bit) {
    const std::string answer = cluster.ask(1 + bit / 4, {"GET", key_number(bit % 4)});
    if (answer == bulk(value_number(bit % 4))) right += 1;
    if (answer.starts_with("-MISCONF")) refused += 1;
  }
  if (right == 12) return "recovered";
  return refused == 12 ? "unavailable" : "unsafe";
}

// The targeted corruptions of "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018).
TEST_CASE("the corruption matrix") {
  const BenchCluster intact = with_values(4);
  std::map<std::string_view, u32> counts;
  for (u32 pattern = 0; pattern < 4096; pattern += testing::iteration_count(61, 1, 1)) {
    CAPTURE(pattern);
    const bool no_copy_is_left = (pattern & pattern >> 4 & pattern >> 8) != 0;
    const std::string_view outcome = after_corruption(intact, pattern);
    CHECK(outcome == (no_copy_is_left ? "unavailable" : "recovered"));
    counts[outcome] += 1;
  }
  std::printf("recovered=%u unavailable=%u unsafe=%u\n", counts["recovered"], counts["unavailable"],
              counts["unsafe"]);
}

TEST_CASE("one bad entry costs that entry and less than 512 bytes") {
  BenchCluster cluster = with_values(0);
  const u32 leader = cluster.elect();
  for (u32 i = 0; i < 16; ++i) cluster.request(leader, {"SET", key_number(i), value_number(i)});
  cluster.run(milliseconds(200));  // All but the first share a batch.
  const u64 entry =
      cluster.node(leader).raft()->log().entry(cluster.node(leader).applied_index()).size;
  stored_value(cluster, leader, 12) ^= std::byte{4};
  cluster.restart(leader);
  cluster.run(seconds(1));
  check_values(cluster, leader, 16);
  const u64 sent = sent_by_all(cluster, "repair") + sent_by_all(cluster, "repair_reply");
  std::printf("entry_bytes=%zu wire_bytes=%zu\n", std::size_t{entry}, std::size_t{sent});
  CHECK(sent > entry);
  CHECK(sent < entry + 512);
  CHECK(sent_by_all(cluster, "rebuild") == 0);
}

TEST_CASE("a flipped bit anywhere in a batch is patched without a snapshot") {
  BenchCluster intact = with_values(3);
  const auto place = intact.node(2).replica().records().find(as_bytes("key1")).location;
  const bitcask::FileId file = bitcask::data_file(place.segment);
  const u64 batch = place.offset / bitcask::kBlockBytes * bitcask::kBlockBytes;
  for (u64 at = 512; at < 4096 - 512; at += testing::iteration_count(101, 3, 1)) {
    CAPTURE(at);
    BenchCluster cluster = intact;
    cluster.host(2).disk.contents().at(file)[batch + at] ^= std::byte{1} << at % 8;
    cluster.restart(2);
    cluster.run(milliseconds(10));
    REQUIRE(cluster.node(2).phase() == node::Phase::running);
    REQUIRE((cluster.host(2).disk.contents().at(file) == intact.host(2).disk.contents().at(file)));
  }
}

TEST_CASE("a damaged batch that shows up in the place of another is not patched there") {
  BenchCluster cluster = with_values(4);
  stored_value(cluster, 2, 1) ^= std::byte{1};
  const auto place = cluster.node(2).replica().records().find(as_bytes("key1")).location;
  std::byte* const batch =
      cluster.host(2).disk.contents().at(bitcask::data_file(place.segment)).data() +
      place.offset / bitcask::kBlockBytes * bitcask::kBlockBytes;
  std::copy_n(batch, bitcask::kBlockBytes, batch + bitcask::kBlockBytes);
  std::fill_n(batch, bitcask::kBlockBytes, std::byte{0});
  cluster.restart(2);
  cluster.run(seconds(2));
  CHECK(events_of<node::RepairDataReceived>(cluster.host(2)) == 0);
  check_values(cluster, 2, 4);
}

TEST_CASE("a single node repairs damage that has hit no data") {
  BenchCluster cluster = with_values(3, 1);
  (&stored_value(cluster, 1, 1))[1500] ^= std::byte{1};
  cluster.restart(1);
  check_values(cluster, 1, 3);
  CHECK(events_of<node::Repaired>(cluster.host(1)) == 1);
}

TEST_CASE("a copy of another entry does not pass for the damaged one") {
  BenchCluster cluster = with_values(2);
  const u32 old = cluster.elect();
  cluster.host(old).cut_off = true;
  cluster.request(old, {"SET", "key2", value_number(7)});
  cluster.run(milliseconds(10));
  cluster.request(old, {"SET", "key2", value_number(8)});  // The others put value 2 at its index.
  cluster.run(seconds(1));
  REQUIRE(cluster.ask(cluster.elect(), {"SET", "key2", value_number(2)}) == "+OK");
  const bitcask::Store& store = cluster.node(old).store();
  const auto place = store.payload_location(store.last_index());
  auto& file = cluster.host(old).disk.contents().at(bitcask::data_file(place.segment));
  file.at(place.offset + 100) ^= std::byte{1};
  cluster.host(old).cut_off = false;
  cluster.restart(old);
  cluster.run(seconds(2));
  CHECK(events_of<node::SnapshotReceived>(cluster.host(old)) == 1);
  CHECK(events_of<node::Repaired>(cluster.host(old)) == 1);
  check_values(cluster, old, 3);
}

TEST_CASE("the scrub finds a damaged record in a merged file, and a peer has its value") {
  BenchCluster cluster = with_values(80, 3, seconds(1));
  const auto place = cluster.node(2).replica().records().find(as_bytes("key3")).location;
  REQUIRE(bitcask::data_file(place.segment).kind == FileKind::merged);
  (&stored_value(cluster, 2, 3))[GENERATE(-1, 0)] ^= std::byte{1};  // in the key, or in the value
  cluster.run(seconds(4));
  CHECK(events_of<node::RepairDataReceived>(cluster.host(2)) == 1);
  CHECK(sent_by_all(cluster, "rebuild") == 0);
  CHECK(cluster.node(2).scrub_pass_count() > 0);
  check_values(cluster, 2, 80);
}

TEST_CASE("a newer value does not pass for the damaged one") {
  BenchCluster cluster = with_values(80);
  const u32 leader = cluster.elect();
  const u32 damaged = 1 + leader % 3;
  stored_value(cluster, damaged, 3) ^= std::byte{1};
  // The corrupted node needs the old value to apply this, but its peers have only the new one.
  cluster.ask(leader, {"APPEND", "key3", "+"});
  cluster.run(seconds(3));
  CHECK(events_of<node::Repaired>(cluster.host(damaged)) == 1);
  CHECK(cluster.ask(damaged, {"GET", "key3"}) == bulk(value_number(3) + "+"));
}

TEST_CASE("a running node replaces a damaged hint by itself") {
  BenchCluster cluster = with_values(80, 3, seconds(1));
  first_file(cluster.host(2), FileKind::hint)->second[20] ^= std::byte{1};
  cluster.run(seconds(3));
  CHECK(events_of<node::SnapshotDamaged>(cluster.host(2)) == 1);
  cluster.restart(2);
  cluster.run(seconds(1));
  check_values(cluster, 2, 80);
  CHECK(events_of<node::WithdrewFromRaft>(cluster.host(2)) == 0);
}

TEST_CASE("a leader sends no snapshot from a hint that hides some of its rows") {
  BenchCluster cluster = with_values(0);
  const u32 leader = cluster.elect();
  const u32 away = 1 + leader % 3;
  cluster.host(away).cut_off = true;
  cluster.run(seconds(1));
  for (u32 i = 0; i < 80; ++i) cluster.ask(leader, {"SET", key_number(i), value_number(i)});
  cluster.run(seconds(1));
  for (auto& [file, bytes] : cluster.host(leader).disk.contents()) {
    const bool is_last =
        file.number == cluster.node(leader).store().durable_manifest().hints.back().number;
    if (file.kind == FileKind::hint && !is_last) {
      bytes[6] = std::byte{1};  // the first chunk's length
    }
  }
  cluster.run(seconds(3));  // What it had read before is forgotten.
  cluster.host(away).cut_off = false;
  cluster.run(seconds(5));
  CHECK(events_of<node::SnapshotReceived>(cluster.host(away)) > 0);
  check_values(cluster, away, 80);
}

TEST_CASE("a node gets a snapshot for a file that is lost or blank") {
  const FileKind kind =
      GENERATE(FileKind::manifest, FileKind::segment, FileKind::merged, FileKind::hint);
  const bool blank = GENERATE(false, true);
  CAPTURE(name_of(kind), blank);
  BenchCluster cluster = with_values(80, 3, seconds(1));
  const u32 damaged = cluster.elect();
  Host& host = cluster.host(damaged);
  const auto file = first_file(host, kind);
  std::ranges::fill(file->second, std::byte{0});
  if (!blank) host.disk.contents().erase(file);
  std::erase_if(host.disk.contents(),
                [](const auto& one) { return one.first.kind == FileKind::hint_copy; });
  host.disk.contents().erase({FileKind::meta, 1});
  cluster.restart(damaged);
  cluster.run(seconds(5));
  CHECK(events_of<node::SnapshotReceived>(host) == 1);
  check_values(cluster, damaged, 80);
}

TEST_CASE("a node that is rebuilt keeps all entries that it has acknowledged") {
  BenchCluster cluster = with_values(80);
  const u32 leader = cluster.elect();
  const u32 damaged = 1 + leader % 3;
  REQUIRE(cluster.ask(leader, {"SET", key_number(80), value_number(80)}) == "+OK");
  const LogIndex acknowledged = cluster.node(damaged).durable_index();
  REQUIRE(cluster.node(leader).store().snapshot() < acknowledged);
  cluster.host(damaged).disk.contents().erase(
      first_file(cluster.host(damaged), FileKind::manifest));
  cluster.restart(damaged);
  cluster.run(seconds(2));
  CHECK(cluster.node(damaged).store().snapshot() >= acknowledged);
}

TEST_CASE("a leader of an earlier term rebuilds nobody") {
  BenchCluster cluster = with_values(2);
  const u32 leader = cluster.elect();
  const u32 damaged = 1 + leader % 3;
  cluster.host(damaged).cut_off = true;
  cluster.step(damaged, node::Campaign{});
  cluster.settle();
  const Term term = cluster.node(damaged).raft()->hard_state().current_term;
  cluster.host(damaged).disk.contents().erase(
      first_file(cluster.host(damaged), FileKind::manifest));
  cluster.host(damaged).cut_off = false;
  cluster.restart(damaged);
  cluster.run(seconds(3));
  const node::Node& node = cluster.node(damaged);
  REQUIRE(node.raft() != nullptr);
  CHECK(node.raft()->log().term_at(node.store().snapshot()) >= term);
}

TEST_CASE("random damage to the blocks of one node loses nothing") {
  const BenchCluster intact = with_values(60, 3, seconds(1));
  for (u32 seed = 1; seed <= testing::iteration_count(10, 300, 5000); ++seed) {
    CAPTURE(seed);
    Prng random{seed, 0, 0};
    BenchCluster cluster = intact;
    const u32 node = 1 + seed % 3;
    for (auto& [file, bytes] : cluster.host(node).disk.contents()) {
      if (file == bitcask::FileId{FileKind::meta, 0} || !random.chance({1, 4})) continue;
      const u64 size = random.chance({1, 2}) ? bitcask::kDiskSectorBytes : bitcask::kBlockBytes;
      const u64 from = random.below(bytes.size()) / size * size;
      const u64 mask = random.chance({1, 2}) ? 0xff : 0;
      for (u64 at = from; at < std::min<u64>(from + size, bytes.size()); ++at) {
        bytes[at] = static_cast<std::byte>(random.next() & mask);
      }
    }
    cluster.restart(node);
    cluster.run(seconds(8));
    check_values(cluster, node, 60);
  }
}

}  // namespace
}  // namespace snowflk::test
